package io.fencewire.sim.proof;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;

/** Values that are kept between runs. A run that is killed leaves the old file or the new one. */
final class PropertyFile {
  private final Path file;
  private final Properties values = new Properties();

  PropertyFile(Path file) throws IOException {
    this.file = file;
    if (Files.exists(file)) {
      values.load(new StringReader(Files.readString(file)));
    }
  }

  Optional<String> get(String key) {
    return Optional.ofNullable(values.getProperty(key));
  }

  synchronized void put(Map<String, String> changes) throws IOException {
    values.putAll(changes);
    StringWriter text = new StringWriter();
    values.store(text, "See docs/internals/testing.md");
    Path draft = Files.writeString(Path.of(file + ".tmp"), text.toString());
    Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
  }
}
