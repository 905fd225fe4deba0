package io.fencewire.protocol.identity;

import io.fencewire.common.PrivateFiles;
import io.fencewire.common.TextFileDecoder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A comment line that marks a text file as that of a private network's member. The methods block. */
public final class MemberMarker {
  /** All releases skip it. */
  public static final String LINE = "# Member of a private network";

  private static final Logger LOG = LoggerFactory.getLogger(MemberMarker.class);

  private MemberMarker() {}

  /** False for a file that can't be read as text. Its reader reports that. */
  public static boolean isIn(Path file) {
    try {
      return Files.isRegularFile(file)
          && Files.size(file) <= KeyFile.SIZE_MAX
          && TextFileDecoder.loosely(Files.readAllBytes(file)).contains(LINE);
    } catch (IOException | IllegalArgumentException unreadable) {
      return false;
    }
  }

  /** Appends the line, so links and the owner stay. A read-only file stays as it is. Returns whether it is marked. */
  public static boolean addTo(Path file) {
    if (isIn(file)) {
      return true;
    }
    try {
      byte[] content = Files.readAllBytes(file);
      byte[] line = ("\n" + LINE + "\n").getBytes(TextFileDecoder.charset(content));
      if (content.length + line.length > KeyFile.SIZE_MAX || isWriteProtected(file)) {
        return false;
      }
      Files.write(file, line, StandardOpenOption.APPEND, StandardOpenOption.SYNC);
      return true;
    } catch (IOException | UnsupportedOperationException readOnly) {
      LOG.debug("{} is not marked as a member's: {}", file, readOnly.toString());
      return false;
    }
  }

  /** Root could write it anyway. */
  private static boolean isWriteProtected(Path file) throws IOException {
    return PrivateFiles.isPosix(file)
        ? !Files.getPosixFilePermissions(file).contains(PosixFilePermission.OWNER_WRITE)
        : Boolean.TRUE.equals(Files.getAttribute(file, "dos:readonly"));
  }
}
