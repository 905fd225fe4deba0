package io.fencewire.bench.nats;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/** Copies from the program's jar about what an application gets from Maven. */
final class LibraryExtractor {
  private static final String VERTX =
      "io/netty/|io/vertx/core/|com/fasterxml/jackson/core/|META-INF/vertx/";

  private LibraryExtractor() {}

  static Path vertx(Path program) throws IOException {
    return extract(program, Path.of("vertx.jar"), VERTX);
  }

  static Path fencewire(Path program, ContenderKind kind) throws IOException {
    return extract(program, Path.of(kind.label() + ".jar"), VERTX + "|io/fencewire/|org/slf4j/");
  }

  private static Path extract(Path program, Path library, String folders) throws IOException {
    if (Files.exists(library)) {
      return library;
    }
    Pattern kept = Pattern.compile("(META-INF/versions/\\d+/)?(" + folders + ").*");
    try (var in = new ZipFile(program.toFile());
        var out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(library)))) {
      for (ZipEntry entry : Collections.list(in.entries())) {
        if (kept.matcher(entry.getName()).matches()) {
          out.putNextEntry(new ZipEntry(entry.getName()));
          in.getInputStream(entry).transferTo(out);
        }
      }
    }
    return library;
  }
}
