package io.fencewire.storage.journal;

import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.storage.file.AppendFile;
import io.fencewire.storage.file.DirectoryGuard;
import io.fencewire.storage.file.StorageDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The file of a {@link LogEndStore}. It blocks, and has one user at a time. */
final class LogEndFile {
  static final String NAME = "ends.state";

  private final AppendFile file;
  private final NetworkBatchFilter network;

  LogEndFile(StorageDirectory disk, DirectoryGuard guard, NetworkBatchFilter network) {
    this.file = new AppendFile(disk, guard, NAME);
    this.network = network;
  }

  /** Reports the file if it should exist, and does not. */
  static void checkPresent(StateFile state, DirectoryGuard guard) {
    if (state.hasEndFile() && !guard.disk().has(NAME)) {
      guard.damage().damaged(NAME, "it is missing");
    }
  }

  /** The intact records of this network. */
  List<JournalRecord> read() throws IOException {
    List<JournalRecord> records = new ArrayList<>();
    file.read(in -> {
      Bytes id = in.bytes(in.u8("length"), "network");
      long time = in.u64("time");
      Batch batch = Batch.decode(in);
      if (network.accepts(batch, id.size() == 0 ? null : id)) {
        records.add(new JournalRecord(batch, time, 0));
      }
    });
    return records;
  }

  boolean needsRepair() {
    return file.needsRepair();
  }

  /** Appends and fsyncs. False if the file must be replaced, or would exceed this size. */
  boolean append(List<JournalRecord> records, long sizeMax) throws IOException {
    List<byte[]> bodies = records.stream().map(this::encode).toList();
    if (!file.canAppend()
        || file.size() + bodies.stream().mapToLong(body -> body.length).sum() > sizeMax) {
      return false;
    }
    file.append(bodies);
    return true;
  }

  void replace(List<JournalRecord> records) throws IOException {
    file.replace(records.stream().map(this::encode).toList());
  }

  private byte[] encode(JournalRecord record) {
    ByteWriter body = new ByteWriter(64 + record.batch().size());
    body.u8(network.id().size()).bytes(network.id()).u64(record.time());
    record.batch().encode(body);
    return body.toArray();
  }
}
