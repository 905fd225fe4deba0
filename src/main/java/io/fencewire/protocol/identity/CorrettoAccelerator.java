package io.fencewire.protocol.identity;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.PublicKey;
import java.security.Signature;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Native Ed25519 from the Amazon Corretto Crypto Provider, if the application has added it. The
 * provider is found by reflection, and is never installed in {@link java.security.Security}.
 */
public final class CorrettoAccelerator implements Ed25519Accelerator {
  private static final Logger LOG = LoggerFactory.getLogger(CorrettoAccelerator.class);

  /** The system property with the path of its jar, for programs with a fixed class path. */
  private static final String JAR_PROPERTY = "fencewire.corretto";

  private static final String PROVIDER =
      "com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider";

  /** Loading takes a third of a second of CPU, which a start or a short command should not pay. */
  private static final long DELAY_MILLIS = 2_000;

  // The DER that precedes a key's 32 bytes (RFC 8410).
  private static final byte[] PRIVATE_PREFIX =
      HexFormat.of().parseHex("302e020100300506032b657004220420");
  private static final byte[] PUBLIC_PREFIX = HexFormat.of().parseHex("302a300506032b6570032100");

  private static final AtomicBoolean IS_TRIED = new AtomicBoolean();

  private final Provider provider;
  private final AtomicBoolean hasFailedToSign = new AtomicBoolean();

  CorrettoAccelerator(Provider provider) {
    this.provider = provider;
  }

  /** If the provider is there, loads it soon in the background, once for all nodes of the JVM. */
  public static void loadLater(Vertx vertx) {
    String jar = System.getProperty(JAR_PROPERTY, "");
    ClassLoader ours = CorrettoAccelerator.class.getClassLoader();
    if (jar.isEmpty() && ours.getResource(PROVIDER.replace('.', '/') + ".class") == null) {
      return;
    }
    vertx.setTimer(DELAY_MILLIS, timer -> {
      if (!IS_TRIED.getAndSet(true)) {
        Thread thread =
            new Thread(() -> Ed25519Identity.accelerate(load(jar)), "fencewire-corretto");
        thread.setDaemon(true);
        thread.start();
      }
    });
  }

  /**
   * Loads and tests the provider. If that fails, it logs why and returns null.
   *
   * @param jar empty for the class path or module path
   */
  static @Nullable CorrettoAccelerator load(String jar) {
    try {
      ClassLoader loader = CorrettoAccelerator.class.getClassLoader();
      if (!jar.isEmpty()) {
        loader = new URLClassLoader(new URL[] {Path.of(jar).toRealPath().toUri().toURL()}, loader);
      }
      Class<?> type = Class.forName(PROVIDER, true, loader);
      Provider provider = (Provider) type.getField("INSTANCE").get(null);
      if (type.getMethod("getLoadingError").invoke(provider) instanceof Throwable problem) {
        logFallback(problem);
        return null;
      }
      CorrettoAccelerator loaded = new CorrettoAccelerator(provider);
      loaded.selfTest();
      LOG.info("Ed25519 uses the Amazon Corretto Crypto Provider {}", provider.getVersionStr());
      return loaded;
    } catch (IOException
        | ReflectiveOperationException
        | GeneralSecurityException
        | RuntimeException
        | LinkageError e) {
      logFallback(e);
      return null;
    }
  }

  private static void logFallback(Throwable problem) {
    LOG.warn(
        "Ed25519 stays in Java, because the Amazon Corretto Crypto Provider did not load: {}. It needs"
            + " version 2.5 or later, the jar for this platform, and a writable temporary directory"
            + " without noexec (-Dcom.amazon.corretto.crypto.provider.tmpdir)",
        String.valueOf(problem));
  }

  private void selfTest() throws GeneralSecurityException {
    byte[] seed = new byte[Ed25519.SECRET_KEY_SIZE];
    byte[] key = new byte[Ed25519.PUBLIC_KEY_SIZE];
    byte[] message = {1};
    byte[] expected = new byte[Ed25519.SIGNATURE_SIZE];
    Ed25519.generatePublicKey(seed, 0, key, 0);
    Ed25519.sign(seed, 0, message, 0, message.length, expected, 0);
    Signature engine = signingEngine(seed);
    engine.update(message);
    if (!Arrays.equals(engine.sign(), expected)
        || !confirms(key, message, expected)
        || confirms(key, new byte[] {2}, expected)) {
      throw new GeneralSecurityException("its results differ from those of Bouncy Castle");
    }
  }

  /** Engines are reused, because importing a key derives its public half. There is at most one for each thread. */
  @Override
  public Signer signer(byte[] seed) {
    Queue<Signature> idle = new ConcurrentLinkedQueue<>();
    return message -> {
      try {
        Signature engine = idle.poll();
        if (engine == null) {
          engine = signingEngine(seed);
        }
        engine.update(message);
        byte[] signature = engine.sign();
        idle.add(engine);
        return signature;
      } catch (GeneralSecurityException | RuntimeException e) {
        if (!hasFailedToSign.getAndSet(true)) {
          LOG.warn("the Amazon Corretto Crypto Provider failed to sign, so Java does", e);
        }
        return null;
      }
    };
  }

  private Signature signingEngine(byte[] seed) throws GeneralSecurityException {
    Signature engine = Signature.getInstance("Ed25519", provider);
    engine.initSign(new EncodedKey("PKCS#8", PRIVATE_PREFIX, seed));
    return engine;
  }

  @Override
  public boolean confirms(byte[] key, byte[] message, byte[] signature) {
    try {
      Signature engine = Signature.getInstance("Ed25519", provider);
      engine.initVerify(new EncodedKey("X.509", PUBLIC_PREFIX, key));
      engine.update(message);
      return engine.verify(signature);
    } catch (GeneralSecurityException | RuntimeException e) {
      LOG.debug("the Amazon Corretto Crypto Provider failed to verify, so Java does", e);
      return false;
    }
  }

  /** A key in DER. By default the provider has no key factory for Ed25519. */
  private static final class EncodedKey implements PrivateKey, PublicKey {
    private static final long serialVersionUID = 1;

    private final String format;
    private final byte[] encoded;

    private EncodedKey(String format, byte[] prefix, byte[] key) {
      this.format = format;
      this.encoded = Arrays.copyOf(prefix, prefix.length + key.length);
      System.arraycopy(key, 0, encoded, prefix.length, key.length);
    }

    @Override
    public String getAlgorithm() {
      return "EdDSA";
    }

    @Override
    public String getFormat() {
      return format;
    }

    @Override
    public byte[] getEncoded() {
      return encoded.clone();
    }
  }
}
