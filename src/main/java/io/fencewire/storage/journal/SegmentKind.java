package io.fencewire.storage.journal;

/** Which batches share a segment. One segment of each kind is written at a time. */
record SegmentKind(RetentionClass retentionClass, boolean isFetched) {
  /** Live batches of topics in use, and metadata records. */
  static final SegmentKind WANTED = new SegmentKind(RetentionClass.WANTED, false);

  /** The kind that this part of a file name stands for. The file's content may refine it. */
  static SegmentKind of(String word) {
    return new SegmentKind(
        word.equals("others") ? RetentionClass.OTHERS : RetentionClass.WANTED,
        word.equals("fetched"));
  }

  /** A rule's segments are stored as those of other topics, which they are without the rule. */
  String word() {
    return isFetched ? "fetched" : retentionClass == RetentionClass.WANTED ? "wanted" : "others";
  }

  /**
   * Whether the segment needs a record that distinguishes it from a fetched one of topics in use.
   */
  boolean isFetchedOthers() {
    return isFetched && retentionClass != RetentionClass.WANTED;
  }
}
