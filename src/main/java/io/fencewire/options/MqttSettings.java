package io.fencewire.options;

import io.fencewire.common.TextFileDecoder;
import io.fencewire.mqtt.MqttBridgeOptions;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.PemTrustOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The values of the keys {@code mqtt.*}.
 *
 * @param routes the bridge's options without what is in files
 * @param user empty for an anonymous bridge
 */
public record MqttSettings(
    MqttBridgeOptions routes,
    String user,
    @Nullable Path passwordFile,
    @Nullable Path caFile) {
  /**
   * Reads the files, and returns the bridge's whole options. It blocks.
   *
   * @throws ConfigurationException if a file can't be used
   */
  public MqttBridgeOptions load(Vertx vertx) {
    MqttBridgeOptions options = new MqttBridgeOptions(routes);
    try {
      if (!user.isEmpty()) {
        options.setCredentials(user, passwordFile == null ? null : password(passwordFile));
      }
    } catch (IOException | IllegalArgumentException problem) {
      throw wrong(
          passwordFile == null ? "mqtt.user" : "mqtt.passwordFile = " + passwordFile, problem);
    }
    try {
      if (caFile != null) {
        PemTrustOptions trust = new PemTrustOptions()
            .addCertValue(Buffer.buffer(TextFileDecoder.loosely(Files.readAllBytes(caFile))));
        options.setTrustOptions(trust);
        trust.loadKeyStore(vertx);
      }
    } catch (Exception problem) {
      throw wrong("mqtt.caFile = " + caFile, problem);
    }
    return options;
  }

  /** Spaces may be part of a password, and line ends are not. */
  private static String password(Path file) throws IOException {
    List<String> lines = TextFileDecoder.of(Files.readAllBytes(file))
        .lines()
        .filter(line -> !line.isBlank())
        .toList();
    if (lines.size() != 1) {
      throw new IllegalArgumentException(
          "it must have one line with the password, and has " + lines.size());
    }
    if (lines.get(0).matches("[^:]+:\\$[67]\\$.*")) {
      throw new IllegalArgumentException(
          "it is Mosquitto's file of password hashes; the bridge needs a file with the password itself");
    }
    return lines.get(0);
  }

  private static ConfigurationException wrong(String setting, Exception problem) {
    return new ConfigurationException(setting + " is wrong: "
        + (problem instanceof IOException ? "can't read it: " + problem : problem.getMessage()));
  }
}
