package io.fencewire.attack;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A peer that behaves, and notes how long each of its pings takes while others attack. */
final class Healthy implements AutoCloseable {
  /** An address that no attacker has. */
  static final String HOME = "127.77.0.1";

  private static final long PAUSE_NANOS = 10_000_000;

  private final Stranger peer;
  private final Thread thread;
  private List<Long> nanos = new ArrayList<>();
  private String complaint = "";
  private volatile boolean over;

  /** Connects to a node, and pings from now on. */
  Healthy(Node node) throws IOException {
    this(node, HOME);
  }

  /** The same from another address. */
  Healthy(Node node, String from) throws IOException {
    this(node, Key.draw(), from);
  }

  /** The same with this key. */
  Healthy(Node node, Key key, String from) throws IOException {
    peer = Stranger.join(node, key, from);
    thread = new Thread(this::live, "healthy peer");
    thread.setDaemon(true);
    thread.start();
  }

  /** The 99th of 100 round trips since this was last asked, in milliseconds. */
  synchronized double p99() {
    List<Long> sorted = nanos;
    nanos = new ArrayList<>();
    if (sorted.isEmpty()) {
      return Double.NaN;
    }
    Collections.sort(sorted);
    return sorted.get(sorted.size() * 99 / 100) / 1e6;
  }

  /** What went wrong, or nothing. */
  synchronized String complaint() {
    return complaint;
  }

  /** Ends once the last ping is answered. */
  @Override
  public void close() throws IOException {
    over = true;
    try {
      thread.join(TimeUnit.SECONDS.toMillis(30));
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
    peer.close();
  }

  private void live() {
    try {
      for (long nonce = 1; !over; nonce++) {
        long start = System.nanoTime();
        peer.send(Frame.noncePing(nonce));
        awaitPong(nonce);
        note(System.nanoTime() - start);
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    } catch (IOException | AssertionError e) {
      complain("the healthy peer " + e.getMessage());
    }
  }

  private void awaitPong(long nonce) throws IOException {
    while (true) {
      Frame frame = peer.next();
      if (frame == null) {
        throw new IOException("was cut off");
      }
      switch (frame.id()) {
        case Frame.NONCE_PONG -> {
          if (frame.read().getLong() != nonce) {
            throw new IOException("got a wrong pong");
          }
          return;
        }
        case Frame.NONCE_PING -> peer.send(new Frame(Frame.NONCE_PONG, frame.body()));
        case Frame.PEER_REQUEST -> peer.send(Frame.peerResponse());
        case Frame.DISCONNECT -> throw new IOException("was sent away with " + frame.first());
        default -> {} // what others say to everybody
      }
    }
  }

  private synchronized void note(long taken) {
    nanos.add(taken);
  }

  private synchronized void complain(String what) {
    complaint = what;
  }
}
