package io.fencewire.storage.journal;

import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.storage.file.DirectoryGuard;
import io.fencewire.storage.file.DirectoryVersion;
import io.fencewire.storage.file.FileKind;
import io.fencewire.storage.file.Quarantine;
import io.fencewire.storage.file.StorageDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Completes what a crash or an earlier release has left, before the journal opens. */
final class DirectoryRepair {
  private static final String RESUME = "resume.state";
  private static final Pattern TEMPORARY = Pattern.compile("(.+)\\.(draft|tmp)");

  /** Summaries are what released versions have in place of an index. They rebuild them. */
  private static final Pattern DERIVED =
      Pattern.compile("(\\p{Nd}{19}-(?:wanted|others|fetched))\\.(sum|idx)");

  private DirectoryRepair() {}

  private record Found(String name, SegmentInfo segment) {}

  static void run(StorageDirectory disk, DirectoryGuard guard) throws IOException {
    if (!disk.has(DirectoryVersion.NAME)
        && !disk.has(RESUME)) { // from now on, a missing one is lost
      guard
          .snapshot(RESUME)
          .save(StateFileCodec.finish(StateFileCodec.begin(FileKind.RESUME.magic())));
    }
    DirectoryVersion.addTo(guard);
    SegmentListFile list = new SegmentListFile(disk, guard);
    list.reportLost();
    list.delete();
    List<Found> all = new ArrayList<>();
    for (String name : disk.names()) {
      boolean isDraft = name.endsWith(SegmentInfo.DRAFT);
      String target =
          isDraft ? name.substring(0, name.length() - SegmentInfo.DRAFT.length()) : name;
      SegmentInfo segment = SegmentInfo.of(target);
      if (segment == null ? isTemporary(name) : isDraft && disk.has(target)) {
        disk.delete(name);
      } else if (segment != null) {
        if (isDraft) { // the crash came between unlink and rename
          disk.rename(name, target);
        }
        all.add(new Found(target, segment));
      }
    }
    if (all.stream().anyMatch(one -> !one.name.equals(one.segment.name()))
        || all.stream().map(one -> one.segment.number).distinct().count() < all.size()) {
      renumber(disk, all);
    }
    for (String name : disk.names()) {
      // An index without its segment stays: it says what is lost.
      if (DERIVED.matcher(name).matches() && SegmentInfo.ofIndex(name) == null) {
        disk.delete(name);
      }
    }
  }

  private static boolean isTemporary(String name) {
    Matcher parts = TEMPORARY.matcher(name);
    return parts.matches()
        && (FileKind.of(parts.group(1)) != null || Quarantine.originalOf(parts.group(1)) != null);
  }

  /**
   * Segments named with a locale's digits began at 1 with each start, so time gives their order.
   */
  private static void renumber(StorageDirectory disk, List<Found> all) throws IOException {
    long highest = 0;
    for (Found one : all) {
      highest = Math.max(highest, one.segment.number);
      try (SegmentReader reader = new SegmentReader(disk.open(one.name))) {
        if (!one.segment.kind.isFetched() && reader.next()) {
          one.segment.to = reader.time();
        }
      }
    }
    all.sort(Comparator.<Found>comparingLong(one -> one.segment.to)
        .thenComparingLong(one -> one.segment.number));
    for (int i = all.size() - 1; i >= 0; i--) { // newest first: a crash keeps the order
      Found one = all.get(i);
      disk.rename(one.name, new SegmentInfo(highest + 1 + i, one.segment.kind).name());
    }
    disk.fsyncDirectory();
  }
}
