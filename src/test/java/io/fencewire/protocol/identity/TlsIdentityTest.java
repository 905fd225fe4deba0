package io.fencewire.protocol.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.fencewire.peer.PeerId;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.Security;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.security.spec.EdDSAParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.HexFormat;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.TrustManager;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a node presents in TLS, and what it takes from others. */
class TlsIdentityTest {
  private static final Ed25519Identity ALICE = identity(1);
  private static final Ed25519Identity BOB = identity(2);
  private static final Instant NOW = Instant.parse("2026-11-22T12:00:00Z");

  @AfterEach
  void removeProvider() {
    System.clearProperty(TlsSignatureProvider.PROPERTY);
    Security.removeProvider(TlsSignatureProvider.NAME);
  }

  @Test
  void bothEndsOfATlsSessionLearnTheOthersIdentity() throws SSLException {
    SSLEngine alice = tls(ALICE).initiator();
    SSLEngine bob = tls(BOB).responder();

    shakeHands(alice, bob);

    assertThat(TlsIdentity.peerOf(alice.getSession())).isEqualTo(BOB.peerId());
    assertThat(TlsIdentity.peerOf(bob.getSession())).isEqualTo(ALICE.peerId());
    assertThat(bob.getSession().getProtocol()).isEqualTo("TLSv1.3");
  }

  @Test
  void anEndThatPresentsNoCertificateIsRefused() throws GeneralSecurityException {
    SSLEngine nobody = stranger("TLSv1.3");

    assertThatThrownBy(() -> shakeHands(nobody, tls(BOB).responder()))
        .isInstanceOf(SSLHandshakeException.class)
        .hasMessageContaining("client certificate");
  }

  @Test
  void anEndWithoutTls13IsRefused() throws GeneralSecurityException {
    SSLEngine old = stranger("TLSv1.2");

    assertThatThrownBy(() -> shakeHands(old, tls(BOB).responder()))
        .isInstanceOf(SSLHandshakeException.class)
        .hasMessageContaining("TLSv1.2");
  }

  @Test
  void aCertificateOverItsOwnKeyCarriesThatKey() throws CertificateException {
    assertThat(check(Certificates.good(ALICE))).isEqualTo(ALICE.peerId());
  }

  @Test
  void aCertificateHasTheBytesThatBouncyCastleWrites() throws CertificateException {
    Instant end = Instant.parse("9999-12-31T23:59:59Z");

    assertThat(Certificates.good(ALICE).getEncoded())
        .isEqualTo(Certificates.valid(ALICE, Instant.EPOCH, end).getEncoded());
  }

  @Test
  void aCertificateIsGoodFromItsFirstMomentToItsLast() throws CertificateException {
    Instant second = NOW.plusSeconds(1);

    assertThat(check(Certificates.valid(ALICE, NOW, second))).isEqualTo(ALICE.peerId());
    assertThatThrownBy(() -> check(Certificates.valid(ALICE, second, NOW.plusSeconds(2))))
        .isInstanceOf(CertificateNotYetValidException.class);
    assertThatThrownBy(() -> check(Certificates.valid(ALICE, Instant.EPOCH, NOW.minusSeconds(1))))
        .isInstanceOf(CertificateExpiredException.class);
  }

  @Test
  void aCertificateWithAWrongSignatureIsRefused() {
    assertThatThrownBy(() -> check(Certificates.forged(ALICE)))
        .isInstanceOf(CertificateException.class)
        .hasMessageContaining("not self-signed");
  }

  @Test
  void aCertificateThatAnotherKeyHasSignedIsRefused() {
    assertThatThrownBy(() -> check(Certificates.signedBy(BOB, ALICE)))
        .isInstanceOf(CertificateException.class)
        .hasMessageContaining("not self-signed");
  }

  @Test
  void aCertificateOverAnRsaKeyIsRefused() {
    assertThatThrownBy(() -> check(Certificates.rsa()))
        .isInstanceOf(CertificateException.class)
        .hasMessageContaining("RSA; expected Ed25519");
  }

  @Test
  void aChainOfTwoIsRefusedAndSoIsAnEmptyOne() {
    X509Certificate good = Certificates.good(ALICE);

    assertThatThrownBy(() -> check(good, good)).hasMessageContaining("2 certificates");
    assertThatThrownBy(this::check).hasMessageContaining("0 certificates");
  }

  @Test
  void aKeyThatIsNoGoodIdentityIsRefused() {
    // The neutral element: with it, anybody can make a signature that verifies.
    PeerId neutral = PeerId.parse("01" + "00".repeat(31));

    assertThatThrownBy(() -> check(Certificates.signedWith(new byte[64], neutral)))
        .isInstanceOf(CertificateException.class);
  }

  @Test
  void aPeerWhoseCertificateHasEndedIsRefusedInTheHandshakeToo() {
    TlsIdentity late =
        TlsIdentity.of(BOB, () -> Instant.parse("9999-12-31T23:59:59Z").plus(Duration.ofDays(1)));

    assertThatThrownBy(() -> shakeHands(tls(ALICE).initiator(), late.responder()))
        .isInstanceOf(SSLHandshakeException.class)
        .hasMessageContaining("NotAfter");
  }

  @Test
  void aDialerAlsoOffersTheCurveOfAListenerWithoutX25519() throws Exception {
    String x25519 = "001d0020";
    String p256 = "0017004104";

    assertThat(hello(tls(ALICE).initiator())).contains(x25519, p256);
  }

