package io.fencewire.journal;

import io.fencewire.basics.Word;
import java.util.Locale;

/** Which batches share a segment. One segment of each kind is written at a time. */
enum SegmentKind {
  /** Live batches of topics in use, and notes. */
  WANTED(Row.WANTED, false),
  /** Live batches of other topics. */
  OTHERS(Row.OTHERS, false),
  /** Fetched batches of topics in use. */
  FETCHED_WANTED(Row.WANTED, true),
  /** Fetched batches of other topics. A record tells such a segment from the previous kind. */
  FETCHED_OTHERS(Row.OTHERS, true);

  final Row row;
  final boolean isFetched;

  SegmentKind(Row row, boolean isFetched) {
    this.row = row;
    this.isFetched = isFetched;
  }

  static SegmentKind of(Row row, boolean isFetched) {
    if (row == Row.OTHERS) {
      return isFetched ? FETCHED_OTHERS : OTHERS;
    }
    return isFetched ? FETCHED_WANTED : WANTED;
  }

  /** The kind that this part of a file name stands for. */
  static SegmentKind of(String word) {
    return word.equals("fetched") ? FETCHED_WANTED : valueOf(word.toUpperCase(Locale.ROOT));
  }

  String word() {
    return isFetched ? "fetched" : Word.of(this);
  }
}
