package io.fencewire.storage.file;

import java.io.IOException;

/** A file is damaged, and going on without it would be unsafe. The file stays as it is. */
public final class DamagedFileException extends IOException {
  private static final long serialVersionUID = 1;

  DamagedFileException(String message, Exception cause) {
    super(message, cause);
  }
}
