package io.fencewire.sim.proof;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Properties;

/** The next seed of each schedule, kept between runs of the proof. */
final class SeedFile {
  private final Path file;
  private final Properties seeds = new Properties();

  SeedFile(Path file) throws IOException {
    this.file = file;
    if (Files.exists(file)) {
      seeds.load(new StringReader(Files.readString(file)));
    }
  }

  long next(String schedule) {
    return Long.parseLong(seeds.getProperty(schedule, "0"));
  }

  void save(String schedule, long next) throws IOException {
    seeds.setProperty(schedule, String.valueOf(next));
    StringWriter text = new StringWriter();
    seeds.store(text, "The next seed of each schedule");
    Path draft = Files.writeString(Path.of(file + ".tmp"), text.toString());
    Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
  }
}
