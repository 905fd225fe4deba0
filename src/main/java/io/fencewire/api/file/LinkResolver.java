package io.fencewire.api.file;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;

/**
 * Resolves the symbolic links of a path, if root or the process's user owns each of them. With any other link, its owner would
 * choose which file this process replaces. The methods block.
 */
final class LinkResolver {
  /** Linux has the same limit. */
  private static final int LINKS_MAX = 40;

  private LinkResolver() {}

  /** Returns the path without links. Only its last name may be missing. */
  static Path resolve(Path absolute) throws IOException {
    Deque<Path> names = new ArrayDeque<>();
    absolute.forEach(names::add);
    Path resolved = Objects.requireNonNull(absolute.getRoot());
    int links = 0;
    while (!names.isEmpty()) {
      Path next = resolved.resolve(names.remove());
      BasicFileAttributes found;
      try {
        found = Files.readAttributes(next, BasicFileAttributes.class, NOFOLLOW_LINKS);
      } catch (NoSuchFileException missing) {
        if (names.isEmpty()) {
          return next;
        }
        throw missing;
      }
      if (!found.isSymbolicLink()) {
        resolved = next.normalize(); // it has no link, so ".." is the parent
        continue;
      }
      if (++links > LINKS_MAX) {
        throw new IOException(
            "its symbolic links form a loop, or a chain of more than " + LINKS_MAX);
      }
      requireTrustedOwner(next);
      Path content = Files.readSymbolicLink(next);
      for (int at = content.getNameCount() - 1; at >= 0; at--) {
        names.addFirst(content.getName(at));
      }
      if (content.getRoot() != null) {
        resolved = resolved.resolve(content.getRoot());
      }
    }
    return resolved;
  }

  private static void requireTrustedOwner(Path link) throws IOException {
    if (link.getFileSystem().supportedFileAttributeViews().contains("unix")
        && Objects.equals(Files.getAttribute(link, "unix:uid", NOFOLLOW_LINKS), 0)) {
      return;
    }
    UserPrincipal owner;
    try {
      owner = Files.getOwner(link, NOFOLLOW_LINKS);
    } catch (UnsupportedOperationException noOwners) {
      throw new IOException("the owner of the symbolic link " + link + " is unknown", noOwners);
    }
    if (!isProcessUser(owner)) {
      throw new IOException("the symbolic link " + link + " belongs to " + owner.getName()
          + ", and only links of root or of this process's user are followed");
    }
  }

  /** The property {@code user.name} won't do: it can be set, and a container's user may have no name. */
  private static boolean isProcessUser(UserPrincipal user) throws IOException {
    Path process = Path.of("/proc/self");
    if (Files.isSymbolicLink(process) && user.equals(Files.getOwner(process))) {
      return true;
    }
    Path probe;
    try {
      probe = Files.createTempFile("fencewire-", ".owner");
    } catch (IOException noTemporaryDirectory) {
      return false;
    }
    try {
      return user.equals(Files.getOwner(probe));
    } finally {
      Files.deleteIfExists(probe);
    }
  }
}
