package io.fencewire.storage.file;

import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/**
 * An existing file that one thread at a time writes in place. That may be a thread of the application, whose interrupt closes a
 * channel. The file is then opened again, so it must keep its name until it is closed.
 */
final class InPlaceOutput implements StorageDirectory.Output {
  private final Path path;
  private FileChannel channel;

  /** An operation that can be repeated. */
  private interface ChannelCall {
    void run() throws IOException;
  }

  InPlaceOutput(Path path) throws IOException {
    this.path = path;
    this.channel = FileChannel.open(path, WRITE);
  }

  @Override
  public int block() {
    return 1;
  }

  @Override
  public void write(ByteBuffer bytes, long position) throws IOException {
    long origin = position - bytes.position();
    while (bytes.hasRemaining()) {
      uninterruptibly(() -> channel.write(bytes, origin + bytes.position()));
    }
  }

  @Override
  public void truncate(long size) throws IOException {
    uninterruptibly(() -> channel.truncate(size));
  }

  @Override
  public void fsync() throws IOException {
    uninterruptibly(() -> channel.force(true));
  }

  private void uninterruptibly(ChannelCall call) throws IOException {
    boolean wasInterrupted = false;
    try {
      while (true) {
        wasInterrupted |= Thread.interrupted();
        try {
          call.run();
          return;
        } catch (ClosedByInterruptException closed) {
          channel = FileChannel.open(path, WRITE);
        }
      }
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
