package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage.CatalogEntry;
import io.fencewire.bus.message.SyncMessage.CatalogSection;
import io.fencewire.bus.message.SyncMessage.SectionDigest;
import io.fencewire.bus.message.TableRevision;
import io.fencewire.common.Sha256;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.LogRunNumber;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The digests of some logs' catalog entries. Both ends of a listing compute them, and skip the equal buckets. */
final class CatalogDigests {
  private final Map<CatalogSection, Buckets> sections = new LinkedHashMap<>();
  private final long salt;

  private static final class Buckets {
    private final long[] sums = new long[SectionDigest.BUCKETS];
    private final List<CatalogEntry> entries = new ArrayList<>();
    private long incomparable;
  }

  CatalogDigests(long salt) {
    this.salt = salt;
  }

  /** Stores differ in their oldest and newest runs, and tables in some authors. */
  private static int bucket(CatalogEntry entry) {
    long key = entry.table() == null
        ? LogRunNumber.start(entry.log())
        : entry.log().author().toBytes()[0];
    return Math.floorMod(key, SectionDigest.BUCKETS);
  }

  static boolean isIn(CatalogEntry entry, long buckets) {
    return ((buckets >>> bucket(entry)) & 1) != 0;
  }

  /**
   * Whether an entry is part of a digest. All others are always listed: retractions, and a table's few
   * logs without a value, which differ between nodes.
   */
  static boolean includes(LogIndex log, CatalogEntry entry) {
    return !entry.ranges().isEmpty() && fingerprint(log, entry) != 0;
  }

  /** Equal ranges don't make tables equal: one may have been told a lie. */
  static long fingerprint(LogIndex log, CatalogEntry entry) {
    if (entry.table() != null) {
      for (TableCoverage table : log.topic().listedTables()) {
        if (table.name().equals(entry.table())) {
          return table.fingerprint(log.id());
        }
      }
    }
    return 1;
  }

  void add(LogIndex log, boolean isToOwnJvm) {
    for (CatalogEntry entry : StoreCatalog.entries(log, isToOwnJvm, false)) {
      if (includes(log, entry)) {
        long fingerprint = fingerprint(log, entry);
        Buckets buckets = sections.computeIfAbsent(entry.section(), none -> new Buckets());
        buckets.entries.add(entry);
        buckets.sums[bucket(entry)] += hash(entry, fingerprint);
        buckets.incomparable |= fingerprint == TableCoverage.UNKNOWN ? 1L << bucket(entry) : 0;
      }
    }
  }

  private long hash(CatalogEntry entry, long fingerprint) {
    ByteWriter out = new ByteWriter(72).u64(salt).log(entry.log()).u64(fingerprint);
    entry.ranges().forEach(range -> out.u64(range.from()).u64(range.to()));
    return ByteBuffer.wrap(Sha256.of(out.toArray()))
        .order(ByteOrder.LITTLE_ENDIAN)
        .getLong();
  }

  /** Those of the largest sections. A short one costs less than its digest. */
  List<SectionDigest> list() {
    return sections.values().stream()
        .filter(one -> one.entries.size() >= SectionDigest.BUCKETS)
        .sorted(Comparator.comparingInt(one -> -one.entries.size()))
        .limit(SectionDigest.SECTIONS_MAX)
        .map(one -> new SectionDigest(
            one.entries.get(0).section(),
            salt,
            TableRevision.traitsOf(one.entries.get(0).revision()),
            Arrays.stream(one.sums).boxed().toList()))
        .toList();
  }

  /** A bit for each bucket in which the other store has the same entries. */
  long equalBuckets(SectionDigest other) {
    Buckets own = sections.getOrDefault(other.section(), new Buckets());
    long equal = 0;
    for (int i = 0; i < SectionDigest.BUCKETS; i++) {
      equal |= own.sums[i] == other.sums().get(i) ? 1L << i : 0;
    }
    return equal & ~own.incomparable;
  }

  List<CatalogEntry> entries(CatalogSection section, long buckets) {
    return sections.getOrDefault(section, new Buckets()).entries.stream()
        .filter(entry -> isIn(entry, buckets))
        .toList();
  }
}
