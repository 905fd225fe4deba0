package io.fencewire.sim.proof;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** Remembers outside git which seed has killed each mutant, and on which sources it was killed. */
final class MutantCache {
  static final String FILE = ".mutant-cache";

  private static final List<String> SOURCES = List.of("pom.xml", "src/main", "src/test");

  private final PropertyFile file;
  private final long sourcesChecksum;

  MutantCache(Path root) throws IOException {
    file = new PropertyFile(root.resolve(FILE));
    CRC32C checksum = new CRC32C();
    for (Path top : SOURCES.stream().map(root::resolve).filter(Files::exists).toList()) {
      try (Stream<Path> files = Files.walk(top)) {
        for (Path source : files.filter(Files::isRegularFile).sorted().toList()) {
          checksum.update(root.relativize(source).toString().getBytes(StandardCharsets.UTF_8));
          checksum.update(Files.readAllBytes(source));
        }
      }
    }
    sourcesChecksum = checksum.getValue();
  }

  /** The last seed of its schedule that has killed it. */
  Optional<Long> seed(Mutant mutant) {
    return mutant.killer().flatMap(killer -> file.get(seedKey(mutant, killer))).map(Long::valueOf);
  }

  void saveSeed(Mutant mutant, MutantKiller killer, long seed) throws IOException {
    file.put(Map.of(seedKey(mutant, killer), String.valueOf(seed)));
  }

  /** Whether it was killed as recorded, and neither it nor a source has changed since. */
  boolean isKilled(Mutant mutant) {
    return file.get(mutant.name()).equals(Optional.of(version(mutant)));
  }

  void saveKilled(Mutant mutant, boolean isKilled) throws IOException {
    file.put(Map.of(mutant.name(), isKilled ? version(mutant) : ""));
  }

  private static String seedKey(Mutant mutant, MutantKiller killer) {
    return mutant.name() + "." + killer.suite();
  }

  private String version(Mutant mutant) {
    return "%x-%x".formatted(sourcesChecksum, mutant.toString().hashCode());
  }
}
