package io.fencewire.refresh;

import io.fencewire.bus.message.KnownAddress;
import io.fencewire.common.AtomicFiles;
import io.fencewire.common.TextFileDecoder;
import io.fencewire.peer.ListenAddress;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The address book on disk: a JSON file that only its owner may read. It is replaced atomically, so
 * that a crash can't leave half a book. The methods block.
 */
public final class AddressBookFile {
  /** A larger file is not a book of ours. */
  static final long BYTES_MAX = 8L * 1024 * 1024;

  /** Corrupt books that are kept; after that, the last is replaced. */
  static final int CORRUPT_MAX = 100;

  private static final int VERSION = 1;

  private final Path path;
  private final Path directory;

  /** The book at this path, which need not exist yet. */
  AddressBookFile(Path path) {
    this.path = path.toAbsolutePath().normalize();
    Path parent = this.path.getParent();
    this.directory = parent == null ? this.path : parent;
  }

  /**
   * Reads the book. One that can't be read is set aside, and an empty one is returned.
   *
   * @throws IllegalArgumentException if the path is a directory, which is never set aside
   */
  Loaded load() {
    if (Files.isDirectory(path)) {
      throw new IllegalArgumentException(
          "peers.addressBook must name a file, and " + path + " is a directory");
    }
    if (!Files.exists(path)) {
      return new Loaded(List.of(), "");
    }
    try {
      return new Loaded(read(), "");
    } catch (IOException | IllegalArgumentException | DecodeException e) {
      String reason = e.toString().lines().findFirst().orElse("");
      return new Loaded(
          List.of(), path + " is not a valid address book: " + reason + "; " + setAside());
    }
  }

  /** Writes the book: all of it or, with an exception, nothing. */
  void save(List<KnownAddress> entries) throws IOException {
    Files.createDirectories(directory);
    try {
      AtomicFiles.replace(path, encode(entries).getBytes(StandardCharsets.UTF_8));
    } catch (FileSystemException named) {
      throw named;
    } catch (IOException e) { // a full disk does not say where
      throw new IOException(path + " (peers.addressBook) can't be written: " + e.getMessage(), e);
    }
  }

  /** Whether the node is not meant to write here, as in a container with a read-only root. */
  boolean isReadOnly() {
    return Files.exists(directory) && !Files.isWritable(directory);
  }

  /** Fails if the book at this path can't be read. It changes nothing. */
  public static void check(Path path) throws IOException {
    try {
      new AddressBookFile(path).read();
    } catch (IllegalArgumentException | DecodeException damage) {
      throw new IOException("it is not a valid address book", damage);
    }
  }

  /** The names under which damaged versions of a book are set aside. */
  public static List<Path> damagedCopies(Path path) {
    return IntStream.rangeClosed(1, CORRUPT_MAX)
        .mapToObj(new AddressBookFile(path)::corrupt)
        .toList();
  }

  private List<KnownAddress> read() throws IOException {
    if (Files.size(path) > BYTES_MAX) {
      throw new IllegalArgumentException("the file exceeds the limit of " + BYTES_MAX + " bytes");
    }
    return decode(TextFileDecoder.of(Files.readAllBytes(path)));
  }

  /** Moves the file out of the way, so that nothing is lost and the next save can't harm it. */
  private String setAside() {
    int number = 1;
    while (number < CORRUPT_MAX && Files.exists(corrupt(number))) {
      number++;
    }
    try {
      AtomicFiles.rename(path, corrupt(number));
      return "renamed to " + corrupt(number);
    } catch (IOException e) {
      return "failed to rename it: " + e;
    }
  }

  private Path corrupt(int number) {
    return path.resolveSibling(path.getFileName() + ".corrupt-" + number);
  }

  private static String encode(List<KnownAddress> entries) {
    JsonArray array = new JsonArray();
    for (KnownAddress entry : entries) {
      JsonObject one = new JsonObject()
          .put("address", entry.address().withoutZone().toString())
          .put("source", entry.source())
          .put("seen", entry.seenSeconds())
          .put("failures", entry.failures());
      if (entry.reachedSeconds() != null) {
        one.put("reached", entry.reachedSeconds());
      }
      if (entry.anchor()) {
        one.put("anchor", true);
      }
      array.add(one);
    }
    return new JsonObject().put("version", VERSION).put("entries", array).encode();
  }

  private static List<KnownAddress> decode(String text) {
    JsonObject book = new JsonObject(text);
    long version = number(book, "version");
    if (version != VERSION) {
      throw new IllegalArgumentException("version must be " + VERSION + ", not " + version);
    }
    List<KnownAddress> entries = new ArrayList<>();
    for (Object one : value(book, "entries", JsonArray.class)) {
      if (!(one instanceof JsonObject entry)) {
        throw new IllegalArgumentException("entries must be objects, not " + one);
      }
      entries.add(decode(entry));
    }
    return entries;
  }

  private static KnownAddress decode(JsonObject entry) {
    return new KnownAddress(
        ListenAddress.parse(value(entry, "address", String.class)),
        value(entry, "source", String.class),
        number(entry, "seen"),
        Math.toIntExact(Math.min(number(entry, "failures"), Integer.MAX_VALUE)),
        entry.containsKey("reached") ? (Long) number(entry, "reached") : null,
        entry.containsKey("anchor") && value(entry, "anchor", Boolean.class));
  }

  private static long number(JsonObject object, String key) {
    Number number = value(object, key, Number.class);
    if (number instanceof Integer || number instanceof Long) {
      return number.longValue();
    }
    throw new IllegalArgumentException(key + " must be a whole number, not " + number);
  }

  private static <T> T value(JsonObject object, String key, Class<T> type) {
    @Nullable Object value = object.getValue(key);
    if (!type.isInstance(value)) {
      throw new IllegalArgumentException(
          key + " must be a " + type.getSimpleName() + ", not " + value);
    }
    return type.cast(value);
  }

  /**
   * What was read.
   *
   * @param problem empty if all went well, else what was wrong and what was done about it
   */
  record Loaded(List<KnownAddress> entries, String problem) {}
}
