package io.fencewire.attack;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.EdECPrivateKey;
import java.util.Arrays;
import java.util.HexFormat;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** Who a stranger is: an Ed25519 key, with a certificate that TLS can show. */
final class Key {
  private static final int SEQUENCE = 0x30;
  private static final int TIME = 0x18;
  private static final int BITS = 0x03;
  private static final byte[] ED25519 = HexFormat.of().parseHex("300506032b6570");
  private static final byte[] VERSION_AND_NUMBER = HexFormat.of().parseHex("a003020102020101");
  private static final byte[] NAME =
      HexFormat.of().parseHex("300c310a300806035504030c0178"); // CN=x

  /** A node refuses a version that is too old before it reads anything else, so no attack would reach it. */
  private static final byte EXTENSION_VERSION = 8;

  private static final String FOR_EVER = "99991231235959Z";

  /** For those who never say who they are. */
  static final Key NOBODY = draw();

  private final KeyPair pair;
  private final byte[] id;
  private final @Nullable String until;
  private @Nullable SSLContext tls;
  private byte[] network = Stranger.NETWORK;
  private byte @Nullable [] credentials;

  private Key(KeyPair pair, @Nullable String until) {
    byte[] encoded = pair.getPublic().getEncoded();
    this.pair = pair;
    this.id = Arrays.copyOfRange(encoded, encoded.length - 32, encoded.length);
    this.until = until;
  }

  /** A new one. */
  static Key draw() {
    return draw(FOR_EVER);
  }

  /** A new one whose certificate ends then, or that has none. */
  static Key draw(@Nullable String until) {
    try {
      return new Key(KeyPairGenerator.getInstance("Ed25519").generateKeyPair(), until);
    } catch (GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }

  /** The same key, which shows these credentials in that private network. */
  Key in(byte[] privateNetwork, byte[] shown) {
    Key member = new Key(pair, until);
    member.network = privateNetwork;
    member.credentials = shown;
    return member;
  }

  /** The genesis field of its handshakes. */
  byte[] genesis() {
    ByteBuffer field = ByteBuffer.allocate(280).put(network).put(EXTENSION_VERSION);
    return credentials == null ? field.array() : field.put(36, credentials).array();
  }

  byte[] seed() {
    return ((EdECPrivateKey) pair.getPrivate()).getBytes().orElseThrow();
  }

  /** The public key: the identity. */
  byte[] id() {
    return id;
  }

  /** The identity as the node writes it. */
  String text() {
    return HexFormat.of().formatHex(id);
  }

  /** TLS with this key. */
  synchronized SSLContext tls() {
    if (tls == null) {
      try {
        tls = SSLContext.getInstance("TLSv1.3");
        tls.init(shown(), new TrustManager[] {new Trusting()}, null);
      } catch (GeneralSecurityException e) {
        throw new AssertionError(e);
      }
    }
    return tls;
  }

  byte[] sign(byte[] text) {
    try {
      Signature signature = Signature.getInstance("Ed25519");
      signature.initSign(pair.getPrivate());
      signature.update(text);
      return signature.sign();
    } catch (GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }

  private KeyManager[] shown() throws GeneralSecurityException {
    if (until == null) {
      return new KeyManager[0];
    }
    byte[] valid = der(
        SEQUENCE,
        der(TIME, "19700101000000Z".getBytes(US_ASCII)),
        der(TIME, until.getBytes(US_ASCII)));
    byte[] key = pair.getPublic().getEncoded();
    byte[] text = der(SEQUENCE, VERSION_AND_NUMBER, ED25519, NAME, valid, NAME, key);
    byte[] whole = der(SEQUENCE, text, ED25519, der(BITS, new byte[1], sign(text)));
    X509Certificate certificate = (X509Certificate) CertificateFactory.getInstance("X.509")
        .generateCertificate(new ByteArrayInputStream(whole));
    return new KeyManager[] {new Shows(pair.getPrivate(), certificate)};
  }

  /** So much of DER as a certificate takes: a tag, a length below 65,536, and what is in it. */
  private static byte[] der(int tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (length > 127) {
      out.write(0x82);
      out.write(length >> 8);
    }
    out.write(length);
    Arrays.stream(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }

  /** Shows the one certificate there is, whatever is asked for. */
  private static final class Shows extends X509ExtendedKeyManager {
    private static final String IT = "it";

    private final PrivateKey key;
    private final X509Certificate certificate;

    private Shows(PrivateKey key, X509Certificate certificate) {
      this.key = key;
      this.certificate = certificate;
    }

    @Override
    public String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
      return IT;
    }

    @Override
    public String chooseEngineClientAlias(String[] types, Principal[] issuers, SSLEngine engine) {
      return IT;
    }

    @Override
    public @Nullable String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
      return type.equals("EdDSA") ? IT : null;
    }

    @Override
    public String[] getClientAliases(String type, Principal[] issuers) {
      return new String[] {IT};
    }

    @Override
    public String[] getServerAliases(String type, Principal[] issuers) {
      return new String[] {IT};
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
      return new X509Certificate[] {certificate};
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
      return key;
    }
  }

  /** Takes any certificate: whose it is the handshake says. */
  private static final class Trusting extends X509ExtendedTrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {}

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
