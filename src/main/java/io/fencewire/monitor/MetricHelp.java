package io.fencewire.monitor;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/** The description of each metric, from {@code metrics.properties}. */
public final class MetricHelp {
  private static final String FILE = "metrics.properties";
  private static final Properties TEXTS = load();

  private MetricHelp() {}

  /** The description of a {@link MetricSample#family}; null if it has none. */
  public static @Nullable String of(String family) {
    return TEXTS.getProperty(family);
  }

  private static Properties load() {
    Properties texts = new Properties();
    try (InputStream in = MetricHelp.class.getResourceAsStream(FILE)) {
      texts.load(new InputStreamReader(Objects.requireNonNull(in, FILE + " is missing"), UTF_8));
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
    return texts;
  }
}
