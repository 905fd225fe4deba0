package io.fencewire.options;

import io.fencewire.storage.journal.StateFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The layout of a node's data directory, which the key {@code data} and the flag {@code --data} name. */
public final class DataDirectory {
  /** The node's key file. */
  public static final String KEY = "fencewire.key";

  /** The directory of a member's certificate and policy. */
  public static final String MEMBERSHIP = KEY + ".network";

  /** The token of the admin port. */
  public static final String ADMIN_TOKEN = "admin.token";

  /** The key of {@code publish} and {@code subscribe}. With a node's key, that node would stop counting as a replica. */
  public static final String COMMAND_KEY = "command.key";

  /** The key that an embedded node keeps inside {@code storage.directory}, if it names no other. */
  public static final String EMBEDDED_KEY = "member.key";

  /** The files that every node has there, by the names of their keys. */
  public static final Map<String, String> FILES = Map.of(
      "key", KEY, "storage.directory", "messages", "peers.addressBook", "fencewire-book.json");

  private DataDirectory() {}

  /** The default that the directory gives a key; null if it gives none. */
  static @Nullable String value(OptionKey<?> key, NodeSettings all) {
    String file =
        key.name().equals(AdminKeys.TOKEN_FILE.name()) && (all.isMember() || all.hasPreset())
            ? ADMIN_TOKEN
            : FILES.get(key.name());
    return file == null ? null : Path.of(all.get(OptionKeys.DATA)).resolve(file).toString();
  }

  /** Refuses a directory with another layout, in which the node would silently start with a new identity. Blocks. */
  static void check(NodeSettings all) {
    Path data = Path.of(all.get(OptionKeys.DATA));
    if (Files.isRegularFile(data)) {
      throw all.wrong(OptionKeys.DATA, "it is a file; expected a directory");
    }
    if (Files.exists(Path.of(all.get(OptionKeys.KEY)))) {
      return;
    }
    if (Files.exists(data.resolve(EMBEDDED_KEY)) || Files.exists(data.resolve(StateFile.NAME))) {
      throw all.wrong(
          OptionKeys.DATA,
          "it is the storage.directory of a node; keep that setting, or the node would start without its key and its messages");
    }
    if (!all.isMember() && Files.exists(data.resolve(COMMAND_KEY + ".network"))) {
      throw all.wrong(
          OptionKeys.DATA,
          "its membership is that of publish and subscribe; add --invitation, or use another directory for an open network");
    }
  }

  /** Creates the directory of these settings, if they name one and it is missing. Blocks. */
  public static void create(NodeSettings all) {
    Path data = Path.of(all.get(OptionKeys.DATA));
    try {
      if (all.isSet(OptionKeys.DATA.name()) && !Files.isDirectory(data)) {
        Files.createDirectories(data);
      }
    } catch (IOException problem) {
      throw all.wrong(OptionKeys.DATA, "can't create this directory: " + problem);
    }
  }
}
