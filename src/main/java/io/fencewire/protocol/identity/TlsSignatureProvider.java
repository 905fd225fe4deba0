package io.fencewire.protocol.identity;

import io.fencewire.peer.PeerId;
import java.io.ByteArrayOutputStream;
import java.security.AlgorithmParameters;
import java.security.InvalidAlgorithmParameterException;
import java.security.InvalidKeyException;
import java.security.InvalidParameterException;
import java.security.Key;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.PublicKey;
import java.security.Security;
import java.security.Signature;
import java.security.SignatureException;
import java.security.SignatureSpi;
import java.security.spec.AlgorithmParameterSpec;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.jspecify.annotations.Nullable;

/**
 * A security provider that makes the Ed25519 signatures of TLS between nodes cheaper. The JDK's TLS
 * finds signatures only in the JVM's list of providers, so this one is installed only on request. It
 * handles the keys of nodes, and leaves all others to the next provider.
 */
public final class TlsSignatureProvider extends Provider {
  /** The system property that allows the installation, if it is {@code true}. */
  public static final String PROPERTY = "fencewire.securityProvider";

  static final String NAME = "Fencewire";

  private static final long serialVersionUID = 1;
  private static final String ALGORITHM = "Ed25519";

  /** An entry lasts as long as its key: that of a running node, or of a peer's certificate. */
  private static final Map<PrivateKey, SigningIdentity> OWN_KEYS =
      Collections.synchronizedMap(new WeakHashMap<>());

  private static final Map<PublicKey, PeerId> PEER_KEYS =
      Collections.synchronizedMap(new WeakHashMap<>());

  private TlsSignatureProvider(Provider next) {
    super(NAME, "1", "Ed25519 for TLS between Fencewire nodes");
    putService(
        new Service(this, "Signature", ALGORITHM, NodeSignature.class.getName(), null, null) {
          @Override
          public Object newInstance(@Nullable Object parameter) throws NoSuchAlgorithmException {
            return new NodeSignature(Signature.getInstance(ALGORITHM, next));
          }

          @Override
          public boolean supportsParameter(Object parameter) {
            return parameter instanceof PrivateKey own
                ? OWN_KEYS.containsKey(own)
                : parameter instanceof PublicKey peer && PEER_KEYS.containsKey(peer);
          }
        });
  }

  /** Installs the provider if {@link #PROPERTY} allows that. */
  static synchronized void installIfAllowed() throws NoSuchAlgorithmException {
    if (Boolean.getBoolean(PROPERTY)) {
      Provider first = Signature.getInstance(ALGORITHM).getProvider();
      if (!first.getName().equals(NAME)) {
        Security.insertProviderAt(new TlsSignatureProvider(first), 1);
      }
    }
  }

  /** Lets the provider sign with the key of a node. */
  static void addOwnKey(PrivateKey key, SigningIdentity identity) {
    replace(OWN_KEYS, key, identity);
  }

  /** Lets the provider verify with a key that {@link KeyCertificate#check} has accepted. */
  static void addPeerKey(PublicKey key, PeerId peer) {
    replace(PEER_KEYS, key, peer);
  }

  /** A put alone would keep an older, equal key, and the entry would end with that one. */
  private static <K extends Key, V> void replace(Map<K, V> keys, K key, V value) {
    if (Boolean.getBoolean(PROPERTY)) {
      keys.remove(key);
      keys.put(key, value);
    }
  }

  /**
   * One signature or check. A caller may reuse it with any key, or choose the provider before it
   * names one. So it passes other keys, and Ed25519 with parameters, to the next provider.
   */
  private static final class NodeSignature extends SignatureSpi {
    private final Signature next;
    private final ByteArrayOutputStream message = new ByteArrayOutputStream();
    private @Nullable SigningIdentity signer;
    private @Nullable PeerId peer;
    private boolean hasParameters;

    private NodeSignature(Signature next) {
      this.next = next;
    }

    @Override
    protected void engineInitSign(PrivateKey key) throws InvalidKeyException {
      message.reset();
      peer = null;
      signer = hasParameters ? null : OWN_KEYS.get(key);
      if (signer == null) {
        next.initSign(key);
      }
    }

    @Override
    protected void engineInitVerify(PublicKey key) throws InvalidKeyException {
      message.reset();
      signer = null;
      peer = hasParameters ? null : PEER_KEYS.get(key);
      if (peer == null) {
        next.initVerify(key);
      }
    }

    @Override
    protected void engineUpdate(byte value) throws SignatureException {
      engineUpdate(new byte[] {value}, 0, 1);
    }

    @Override
    protected void engineUpdate(byte[] bytes, int offset, int length) throws SignatureException {
      if (signer == null && peer == null) {
        next.update(bytes, offset, length);
      } else {
        message.write(bytes, offset, length);
      }
    }

    @Override
    protected byte[] engineSign() throws SignatureException {
      return signer == null ? next.sign() : signer.sign(takeMessage()).toArray();
    }

    @Override
    protected boolean engineVerify(byte[] signature) throws SignatureException {
      if (peer == null) {
        return next.verify(signature);
      }
      byte[] signed = takeMessage();
      return signature.length == Ed25519.SIGNATURE_SIZE
          && Ed25519.verify(signature, 0, peer.toBytes(), 0, signed, 0, signed.length);
    }

    private byte[] takeMessage() {
      byte[] bytes = message.toByteArray();
      message.reset();
      return bytes;
    }

    @Override
    protected void engineSetParameter(@Nullable AlgorithmParameterSpec parameters)
        throws InvalidAlgorithmParameterException {
      if (parameters != null && (signer != null || peer != null)) {
        throw new InvalidAlgorithmParameterException(
            "with the key of a node, set parameters before the key");
      }
      next.setParameter(parameters);
      hasParameters |= parameters != null;
    }

    @Override
    @SuppressWarnings("deprecation") // it is abstract
    protected void engineSetParameter(String name, Object value) {
      throw new InvalidParameterException("Ed25519 has no parameter " + name);
    }

    @Override
    @SuppressWarnings("deprecation") // it is abstract
    protected Object engineGetParameter(String name) {
      throw new InvalidParameterException("Ed25519 has no parameter " + name);
    }

    @Override
    protected @Nullable AlgorithmParameters engineGetParameters() {
      return next.getParameters();
    }
  }
}
