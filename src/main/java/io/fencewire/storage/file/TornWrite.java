package io.fencewire.storage.file;

/** Tells an interrupted write from damage. A disk writes whole sectors, and what it has not written is missing or zero. */
public final class TornWrite {
  private static final int SECTOR = 512;

  /** File systems extend a file after its data is written, so a crash leaves no long run of zeros. */
  private static final int ZEROS_MAX = 64 * 1024;

  private TornWrite() {}

  /**
   * Whether a crash explains a last record that fails its checksum. Truncation looks the same.
   *
   * @param recordEnd where it claims to end; the end of its header if that is unreadable
   * @param dataEnd the offset after the file's last byte that is not zero
   */
  public static boolean explains(long recordStart, long recordEnd, long dataEnd, long fileSize) {
    long writtenEnd = Math.min(fileSize, (dataEnd + SECTOR - 1) / SECTOR * SECTOR);
    return fileSize - Math.max(recordStart, dataEnd) < ZEROS_MAX
        && (dataEnd <= recordStart || recordEnd > writtenEnd);
  }
}
