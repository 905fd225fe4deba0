package io.fencewire.app.admin;

import io.fencewire.common.TextFileDecoder;
import io.fencewire.options.AdminOptions;
import io.fencewire.options.ConfigurationException;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.X509KeyManager;
import org.jspecify.annotations.Nullable;

/** Reads and checks the PEM files of the admin port, so that a wrong one fails the start. It blocks. */
final class AdminCertificateLoader {
  private static final int BYTES_MAX = 1 << 20;
  private static final int DNS_NAME = 2;
  private static final String CERTIFICATE = "admin.certificateFile";
  private static final String KEY = "admin.keyFile";

  /** A checked key and chain, and the validity and the lower-case host names of its first certificate. */
  record Loaded(PemKeyCertOptions pem, Instant notBefore, Instant notAfter, List<String> names) {
    /** A wildcard stands for one label. */
    boolean covers(String host) {
      return names.contains(host) || names.contains(host.replaceFirst("^[^.]+", "*"));
    }
  }

  private AdminCertificateLoader() {}

  /** Returns the current one if the files have not changed. */
  static Loaded load(Vertx vertx, AdminOptions options, @Nullable Loaded current) {
    String chain = read(CERTIFICATE, options.certificateFile(), "CERTIFICATE");
    if (options.keyFile().equals(options.certificateFile())
        && !chain.contains("PRIVATE KEY-----")) {
      throw wrong(
          CERTIFICATE, options.certificateFile(), "it has no private key, so it needs " + KEY);
    }
    String key = read(KEY, options.keyFile(), "PRIVATE KEY");
    if (key.contains("BEGIN ENCRYPTED") || key.contains(",ENCRYPTED")) {
      throw wrong(
          KEY,
          options.keyFile(),
          "it is encrypted; decrypt it with 'openssl pkey -in FILE -out NEW'");
    }
    PemKeyCertOptions pem =
        new PemKeyCertOptions().setCertValue(Buffer.buffer(chain)).setKeyValue(Buffer.buffer(key));
    if (current != null
        && current.pem.getCertValue().equals(pem.getCertValue())
        && current.pem.getKeyValue().equals(pem.getKeyValue())) {
      return current;
    }
    String cause = "";
    try {
      KeyStore store = pem.loadKeyStore(vertx);
      if (isPair(store, pem.getKeyManagerFactory(vertx))) {
        X509Certificate first =
            (X509Certificate) store.getCertificate(store.aliases().nextElement());
        return new Loaded(
            pem,
            first.getNotBefore().toInstant(),
            first.getNotAfter().toInstant(),
            hostNames(first));
      }
    } catch (Exception problem) {
      cause = ", or one of them is damaged (" + problem.getMessage() + ")";
    }
    throw wrong(
        KEY,
        options.keyFile(),
        "it is not the RSA or EC key of the first certificate in " + options.certificateFile()
            + cause);
  }

  private static List<String> hostNames(X509Certificate certificate)
      throws GeneralSecurityException {
    return Stream.ofNullable(certificate.getSubjectAlternativeNames())
        .flatMap(Collection::stream)
        .filter(entry -> entry.get(0).equals(DNS_NAME))
        .map(entry -> entry.get(1).toString().toLowerCase(Locale.ROOT))
        .toList();
  }

  private static boolean isPair(KeyStore store, KeyManagerFactory keys)
      throws GeneralSecurityException {
    String alias = store.aliases().nextElement();
    Certificate certificate = store.getCertificate(alias);
    PrivateKey key = ((X509KeyManager) keys.getKeyManagers()[0]).getPrivateKey(alias);
    Signature check = Signature.getInstance(
        key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "SHA256withRSA");
    check.initSign(key);
    byte[] signature = check.sign();
    check.initVerify(certificate.getPublicKey());
    return check.verify(signature);
  }

  private static String read(String option, String file, String label) {
    if (file.contains("-----BEGIN")) {
      throw new ConfigurationException(
          option + " is wrong: it takes a path, not the content of the file");
    }
    String text;
    try (InputStream in = Files.newInputStream(Path.of(file))) {
      text = TextFileDecoder.loosely(in.readNBytes(BYTES_MAX));
    } catch (IOException problem) {
      throw wrong(option, file, "it can't be read: " + problem);
    } catch (IllegalArgumentException binary) {
      throw wrong(option, file, "it is not PEM text; convert DER or PKCS #12 with openssl");
    }
    if (!text.contains(label + "-----")) {
      throw wrong(option, file, "it has no line '-----BEGIN " + label + "-----'");
    }
    return text;
  }

  private static ConfigurationException wrong(String option, String file, String why) {
    return new ConfigurationException(option + " = " + file + " is wrong: " + why);
  }
}
