package io.fencewire.api.reader;

/**
 * What one call of a reader's handler may get.
 *
 * @param bytes a message counts with its body, {@link ReaderItem#OVERHEAD} and three bytes for each character of a
 *     pattern's topic. The first one may exceed it
 * @param waitMillis how long a message waits for others to fill the call
 */
public record BatchLimit(int size, int bytes, long waitMillis) {
  /** One message. */
  public static final BatchLimit SINGLE = new BatchLimit(1, 0, 0);
}
