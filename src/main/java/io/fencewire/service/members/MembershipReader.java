package io.fencewire.service.members;

import io.fencewire.policy.Invitation;
import io.fencewire.policy.Manifest;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyVersion;
import io.fencewire.policy.SignatureCheck;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.storage.file.DamagedFileException;
import io.fencewire.storage.file.DirectoryGuard;
import io.fencewire.storage.file.DirectoryVersion;
import io.fencewire.storage.file.FileStore;
import io.fencewire.storage.file.NewerFormatException;
import io.fencewire.storage.file.StorageDirectory;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the files on which admission depends. Without an intact policy it fails closed. The methods block. */
public final class MembershipReader {
  private MembershipReader() {}

  /** Refuses a directory that a newer release has written, or whose policy is of a newer format. It changes nothing. */
  public static void refuseNewer(StorageDirectory disk) throws IOException {
    DirectoryVersion.check(disk);
    try {
      if (disk.has(MembershipFile.NAME)) {
        refuseNewer(disk, MembershipFile.decode(disk.readAll(MembershipFile.NAME)));
      }
    } catch (WireException damaged) {
      // Opening the membership reports it.
    }
  }

  private static void refuseNewer(FileStore disk, @Nullable MembershipFile file)
      throws NewerFormatException {
    if (file != null && Policy.hasNewerFormat(file.policy())) {
      throw new NewerFormatException("a newer release has stored the policy in " + disk
          + " in a format that this one can't read");
    }
  }

  /** Null if there is none. */
  static @Nullable MembershipFile read(DirectoryGuard guard) throws IOException {
    MembershipFile file = guard.snapshot(MembershipFile.NAME).read(MembershipFile::decode);
    refuseNewer(guard.disk(), file);
    return file;
  }

  /**
   * The same for a node whose invitation can replace all but the policy. With the invitation's older
   * policy it would admit removed members, so the stored one must still be correctly signed.
   */
  static @Nullable MembershipFile read(
      DirectoryGuard guard, Invitation invitation, SignatureCheck check) throws IOException {
    try {
      return read(guard);
    } catch (DamagedFileException damage) {
      MembershipFile salvaged;
      try {
        MembershipFile unchecked =
            MembershipFile.decodeUnchecked(guard.disk().readAll(MembershipFile.NAME));
        Policy policy = Policy.decode(invitation.network(), unchecked.policy(), check);
        salvaged = new MembershipFile(
            invitation.network(), List.of(), unchecked.self(), PolicyVersion.NONE, policy.bytes());
      } catch (WireException | IllegalArgumentException lost) {
        damage.addSuppressed(lost);
        throw damage;
      }
      guard
          .damage()
          .damaged(
              MembershipFile.NAME, "its policy is intact, and the invitation replaces the rest");
      guard.snapshot(MembershipFile.NAME).write(salvaged.encode());
      return salvaged;
    }
  }

  static String fileName(Manifest.Name manifest) {
    return manifest.hash() + ".manifest";
  }

  /** Null if it is missing or damaged. Then it is fetched again, and no batch counts that it may list. */
  static @Nullable Manifest read(DirectoryGuard guard, Manifest.Name name) throws IOException {
    String file = fileName(name);
    if (!guard.disk().has(file)) {

      return null;
    }
    Manifest manifest = Manifest.decode(name, guard.disk().readAll(file));
    if (manifest == null) {
      guard.damage().unusable(file, "its hash is wrong");
    }
    return manifest;
  }

  /** Reads a membership and its manifests only to report their damage. */
  public static void check(DirectoryGuard guard, SignatureCheck check) throws IOException {
    MembershipFile file = read(guard);
    try {
      if (file != null && file.policy().size() > 0) {
        for (Manifest.Name name :
            Policy.decode(file.network(), file.policy(), check).content().manifests()) {
          if (!guard.disk().has(fileName(name))) {
            guard
                .damage()
                .outdated(
                    fileName(name),
                    "the policy names it, but it is not here; it is fetched from other members");
          }
          read(guard, name);
        }
      }
    } catch (WireException wrong) {
      throw new IOException("its policy is wrong: " + wrong.getMessage(), wrong);
    }
  }
}
