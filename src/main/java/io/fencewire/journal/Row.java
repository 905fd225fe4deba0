package io.fencewire.journal;

/** Which messages share a part of the room. */
public enum Row {
  /** Those of topics that applications of this node use. */
  WANTED,
  /** All others. */
  OTHERS;

  /**
   * From which row the oldest has to go when there is no room: topics in use have three quarters of
   * it, and the others share the rest.
   *
   * @param others how much of it the others have
   * @param max how much there is
   */
  public static Row tooLarge(long others, long max) {
    return others > max / 4 ? OTHERS : WANTED;
  }
}
