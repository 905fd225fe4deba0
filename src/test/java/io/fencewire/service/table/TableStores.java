package io.fencewire.service.table;

import io.fencewire.storage.file.DirectoryGuard;
import io.fencewire.storage.file.StorageDirectory;
import io.fencewire.storage.journal.NetworkBatchFilter;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Opens table files as the start of a node does. */
final class TableStores {
  private TableStores() {}

  static TableStore on(StorageDirectory disk, NetworkBatchFilter network) {
    try {
      return new TableStore(disk, DirectoryGuard.withoutClocks(disk), network);
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
  }
}
