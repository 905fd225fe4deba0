package io.fencewire;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Reserves loopback ports that must be known before they are bound. They are below the ephemeral
 * range, so the OS gives them to no other socket.
 */
public final class PortAllocator {
  private static final int FIRST = 16_384;
  private static final int EPHEMERAL = 32_768;
  private static final int BLOCK = 16;
  private static final int TRIES_MAX = 100;

  /** The first port of each block stays bound, which keeps other test JVMs out of the block. */
  private static final List<ServerSocket> LOCKS = new ArrayList<>();

  private PortAllocator() {}

  /** A free port. It and the next 14 are reserved until this JVM ends. */
  public static synchronized int reserve() {
    for (int tries = 1; ; tries++) {
      int block = BLOCK * ThreadLocalRandom.current().nextInt(FIRST / BLOCK, EPHEMERAL / BLOCK);
      try {
        LOCKS.add(bind(block));
        for (int port = block + 1; port < block + BLOCK; port++) {
          bind(port).close();
        }
        return block + 1;
      } catch (IOException problem) {
        if (!(problem instanceof BindException) || tries == TRIES_MAX) {
          throw new UncheckedIOException("can't reserve a port", problem);
        }
      }
    }
  }

  private static ServerSocket bind(int port) throws IOException {
    return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
  }
}
