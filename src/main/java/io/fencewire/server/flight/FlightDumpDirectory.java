package io.fencewire.server.flight;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/**
 * The directory into which servers dump their flight records automatically. One file limit covers
 * all servers that write there; at the limit the oldest file is deleted.
 */
public final class FlightDumpDirectory {
  /** The maximum number of files. */
  public static final int FILES_MAX = 16;

  private static final DateTimeFormatter MOMENT =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final int SERVER_DIGITS = 8;

  private FlightDumpDirectory() {}

  /** Writes a record, and returns its file. */
  public static Path write(Path directory, FlightSnapshot record) throws IOException {
    Files.createDirectories(directory);
    FlightSnapshot.Header header = record.header();
    String name = "flight-" + MOMENT.format(Instant.ofEpochMilli(header.wallMillis())) + "-"
        + header.server().substring(0, SERVER_DIGITS) + ".jsonl";
    deleteOldest(directory);
    return Files.write(
        directory.resolve(name), FlightFormatter.of(record), UTF_8, StandardOpenOption.CREATE_NEW);
  }

  private static void deleteOldest(Path directory) throws IOException {
    List<Path> files = new ArrayList<>();
    try (DirectoryStream<Path> listed = Files.newDirectoryStream(directory, "flight-*.jsonl")) {
      listed.forEach(files::add);
    }
    Collections.sort(files);
    for (Path oldest : files.subList(0, Math.max(0, files.size() - FILES_MAX + 1))) {
      Files.deleteIfExists(oldest);
    }
  }
}
