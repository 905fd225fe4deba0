package io.fencewire.peer;

import java.util.HexFormat;

/**
 * The id of a message, the same at every node. A body that is published twice gets two ids.
 *
 * @param log the author's log
 * @param number the sequence number in that log, from 1
 */
public record MessageId(LogId log, long number) {
  /**
   * Parses the format of {@link #toString()}.
   *
   * @throws IllegalArgumentException for any other text
   */
  public static MessageId parse(String text) {
    String[] parts = String.valueOf(text).strip().split("\\.", -1);
    try {
      if (parts.length == 3 && parts[1].length() == 2 * Long.BYTES) {
        LogId log = new LogId(PeerId.parse(parts[0]), HexFormat.fromHexDigitsToLong(parts[1]));
        return new MessageId(log, Long.parseLong(parts[2]));
      }
    } catch (IllegalArgumentException wrong) {
      // reported below
    }
    throw new IllegalArgumentException(
        "'" + text + "' is not a message id; expected author.run.number");
  }

  /** The author, the run and the number, as in {@code 5a…5a.00000000000000ff.12}. */
  @Override
  public String toString() {
    return log.author() + "." + HexFormat.of().toHexDigits(log.run()) + "." + number;
  }
}
