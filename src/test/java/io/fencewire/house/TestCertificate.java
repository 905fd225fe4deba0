package io.fencewire.house;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** The PEM files of a self-signed certificate for 127.0.0.1. */
public record TestCertificate(Path certificate, Path key) {

  /** Writes or replaces the files {@code certificate}, {@code key} and {@code store}. It is valid for ten days from a start such as {@code -1d}. */
  public static TestCertificate create(Path folder, String start) throws Exception {
    Path file = Files.createDirectories(folder).resolve("store");
    Files.deleteIfExists(file);
    List<String> command = new ArrayList<>(List.of(
        Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
        "-keystore",
        file.toString(),
        "-startdate",
        start));
    command.addAll(List.of(
        "-J-XX:TieredStopAtLevel=1 -genkeypair -alias a -keyalg EC -storepass secret -dname CN=a -ext san=ip:127.0.0.1,dns:hub.test,dns:*.sites.test -validity 10"
            .split(" ")));
    assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
    KeyStore store = KeyStore.getInstance(file.toFile(), "secret".toCharArray());
    return new TestCertificate(
        writePem(
            folder.resolve("certificate"),
            "CERTIFICATE",
            store.getCertificate("a").getEncoded()),
        writePem(
            folder.resolve("key"),
            "PRIVATE KEY",
            store.getKey("a", "secret".toCharArray()).getEncoded()));
  }

  /** Writes one PEM block. */
  public static Path writePem(Path file, String label, byte[] content) throws IOException {
    return Files.write(
        file,
        List.of(
            "-----BEGIN " + label + "-----",
            Base64.getMimeEncoder().encodeToString(content),
            "-----END " + label + "-----"));
  }
}
