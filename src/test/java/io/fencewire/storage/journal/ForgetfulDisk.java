package io.fencewire.storage.journal;

import io.fencewire.storage.file.StorageDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/**
 * A disk whose power can be cut. What was not forced may then be there, in part, or not at all, and
 * in its place there may be old bytes. It can also be full, or fail.
 */
public final class ForgetfulDisk implements StorageDirectory {
  private static final int PAGE = 512;
  private static final int BLOCK = 512;

  private final Map<String, Content> files = new TreeMap<>();
  private Map<String, Content> forcedNames = new HashMap<>();
  private long room = Long.MAX_VALUE;
  private long capacity = Long.MAX_VALUE;
  private final AtomicLong bytesRead = new AtomicLong();
  private volatile boolean failsReads;

  private static final class Content {
    private byte[] written = {};
    private byte[] forced = {};

    private void put(ByteBuffer bytes, long position) {
      int end = (int) position + bytes.remaining();
      written = Arrays.copyOf(written, Math.max(written.length, end));
      bytes.get(written, (int) position, bytes.remaining());
    }
  }

  /** From now on it takes no more than so many bytes. */
  public synchronized void leave(long bytes) {
    room = bytes;
  }

  /** From now on its files have so many bytes at most. */
  public synchronized void resize(long bytes) {
    capacity = bytes;
  }

  @Override
  public synchronized long freeBytes() {
    return capacity
        - files.values().stream().mapToLong(one -> one.written.length).sum();
  }

  /** Changes one byte of a file. */
  synchronized void damage(String name, int at) throws IOException {
    Content content = content(name);
    content.written[at]++;
    if (at < content.forced.length) {
      content.forced[at] = content.written[at];
    }
  }

  void failReads(boolean fails) {
    failsReads = fails;
  }

  long bytesRead() {
    return bytesRead.get();
  }

  /** Somebody deletes everything. */
  synchronized void clear() {
    files.clear();
  }

  /** What is there when the power is back. */
  synchronized ForgetfulDisk afterPowerCut(RandomGenerator random) {
    ForgetfulDisk after = new ForgetfulDisk();
    Map<String, Content> names = new HashMap<>(forcedNames);
    files.forEach((name, content) -> {
      if (random.nextBoolean()) { // the system may have written more than it had to
        names.put(name, content);
      }
    });
    names.forEach((name, content) -> {
      Content left = new Content();
      left.written = remains(content, random);
      left.forced = left.written.clone();
      after.files.put(name, left);
    });
    after.forcedNames = new HashMap<>(after.files);
    return after;
  }

  private static byte[] remains(Content content, RandomGenerator random) {
    byte[] all = content.written;
    int forced = Math.min(content.forced.length, all.length);
    int length = forced + random.nextInt(all.length - forced + 1);
    byte[] left = Arrays.copyOf(all, length);
    for (int at = 0; at < forced; at += PAGE) {
      int end = Math.min(forced, at + PAGE);
      if (random.nextInt(4) == 0) { // a page that was written again is there as it was before
        System.arraycopy(content.forced, at, left, at, end - at);
      }
    }
    for (int at = forced; at < length; at += PAGE) {
      int end = Math.min(length, at + PAGE);
      switch (random.nextInt(4)) {
        case 0 -> Arrays.fill(left, at, end, (byte) 0);
        case 1 -> System.arraycopy(all, 0, left, at, Math.min(end - at, all.length));
        default -> {}
      }
    }
    return left;
  }

  private Content content(String name) throws IOException {
    Content content = files.get(name);
    if (content == null) {
      throw new NoSuchFileException(name);
    }
    return content;
  }

  @Override
  public synchronized List<String> names() {
    return List.copyOf(files.keySet());
  }

  @Override
  public synchronized Output create(String name) {
    Content content = new Content();
    files.put(name, content);
    return output(content, BLOCK);
  }

  @Override
  public synchronized Output update(String name) throws IOException {
    return output(content(name), 1);
  }

  @Override
  public synchronized void replace(String name, byte[] content) throws IOException {
    Content whole = new Content();
    try (Output out = output(whole, 1)) {
      out.write(ByteBuffer.wrap(content), 0);
      out.fsync();
    }
    files.put(name, whole);
    fsyncDirectory();
  }

  private Output output(Content content, int block) {
    return new Output() {
      @Override
      public int block() {
        return block;
      }

      @Override
      public void write(ByteBuffer bytes, long position) throws IOException {
        synchronized (ForgetfulDisk.this) {
          if (bytes.remaining() > Math.min(room, freeBytes())) {
            throw new IOException("No space left on device");
          }
          if (position % block != 0 || bytes.remaining() % block != 0) {
            throw new IOException("Invalid argument");
          }
          room -= room == Long.MAX_VALUE ? 0 : bytes.remaining();
          content.put(bytes, position);
        }
      }

      @Override
      public void truncate(long size) {
        synchronized (ForgetfulDisk.this) {
          content.written = Arrays.copyOf(content.written, (int) size);
        }
      }

      @Override
      public void fsync() {
        synchronized (ForgetfulDisk.this) {
          content.forced = content.written.clone();
        }
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public synchronized void write(String name, byte[] content) {
    Content whole = new Content();
    whole.written = content.clone();
    files.put(name, whole);
  }

  @Override
  public synchronized Input open(String name) throws IOException {
    byte[] bytes = content(name).written;
    return new Input() {
      @Override
      public int read(ByteBuffer into, long position) throws IOException {
        if (failsReads) {
          throw new IOException("Input/output error");
        }
        int count = Math.min(into.remaining(), bytes.length - (int) position);
        if (count > 0) {
          bytesRead.addAndGet(count);
          into.put(bytes, (int) position, count);
        }
        return count > 0 ? count : -1;
      }

      @Override
      public long size() {
        return bytes.length;
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public synchronized void rename(String name, String other) throws IOException {
    files.put(other, content(name));
    files.remove(name);
  }

  @Override
  public synchronized void delete(String name) {
    files.remove(name);
  }

  @Override
  public synchronized boolean has(String name) {
    return files.containsKey(name);
  }

  @Override
  public synchronized void fsyncDirectory() {
    forcedNames = new HashMap<>(files);
  }

  @Override
  public void close() {}
}
