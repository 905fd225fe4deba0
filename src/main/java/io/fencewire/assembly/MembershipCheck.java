package io.fencewire.assembly;

import io.fencewire.options.ConfigurationException;
import io.fencewire.options.DataDirectory;
import io.fencewire.options.NodeOptions;
import io.fencewire.protocol.identity.MemberMarker;
import io.fencewire.protocol.identity.StartCounter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.service.members.MembershipFile;
import io.fencewire.storage.file.StorageDirectory;
import io.fencewire.storage.journal.MemberDirectoryMarker;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a member's key and data out of open networks. The methods block. */
public final class MembershipCheck {
  private static final Logger LOG = LoggerFactory.getLogger(MembershipCheck.class);

  private MembershipCheck() {}

  /**
   * The key file of a member that has a directory and names none; null for other nodes. With a new key
   * at each start, it would leave silent replicas behind. A node with a preset keeps its key in an open network, too.
   */
  public static @Nullable Path keyInDirectory(NodeOptions node, boolean hasPreset) {
    Path folder = node.journal().folder();
    if (folder == null
        || (!hasPreset
            && node.member().invitation() == null
            && !Files.exists(folder.resolve(DataDirectory.EMBEDDED_KEY)))) {
      return null;
    }
    try {
      StorageDirectory.folder(folder).close(); // creates it
    } catch (IOException problem) {
      throw wrongDirectory(folder, problem);
    }
    return folder.resolve(DataDirectory.EMBEDDED_KEY);
  }

  static ConfigurationException wrongDirectory(Path folder, IOException problem) {
    return new ConfigurationException("storage.directory = " + folder + " is wrong: "
        + (problem instanceof FileSystemException ? problem.toString() : problem.getMessage()));
  }

  /** Refuses a member's key or start number without the membership. It runs before a key is created. */
  public static void checkKey(NodeOptions node) {
    if (node.member().invitation() != null
        || !Files.notExists(node.memberFolder().resolve(MembershipFile.NAME))) {
      return;
    }
    String marked = keyFiles(node).stream()
        .filter(MemberMarker::isIn)
        .map(Path::toString)
        .collect(Collectors.joining(" and "));
    if (!marked.isEmpty()) {
      throw new ConfigurationException(
          "this node is a member of a private network, but network.folder = " + node.memberFolder()
              + " has no membership; restore that directory, or set network.invitation."
              + " To leave the network on purpose, delete the line '" + MemberMarker.LINE + "' in "
              + marked);
    }
  }

  public static void markKey(NodeOptions node) {
    boolean isMarked = false;
    for (Path file : keyFiles(node)) {
      isMarked |= MemberMarker.addTo(file);
    }
    if (!isMarked && node.member().folder() == null) {
      LOG.warn(
          "{} can't be marked as a member's key; set network.folder, so that the node never starts without it",
          node.key());
    }
  }

  private static List<Path> keyFiles(NodeOptions node) {
    return Stream.concat(
            Stream.of(node.key()),
            new StartCounter(node.key(), node.refresh().book()).files().stream())
        .toList();
  }

  /** Refuses a member's directory for a node of this open network, and then closes it. */
  static void checkDirectory(StorageDirectory disk, Bytes network) throws IOException {
    try {
      if (MemberDirectoryMarker.isIn(disk, network)) {
        throw new IOException(
            "it belongs to a member of a private network, and this node has no membership;"
                + " restore the key and network.folder, or set network.invitation."
                + " To leave the network on purpose, use an empty directory");
      }
    } catch (IOException problem) {
      disk.close();
      throw problem;
    }
  }
}
