package io.fencewire.gossip;

import io.fencewire.bus.DiskExecutor;
import io.fencewire.storage.copy.BacklogRegistry;
import io.fencewire.storage.copy.CopyFile;
import io.fencewire.storage.file.AppendFile;
import io.fencewire.storage.file.FailureLog;
import io.fencewire.storage.file.NewerFormatException;
import io.fencewire.storage.journal.DiskJournal;
import io.fencewire.storage.replica.IncrementalFile;
import io.fencewire.storage.replica.ResumeFile;
import io.fencewire.storage.replica.RevocationLedger;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/** Reads the state files of replication at a start, and writes them on the disk threads, one after the other. */
final class StateFileStore {
  private final DiskJournal journal;
  private final DiskExecutor diskThreads;
  private final FailureLog failures;
  private final Map<String, AppendFile> deltas = new HashMap<>();
  private Future<?> saved = Future.succeededFuture();

  StateFileStore(DiskJournal journal, DiskExecutor diskThreads, FailureLog failures) {
    this.journal = journal;
    this.diskThreads = diskThreads;
    this.failures = failures;
  }

  /** The {@linkplain IncrementalFile#parts parts} of each file that can be read. Blocks. */
  static Map<String, List<byte[]>> read(DiskJournal journal, FailureLog failures)
      throws NewerFormatException {
    Map<String, List<byte[]>> files = new HashMap<>();
    for (String name :
        List.of(CopyFile.NAME, BacklogRegistry.FILE, ResumeFile.NAME, RevocationLedger.FILE)) {
      try {
        byte[] whole = journal.guard().snapshot(name).readBytes();
        files.put(name, IncrementalFile.parts(whole, List.of()));
        if (!name.equals(RevocationLedger.FILE)) {
          files.put(
              name,
              IncrementalFile.parts(whole, readDelta(journal, IncrementalFile.deltaName(name))));
        }
      } catch (NewerFormatException newer) {
        throw newer;
      } catch (IOException problem) { // the other nodes are asked again
        failures.report("read " + name, problem);
      }
    }
    return files;
  }

  /** A damaged delta keeps its intact records. */
  private static List<byte[]> readDelta(DiskJournal journal, String name) throws IOException {
    List<byte[]> records = new ArrayList<>();
    AppendFile file = new AppendFile(journal.disk(), journal.guard(), name);
    file.read(record -> records.add(record.array(record.remaining(), "record")));
    if (file.needsRepair()) {
      file.replace(records);
    }
    return records;
  }

  void save(String name, byte[] content) {
    inOrder(name, () -> {
      journal.guard().snapshot(name).writeOrKeep(content);
      return name;
    });
  }

  /** The future fails if the record was not written. */
  Future<?> append(String name, byte[] record, boolean isFirst) {
    AppendFile file = delta(name);
    return inOrder(name, () -> {
      if (isWholeUnsaved(name)) {
        throw new IOException("its whole file is not saved");
      } else if (isFirst) {
        file.replace(List.of(record));
      } else if (file.canAppend()) {
        file.append(List.of(record));
      } else {
        throw new IOException(name + " is missing");
      }
      return name;
    });
  }

  void delete(String name) {
    AppendFile file = delta(name);
    inOrder(name, () -> {
      if (!isWholeUnsaved(name)) {
        file.delete();
      }
      return name;
    });
  }

  /** Then the disk still has the earlier whole file, and that needs its delta. */
  private boolean isWholeUnsaved(String deltaName) {
    return journal.guard().snapshot(IncrementalFile.wholeName(deltaName)).isUnsaved();
  }

  private AppendFile delta(String name) {
    return deltas.computeIfAbsent(
        name, same -> new AppendFile(journal.disk(), journal.guard(), name));
  }

  private Future<?> inOrder(String name, Callable<String> write) {
    Future<?> written = saved
        .compose(earlier -> diskThreads.executeBlocking(write, false))
        .onFailure(problem -> failures.report("save " + name, problem));
    saved = written.otherwiseEmpty(); // the failure is logged, and the next write must still run
    return written;
  }

  /** Completes when no file is being saved. */
  Future<?> whenSaved() {
    return saved;
  }
}
