package io.fencewire.api.file;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.fencewire.common.PrivateFiles;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Gives a file the owner, the group and the permissions of the target that it replaces, as far as the system has those. It
 * follows no link, because others may be able to write to the directory. The methods block.
 */
final class AccessCopier {
  private AccessCopier() {}

  private interface Change {
    void run() throws IOException;
  }

  /**
   * Returns whether the file has changed. Fails if it can't get the target's owner or group. Its owner may read it in any case,
   * because nobody could check its lock otherwise.
   */
  static boolean copy(Path target, Path file) throws IOException {
    FileOwnerAttributeView owned =
        Files.getFileAttributeView(file, FileOwnerAttributeView.class, NOFOLLOW_LINKS);
    if (owned == null || !Files.isRegularFile(target, NOFOLLOW_LINKS)) {
      return false;
    }
    // The owner comes last: the file of another user may be closed to changes.
    boolean isChanged = PrivateFiles.isPosix(file) && copyGroupAndPermissions(target, file);
    UserPrincipal owner = Files.getOwner(target, NOFOLLOW_LINKS);
    if (!owner.equals(owned.getOwner())) {
      keep("owner", owner, () -> owned.setOwner(owner));
      if (!owner.equals(owned.getOwner())) {
        throw refusal("owner", owner, null);
      }
      isChanged = true;
    }
    return isChanged;
  }

  private static boolean copyGroupAndPermissions(Path target, Path file) throws IOException {
    PosixFileAttributeView view = viewOf(file);
    PosixFileAttributes wanted =
        Files.readAttributes(target, PosixFileAttributes.class, NOFOLLOW_LINKS);
    PosixFileAttributes before = view.readAttributes();
    boolean isOtherGroup = !wanted.group().equals(before.group());
    if (isOtherGroup) {
      keep("group", wanted.group(), () -> view.setGroup(wanted.group()));
      if (!wanted.group().equals(view.readAttributes().group())) {
        throw refusal("group", wanted.group(), null);
      }
    }
    Set<PosixFilePermission> permissions = new HashSet<>(wanted.permissions());
    permissions.add(PosixFilePermission.OWNER_READ);
    boolean isOtherMode = !permissions.equals(before.permissions());
    if (isOtherMode) {
      view.setPermissions(permissions);
    }
    return isOtherGroup || isOtherMode;
  }

  /** Whether a target lacks the permission that {@link #copy} adds. */
  static boolean isUnreadable(Path target) throws IOException {
    return PrivateFiles.isPosix(target)
        && Files.isRegularFile(target, NOFOLLOW_LINKS)
        && !viewOf(target).readAttributes().permissions().contains(PosixFilePermission.OWNER_READ);
  }

  /** Removes that permission. */
  static void makeUnreadable(Path file) throws IOException {
    Set<PosixFilePermission> permissions =
        new HashSet<>(viewOf(file).readAttributes().permissions());
    permissions.remove(PosixFilePermission.OWNER_READ);
    viewOf(file).setPermissions(permissions);
  }

  private static PosixFileAttributeView viewOf(Path file) {
    return Objects.requireNonNull(
        Files.getFileAttributeView(file, PosixFileAttributeView.class, NOFOLLOW_LINKS));
  }

  private static void keep(String role, UserPrincipal who, Change change) throws IOException {
    try {
      change.run();
    } catch (NoSuchFileException deleted) {
      throw deleted;
    } catch (FileSystemException problem) {
      throw refusal(role, who, problem);
    }
  }

  /** Without a cause, the file system has ignored the change. */
  private static IOException refusal(
      String role, UserPrincipal who, @Nullable FileSystemException cause) {
    return new IOException(
        "its " + role + " is " + who.getName() + ", and this process can't give the new file that "
            + role + (cause == null || cause.getReason() == null ? "" : ": " + cause.getReason()),
        cause);
  }
}
