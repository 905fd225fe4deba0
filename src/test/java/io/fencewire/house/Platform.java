package io.fencewire.house;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fencewire.common.PrivateFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;

/** What differs between the systems that run the tests. A test is skipped only if the system lacks what it tests. */
public final class Platform {
  /** False where loopback has only 127.0.0.1, as on macOS. */
  public static final boolean HAS_LOOPBACK_ALIASES = canBind("127.0.0.2");

  private Platform() {}

  private static boolean canBind(String address) {
    try (Socket probe = new Socket()) {
      probe.bind(new InetSocketAddress(address, 0));
      return true;
    } catch (IOException absent) {
      return false;
    }
  }

  /** Skips the test where loopback has only 127.0.0.1. */
  public static void assumeLoopbackAliases() {
    assumeTrue(HAS_LOOPBACK_ALIASES, "this machine has no address 127.0.0.2");
  }

  /** Skips the test on Windows. */
  public static void assumePosix(Path file) {
    assumeTrue(PrivateFiles.isPosix(file), "there are no POSIX permissions here");
  }

  /** Creates a symbolic link, or skips the test: Windows needs a privilege for that. */
  public static Path linkOrSkip(Path link, Path target) throws IOException {
    try {
      Files.createSymbolicLink(link, target);
    } catch (FileSystemException refused) {
      if (PrivateFiles.isPosix(link)) {
        throw refused;
      }
    }
    assumeTrue(Files.isSymbolicLink(link), "there are no symbolic links here");
    return link;
  }

  /** Sets POSIX permissions. Windows gets only whether the owner may write. */
  public static void setMode(Path file, String mode) throws IOException {
    if (PrivateFiles.isPosix(file)) {
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
    } else {
      Files.setAttribute(file, "dos:readonly", mode.charAt(1) != 'w');
    }
  }

  /** Asserts that only its owner can use a file or directory. */
  public static void assertPrivate(Path file) throws IOException {
    if (PrivateFiles.isPosix(file)) {
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
          .isEqualTo(Files.isDirectory(file) ? "rwx------" : "rw-------");
      return;
    }
    String owner = Files.getOwner(file).getName();
    // Wine derives an ACL from the POSIX mode, and always adds the system.
    assertThat(Files.getFileAttributeView(file, AclFileAttributeView.class).getAcl())
        .extracting(entry -> entry.principal().getName())
        .isNotEmpty()
        .allMatch(name -> name.equals(owner)
            || name.endsWith("\\" + System.getProperty("user.name"))
            || name.endsWith("\\SYSTEM"));
  }

  /** Printed text, with LF in place of this system's line ends. */
  public static String withLf(Object printed) {
    return printed.toString().replace(System.lineSeparator(), "\n");
  }
}
