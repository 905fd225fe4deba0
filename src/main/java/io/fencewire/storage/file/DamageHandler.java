package io.fencewire.storage.file;

import java.io.IOException;

/** Is told what can't be read. A node sets it aside, and {@code fencewire check} only lists it. The methods block. */
public interface DamageHandler {
  /** A file is missing, or a part of it is damaged. The caller goes on with the rest, and may overwrite the file. */
  void damaged(String name, String problem);

  /** Nothing in a file can be used. If this fails, the caller must not delete the file. */
  void unusable(String name, String problem) throws IOException;

  /** A file lacks something, as it may after a crash or in the backup of a running node. Health stays good. */
  void outdated(String name, String problem);

  /** A file ends in the middle of a record. A crash does that to a write that was never acknowledged. */
  default void torn(String name, long bytes) {
    outdated(
        name, "its last " + bytes + " bytes are incomplete, as after a crash, and are skipped");
  }
}
