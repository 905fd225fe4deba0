package io.fencewire.service.enrol;

import io.fencewire.bus.DiskExecutor;
import io.fencewire.monitor.CoalescingQuery;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.storage.file.AppendFile;
import io.fencewire.storage.journal.DiskJournal;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The file of an {@link EnrolmentLedger}. Changes that come during one fsync share the next. To be used on one context. */
final class LedgerFile {
  private final EnrolmentLedger ledger;
  private final DiskExecutor disk;
  private final AppendFile file;
  private final String name;
  private final CoalescingQuery<Void> writes = new CoalescingQuery<>(this::write);
  private Future<Void> lastWrite = Future.succeededFuture();
  private volatile boolean exists;

  LedgerFile(Vertx vertx, DiskJournal journal, PeerId enroller, EnrolmentLedger ledger) {
    this.ledger = ledger;
    this.disk = new DiskExecutor(vertx);
    this.name = enroller + ".ledger";
    this.file = new AppendFile(journal.disk(), journal.guard(), name);
  }

  String name() {
    return name;
  }

  /** Fills the empty ledger, and returns whether all records were intact. */
  Future<Boolean> load() {
    return disk.executeBlocking(() -> {
      List<byte[]> records = new ArrayList<>();
      boolean isWhole = file.read(in -> {
        byte[] record = in.array(in.remaining(), "record");
        ledger.restore(new ByteReader(record, 0, record.length));
        records.add(record);
      });
      if (isWhole && file.needsRepair()) {
        file.replace(records);
      }
      exists = !records.isEmpty();
      return isWhole;
    });
  }

  /** Completes when all changes so far are fsynced. After a failure, the next call repeats them. */
  Future<Void> save() {
    lastWrite = ledger.unsaved().isEmpty() ? Future.succeededFuture() : writes.ask();
    return lastWrite;
  }

  /** Repeats a write that has failed, so that the node's health recovers with the disk. */
  void retry() {
    if (lastWrite.failed()) {
      lastWrite = writes.ask();
    }
  }

  private Future<Void> write() {
    List<byte[]> records = ledger.unsaved();
    return records.isEmpty()
        ? Future.succeededFuture()
        : disk.executeBlocking(() -> {
              if (!exists) {
                file.replace(records);
                exists = true;
              } else if (file.canAppend()) {
                file.append(records);
              } else { // a new file would lack the earlier grants
                throw new IOException(name + " was truncated or deleted");
              }
              return records.size();
            })
            .map(count -> {
              ledger.saved(count);
              return null;
            });
  }
}
