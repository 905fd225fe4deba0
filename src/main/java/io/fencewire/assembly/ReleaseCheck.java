package io.fencewire.assembly;

import io.fencewire.options.ConfigurationException;
import io.fencewire.options.NodeOptions;
import io.fencewire.peer.Role;
import io.fencewire.service.members.MembershipReader;
import io.fencewire.service.reader.ReaderDirectory;
import io.fencewire.storage.file.DirectoryVersion;
import io.fencewire.storage.file.NewerFormatException;
import io.fencewire.storage.file.StorageDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Refuses the directories of a newer release, before the start changes any file. It blocks. */
public final class ReleaseCheck {
  private ReleaseCheck() {}

  public static void run(NodeOptions node, boolean hasKeyFile) {
    Path storage = node.journal().folder();
    if (storage != null && node.roles().contains(Role.GOSSIP) && Files.isDirectory(storage)) {
      try (StorageDirectory disk = StorageDirectory.readOnly(storage)) {
        DirectoryVersion.check(disk);
        ReaderDirectory.refuseNewer(disk);
      } catch (IOException problem) {
        throw MembershipCheck.wrongDirectory(storage, problem);
      }
    }
    if ((hasKeyFile || node.member().folder() != null) && Files.isDirectory(node.memberFolder())) {
      try (StorageDirectory disk = StorageDirectory.readOnly(node.memberFolder())) {
        MembershipReader.refuseNewer(disk);
      } catch (IOException problem) {
        throw new ConfigurationException("network.folder = " + node.memberFolder() + " is wrong: "
            + (problem instanceof NewerFormatException ? problem.getMessage() : problem));
      }
    }
  }
}
