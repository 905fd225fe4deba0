package io.fencewire.gossip;

import io.fencewire.bus.DiskExecutor;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.storage.journal.DiskJournal;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.Map;

/** Stores in the journal when each topic was last in use, so that it stays reserved after a restart. */
final class TopicUseStore {
  /** The key prefix of the metadata record that stores a topic's last use. */
  private static final String USED = "used ";

  private final DiskJournal disk;
  private final DiskExecutor diskThreads;

  TopicUseStore(DiskJournal disk, DiskExecutor diskThreads) {
    this.disk = disk;
    this.diskThreads = diskThreads;
  }

  /** Saves the time, and moves the topic's messages to reserved storage. */
  void save(String topic, long wallMillis) {
    disk.putMetadata(
        USED + topic, Bytes.wrap(new ByteWriter(Long.BYTES).u64(wallMillis).toArray()));
    diskThreads
        .executeBlocking(() -> disk.want(topic), false)
        .onFailure(problem -> disk.failures().report("move a topic to reserved storage", problem));
  }

  /** The last use of each topic, in milliseconds since 1970. */
  Map<String, Long> load() {
    Map<String, Long> uses = new HashMap<>();
    disk.metadata(USED).forEach((topic, note) -> {
      ByteBuffer time = ByteBuffer.wrap(note.toArray()).order(ByteOrder.LITTLE_ENDIAN);
      uses.put(topic, time.getLong());
    });
    return uses;
  }
}
