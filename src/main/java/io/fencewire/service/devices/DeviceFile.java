package io.fencewire.service.devices;

import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.service.devices.DeviceRegistry.Snapshot;
import io.fencewire.storage.file.AppendFile;
import io.fencewire.storage.file.DirectoryGuard;
import io.fencewire.storage.file.StorageDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * The file of a {@link DeviceRegistry}. Changes are appended, and the file is replaced when most of it is outdated. It blocks.
 *
 * <p>The registry's clock goes on over restarts. Each record has a reading of it and of the wall clock, so the wall clock
 * measures only how long the hub was down.
 */
final class DeviceFile {
  static final String NAME = "devices.state";

  /** The file may have this many outdated observations more than current ones. */
  private static final int SLACK = 4_096;

  private final AppendFile file;
  private final AtomicLong observations = new AtomicLong();

  /** A reading of the registry's clock and of the wall clock. */
  record Reading(long millis, long wallMillis) {}

  DeviceFile(StorageDirectory disk, DirectoryGuard guard) {
    this.file = new AppendFile(disk, guard, NAME);
  }

  /** Fills an empty registry, and returns the present time on its clock. */
  long load(DeviceRegistry registry, long wallMillis) throws IOException {
    List<Reading> readings = new ArrayList<>();
    file.read(in -> {
      Reading reading = new Reading(in.u64("time"), in.u64("wall time"));
      Map<Long, Long> aliveAt = DeviceCodec.readNumbers(in);
      List<DeviceObservation> saved = DeviceCodec.read(in, reading.millis);
      aliveAt.forEach(registry::alive);
      saved.forEach(registry::restore);
      observations.addAndGet(saved.size() + 1L);
      readings.clear();
      readings.add(reading);
    });
    if (readings.stream().anyMatch(last -> wallMillis < last.wallMillis)) {
      registry.markUndated();
    }
    return readings.stream()
        .mapToLong(last -> last.millis + Math.max(0, wallMillis - last.wallMillis))
        .sum();
  }

  /** Whether the next write must have all rows, of which there are so many observations. It does not block. */
  boolean needsAll(int current) {
    return !exists() || file.needsRepair() || observations.get() > 2L * current + SLACK;
  }

  /** Whether the list has ever been saved. It does not block. */
  boolean exists() {
    return file.size() > 0;
  }

  /** Whether damage has been found. It does not block. */
  boolean needsRepair() {
    return file.needsRepair();
  }

  /** Appends changes. {@code aliveAt} has the processes that are running. */
  void append(List<DeviceObservation> changes, Map<Long, Long> aliveAt, Reading now)
      throws IOException {
    file.append(encode(changes, aliveAt, now));
    observations.addAndGet(changes.size() + 1L);
  }

  void replace(Snapshot snapshot, Reading now) throws IOException {
    List<DeviceObservation> all = snapshot.rows().stream().flatMap(List::stream).toList();
    Map<Long, Long> aliveAt = new LinkedHashMap<>(snapshot.aliveAt());
    aliveAt
        .keySet()
        .retainAll(all.stream()
            .filter(DeviceObservation::isOpen)
            .map(one -> one.observer().epoch())
            .collect(Collectors.toSet()));
    file.replace(encode(all, aliveAt, now));
    observations.set(all.size());
  }

  /** There is always one record, for the clocks. */
  private static List<byte[]> encode(
      List<DeviceObservation> all, Map<Long, Long> aliveAt, Reading now) {
    List<byte[]> records = new ArrayList<>();
    for (int from = 0; from == 0 || from < all.size(); from += DeviceCodec.PAGE_SIZE) {
      ByteWriter out = new ByteWriter(256).u64(now.millis).u64(now.wallMillis);
      DeviceCodec.writeNumbers(from == 0 ? aliveAt : Map.of(), out);
      DeviceCodec.write(
          all.subList(from, Math.min(all.size(), from + DeviceCodec.PAGE_SIZE)), now.millis, out);
      records.add(out.toArray());
    }
    return records;
  }
}
