package io.fencewire.app.admin;

import io.fencewire.options.AdminOptions;
import io.fencewire.options.ConfigurationException;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the certificate and the tokens of the admin port as a start does, but creates no file. It blocks. */
public final class AdminFileCheck {
  private AdminFileCheck() {}

  /** Why the port would not open; empty if its files are usable. */
  public static List<String> problems(Vertx vertx, AdminOptions options) {
    List<String> problems = new ArrayList<>();
    if (!options.certificateFile().isEmpty()) {
      try {
        AdminCertificateLoader.load(vertx, options, null);
      } catch (ConfigurationException wrong) {
        problems.add(String.valueOf(wrong.getMessage()));
      }
    }
    try {
      checkDistinct(
          token("admin.tokenFile", options.tokenFile(), problems),
          token("admin.metricsTokenFile", options.metricsTokenFile(), problems));
    } catch (ConfigurationException wrong) {
      problems.add(String.valueOf(wrong.getMessage()));
    }
    return problems;
  }

  /** Refuses a token for metrics that is also the admin token. */
  static void checkDistinct(@Nullable String token, @Nullable String metricsToken) {
    if (token != null && token.equals(metricsToken)) {
      throw new ConfigurationException(
          "admin.metricsTokenFile is wrong: it has the token of admin.tokenFile, which has all rights");
    }
  }

  /** A missing file is no problem, because a start creates it. */
  private static @Nullable String token(String key, String file, List<String> problems) {
    try {
      return file.isEmpty() || Files.notExists(Path.of(file))
          ? null
          : AdminTokenFile.read(Path.of(file));
    } catch (IOException problem) {
      problems.add(key + " = " + file + " is wrong: "
          + (problem instanceof FileSystemException ? problem.toString() : problem.getMessage()));
      return null;
    }
  }
}
