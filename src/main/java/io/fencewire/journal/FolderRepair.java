package io.fencewire.journal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/** Repairs the file names that a crash or an earlier version has left, before the journal opens. */
final class FolderRepair {
  private static final Pattern TEMPORARY =
      Pattern.compile("[0-9a-f-]{32,}\\.(reader|table)\\.(draft|tmp)");

  private FolderRepair() {}

  private record Found(String name, Volume segment) {}

  static void run(Disk disk) throws IOException {
    List<Found> all = new ArrayList<>();
    for (String name : disk.names()) {
      boolean isDraft = name.endsWith(Volume.DRAFT);
      String target = isDraft ? name.substring(0, name.length() - Volume.DRAFT.length()) : name;
      Volume segment = Volume.of(target);
      if (TEMPORARY.matcher(name).matches() || (segment != null && isDraft && disk.has(target))) {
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
  }

  /** Segments named with a locale's digits began at 1 with each start, so time gives their order. */
  private static void renumber(Disk disk, List<Found> all) throws IOException {
    long highest = 0;
    for (Found one : all) {
      highest = Math.max(highest, one.segment.number);
      try (SegmentReader reader = new SegmentReader(disk.open(one.name))) {
        if (one.segment.row != Row.FETCHED && reader.next()) {
          one.segment.came(reader.time());
        }
      }
    }
    all.sort(Comparator.<Found>comparingLong(one -> one.segment.to)
        .thenComparingLong(one -> one.segment.number));
    for (int i = all.size() - 1; i >= 0; i--) { // newest first: a crash keeps the order
      Found one = all.get(i);
      disk.delete(one.name.replace(".log", ".sum"));
      disk.rename(one.name, new Volume(highest + 1 + i, one.segment.row).name());
    }
    disk.forceNames();
  }
}
