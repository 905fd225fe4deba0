package io.fencewire.protocol.identity;

import io.fencewire.peer.PeerId;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.EdECPrivateKeySpec;
import java.security.spec.NamedParameterSpec;
import java.time.InstantSource;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A node's identity for TLS: the same key, in a self-signed certificate that is created in memory
 * at each start. Its engines use only TLS 1.3, present that certificate, and require one of the
 * same kind from the peer. They send no server name and resume no session, so each dial
 * authenticates the key again.
 */
public final class TlsIdentity {
  private static final String[] PROTOCOLS = {"TLSv1.3"};

  private final SSLContext context;

  private TlsIdentity(SSLContext context) {
    this.context = context;
  }

  /** The TLS side of an identity; takes a moment, the first time in a JVM. */
  public static TlsIdentity of(Ed25519Identity identity, InstantSource clock) {
    try {
      TlsSignatureProvider.installIfAllowed();
      SSLContext context = SSLContext.getInstance(PROTOCOLS[0]);
      context.init(
          new KeyManager[] {new OwnKey(identity)},
          new TrustManager[] {new OwnSigned(identity, clock)},
          null);
      return new TlsIdentity(context);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java platform has no TLS 1.3 with Ed25519 keys", e);
    }
  }

  /**
   * An engine for the end that dials, with the keys of its first message drawn: that alone takes
   * half a millisecond and more, which an event loop does not have.
   */
  public SSLEngine initiator() throws SSLException {
    return initiator(null);
  }

  /** The same with a server name. SNI allows no underscore, so such a name is not sent. */
  public SSLEngine initiator(@Nullable String serverName) throws SSLException {
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(true);
    engine.setEnabledProtocols(PROTOCOLS);
    if (serverName != null && !serverName.contains("_")) {
      SSLParameters parameters = engine.getSSLParameters();
      parameters.setServerNames(List.of(new SNIHostName(serverName.replaceFirst("\\.$", ""))));
      engine.setSSLParameters(parameters);
    }
    engine.beginHandshake();
    return engine;
  }

  /** An engine for the end that is dialled. */
  public SSLEngine responder() {
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(false);
    engine.setEnabledProtocols(PROTOCOLS);
    engine.setNeedClientAuth(true);
    return engine;
  }

  /**
   * The identity that the other end of a session has proven.
   *
   * @throws SSLPeerUnverifiedException if it has proven none
   */
  public static PeerId peerOf(SSLSession session) throws SSLPeerUnverifiedException {
    try {
      return KeyCertificate.keyOf(session.getPeerCertificates()[0].getPublicKey());
    } catch (CertificateException e) {
      throw new SSLPeerUnverifiedException(e.getMessage());
    }
  }

  /**
   * Offers our one certificate to each peer that can use an Ed25519 key. The JDK's own key manager
   * would offer none to a peer that names the authorities it trusts.
   */
  private static final class OwnKey extends X509ExtendedKeyManager {
    private static final String ALIAS = "identity";
    private static final String KEY_TYPE = "EdDSA";

    private final Ed25519Identity identity;
    private final X509Certificate certificate;
    private final PrivateKey key;

    private OwnKey(Ed25519Identity identity) throws GeneralSecurityException {
      this.identity = identity;
      certificate = KeyCertificate.make(identity);
      KeyFactory keys = KeyFactory.getInstance("Ed25519");
      key =
          keys.generatePrivate(new EdECPrivateKeySpec(NamedParameterSpec.ED25519, identity.seed()));
      if (!key.getAlgorithm().equals(KEY_TYPE)) {
        throw new IllegalStateException(
            "the JDK's TLS can't use the Ed25519 keys of the security provider "
                + keys.getProvider().getName()
                + "; install that provider after the JDK's own, with Security.addProvider");
      }
    }

    @Override
    public @Nullable String chooseEngineClientAlias(
        String[] keyTypes, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
      for (String keyType : keyTypes) {
        if (keyType.equals(KEY_TYPE)) {
          return ALIAS;
        }
      }
      return null;
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
        String keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
      return keyType.equals(KEY_TYPE) ? ALIAS : null;
    }

    @Override
    public @Nullable String chooseClientAlias(
        String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
      return chooseEngineClientAlias(keyTypes, issuers, null);
    }

    @Override
    public @Nullable String chooseServerAlias(
        String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
      return chooseEngineServerAlias(keyType, issuers, null);
    }

    @Override
    public String[] getClientAliases(String keyType, Principal @Nullable [] issuers) {
      return new String[] {ALIAS};
    }

    @Override
    public String[] getServerAliases(String keyType, Principal @Nullable [] issuers) {
      return new String[] {ALIAS};
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
      return new X509Certificate[] {certificate};
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
      TlsSignatureProvider.addOwnKey(key, identity);
      return key;
    }
  }

  /**
   * Accepts each peer that presents its own key. The server decides later whether it is welcome.
   */
  private static final class OwnSigned extends X509ExtendedTrustManager {
    private final SigningIdentity verifier;
    private final InstantSource clock;

    private OwnSigned(SigningIdentity verifier, InstantSource clock) {
      this.verifier = verifier;
      this.clock = clock;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType)
        throws CertificateException {
      check(chain);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }

    private void check(X509Certificate[] chain) throws CertificateException {
      PeerId peer = KeyCertificate.check(chain, clock.instant(), verifier);
      TlsSignatureProvider.addPeerKey(chain[0].getPublicKey(), peer);
    }
  }
}
