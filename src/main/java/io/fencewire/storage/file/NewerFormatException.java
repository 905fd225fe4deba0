package io.fencewire.storage.file;

import java.io.IOException;

/** A newer release has written a file. Nothing in its directory may be changed. */
public final class NewerFormatException extends IOException {
  private static final long serialVersionUID = 1;

  /** The finding says what is newer, and the message adds the way out. */
  public NewerFormatException(String finding) {
    super(finding + ". Start the newer release again, or restore a backup from before the upgrade");
  }

  NewerFormatException(String file, long format) {
    this("a newer release has written " + file + " in format " + format
        + ", which this one can't read");
  }
}
