package io.fencewire.app.cli;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/** The certificates that a command trusts in place of the JDK's. */
final class AdminTrustStore {
  static final String OPTION = "--ca-file";

  private AdminTrustStore() {}

  /** Makes sockets that trust only the certificates in this file. */
  static SSLSocketFactory sockets(Path file) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust(file).getTrustManagers(), null);
      return context.getSocketFactory();
    } catch (GeneralSecurityException problem) {
      throw new IllegalStateException("this JDK has no TLS", problem);
    }
  }

  /** Trusts only the certificates in this file. */
  static TrustManagerFactory trust(Path file) {
    try (InputStream in = withoutKey(file)) {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (Certificate one : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
        store.setCertificateEntry("ca" + store.size(), one);
      }
      if (store.size() == 0) {
        throw new CertificateException("the file is empty");
      }
      TrustManagerFactory trust =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(store);
      return trust;
    } catch (IOException | GeneralSecurityException problem) {
      throw new IllegalArgumentException(
          OPTION + " = " + file + " is wrong: expected PEM certificates: " + problem, problem);
    }
  }

  /** The node's own PEM file may have its private key too, which the certificate parser would refuse. */
  private static InputStream withoutKey(Path file) throws IOException {
    String content = Files.readString(file, StandardCharsets.ISO_8859_1);
    return new ByteArrayInputStream(content
        .replaceAll(
            "-----BEGIN [A-Z ]*PRIVATE KEY-----[^-]*-----END [A-Z ]*PRIVATE KEY-----\\s*", "")
        .getBytes(StandardCharsets.ISO_8859_1));
  }
}