  @Test
  void noProviderIsInstalledUnasked() throws SSLException {
    shakeHands(tls(ALICE).initiator(), tls(BOB).responder());

    assertThat(Security.getProvider(TlsSignatureProvider.NAME)).isNull();
  }

  @Test
  void theProviderAcceptsOnlyThePeersSignatureOfTheMessage() throws Exception {
    byte[] message = {1, 2};
    byte[] genuine = BOB.sign(message).toArray();
    PublicKey bob = meetBobWithProvider();
    Signature check = Signature.getInstance("Ed25519");
    check.initVerify(bob);

    assertThat(check.getProvider().getName()).isEqualTo(TlsSignatureProvider.NAME);
    for (byte[] signature : new byte[][] {
      ALICE.sign(message).toArray(),
      BOB.sign(new byte[2]).toArray(),
      Arrays.copyOf(genuine, 63),
      Arrays.copyOf(genuine, 65),
      new byte[64]
    }) {
      check.update(message);
      assertThat(check.verify(signature)).isFalse();
    }
    check.update(message);
    assertThat(check.verify(genuine)).isTrue();
  }

  @Test
  void theProviderLeavesOtherKeysToTheJdk() throws Exception {
    meetBobWithProvider();
    KeyPair keys = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
    Signature signer = Signature.getInstance("Ed25519");
    signer.setParameter(new EdDSAParameterSpec(true)); // chooses the first provider
    signer.initSign(keys.getPrivate());
    signer.update((byte) 1);
    Signature check = Signature.getInstance("Ed25519");
    check.initVerify(keys.getPublic());
    check.setParameter(new EdDSAParameterSpec(true));
    check.update((byte) 1);

    assertThat(check.getProvider().getName()).isEqualTo("SunEC");
    assertThat(check.verify(signer.sign())).isTrue();
  }

  @Test
  void theProviderDoesNotCollectTheDataOfOtherKeys() throws Exception {
    meetBobWithProvider();
    Signature signer = Signature.getInstance("Ed25519");
    signer.setParameter(new EdDSAParameterSpec(true));
    signer.initSign(KeyPairGenerator.getInstance("Ed25519").generateKeyPair().getPrivate());
    byte[] data = new byte[4 << 20];
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();

    signer.update(data);

    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(data.length);
  }

  @Test
  void aFirstProviderWhoseKeysTlsRefusesIsNamedWithItsFix() throws SSLException {
    Security.insertProviderAt(new BouncyCastleProvider(), 1);
    try {
      assertThatThrownBy(() -> tls(identity(3)))
          .hasMessageContainingAll("provider BC", "Security.addProvider");

      Security.removeProvider(BouncyCastleProvider.PROVIDER_NAME);
      Security.addProvider(new BouncyCastleProvider());
      shakeHands(tls(ALICE).initiator(), tls(BOB).responder());
    } finally {
      Security.removeProvider(BouncyCastleProvider.PROVIDER_NAME);
    }
  }

  private static PublicKey meetBobWithProvider() throws SSLException {
    System.setProperty(TlsSignatureProvider.PROPERTY, "true");
    SSLEngine alice = tls(ALICE).initiator();
    shakeHands(alice, tls(BOB).responder());
    return alice.getSession().getPeerCertificates()[0].getPublicKey();
  }

  private static String hello(SSLEngine dialer) throws SSLException {
    ByteBuffer out = ByteBuffer.allocate(1 << 17);
    dialer.wrap(ByteBuffer.allocate(0), out);
    return HexFormat.of().formatHex(out.array(), 0, out.position());
  }

  private static SSLEngine stranger(String protocol) throws GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, new TrustManager[] {new TrustsAnyone()}, null);
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(true);
    engine.setEnabledProtocols(new String[] {protocol});
    return engine;
  }

  private PeerId check(X509Certificate... chain) throws CertificateException {
    return KeyCertificate.check(chain, NOW, BOB);
  }

  private static TlsIdentity tls(Ed25519Identity identity) {
    return TlsIdentity.of(identity, InstantSource.fixed(NOW));
  }

  private static Ed25519Identity identity(int number) {
    byte[] seed = new byte[32];
    seed[0] = (byte) number;
    return Ed25519Identity.fromSeed(seed);
  }

  /** Passes bytes from one to the other until both have nothing more to say. */
  private static void shakeHands(SSLEngine near, SSLEngine far) throws SSLException {
    near.beginHandshake();
    far.beginHandshake();
    ByteBuffer fromNear = ByteBuffer.allocate(1 << 17);
    ByteBuffer fromFar = ByteBuffer.allocate(1 << 17);
    for (int i = 0; i < 200; i++) {
      step(near, fromFar, fromNear);
      step(far, fromNear, fromFar);
    }
    assertThat(near.getHandshakeStatus()).isEqualTo(HandshakeStatus.NOT_HANDSHAKING);
    assertThat(far.getHandshakeStatus()).isEqualTo(HandshakeStatus.NOT_HANDSHAKING);
  }

  private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
    Runnable task;
    while ((task = engine.getDelegatedTask()) != null) {
      task.run();
    }
    if (engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
      engine.wrap(ByteBuffer.allocate(0), out);
    } else if (in.position() > 0) {
      in.flip();
      engine.unwrap(in, ByteBuffer.allocate(1 << 15));
      in.compact();
    }
  }
}
