package io.fencewire.service.blob;

import io.fencewire.protocol.wire.BlobId;
import java.io.IOException;

/** A piece on this node's disk is wrong or missing. */
final class DamagedBlobException extends IOException {
  private static final long serialVersionUID = 1;

  DamagedBlobException(BlobId id) {
    super("this node's copy of " + id + " is damaged");
  }
}
