package io.fencewire.server.net;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.identity.TlsIdentity;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.SSLException;

/**
 * Loads and compiles the handshake code before the first peer connects, off the event loop: the
 * first TLS engine alone would block it for 10 ms. It also checks that the key and this Java platform
 * work.
 */
public final class HandshakeWarmUp {
  /** After so many, one takes a third of a millisecond at the most. */
  private static final int SIGNATURES = 20;

  /** Whether this JVM has warmed up a class of identity. */
  private static final ClassValue<AtomicBoolean> IS_WARM = new ClassValue<>() {
    @Override
    protected AtomicBoolean computeValue(Class<?> type) {
      return new AtomicBoolean();
    }
  };

  /**
   * After so many records the JVM switches to its fast AES-GCM code. Until then a full record takes
   * 25 times as long, and without a warm-up that lasts for 80 MiB.
   */
  private static final int RECORDS = 16_000;

  private static final int RECORD_BYTES = 16 * 1024;

  /** Smaller pieces don't count as bulk traffic: so many of them warm up the code by themselves. */
  private static final int BULK_PIECE_BYTES = 1024;

  /** How much more bulk traffic starts the warm-up of records. */
  private static final AtomicLong BULK_BYTES_LEFT = new AtomicLong(256 * 1024);

  private static final AtomicBoolean IS_BEGUN = new AtomicBoolean();

  /** The JVM's first handshake, with a key that is used for nothing else. */
  private static final FutureTask<PeerId> FIRST = new FutureTask<>(() -> of(TlsIdentity.of(
      Ed25519Identity.fromSeed(new byte[Ed25519Identity.SEED_SIZE]), InstantSource.system())));

  private HandshakeWarmUp() {}

  /** Begins the JVM's first handshake on another thread, while the caller prepares a node. */
  public static void begin() {
    if (!IS_BEGUN.getAndSet(true)) {
      inBackground(FIRST);
    }
  }

  /** Counts a write or a received record. When bulk traffic begins, it warms up record encryption. */
  static void onTraffic(int bytes) {
    if (beginsBulk(BULK_BYTES_LEFT, bytes)) {
      inBackground(HandshakeWarmUp::ofRecords);
    }
  }

  /** True for the one piece that uses up what is left. */
  static boolean beginsBulk(AtomicLong left, int bytes) {
    if (bytes < BULK_PIECE_BYTES || left.get() <= 0) {
      return false;
    }
    long before = left.getAndAdd(-bytes);
    return before > 0 && before <= bytes;
  }

  private static void inBackground(Runnable task) {
    Thread thread = new Thread(task, "fencewire-warm-up");
    thread.setDaemon(true);
    thread.start();
  }

  /** Returns when this JVM has done a handshake. If the first failed, this identity tries again. */
  static void finish(TlsIdentity identity) throws SSLException, InterruptedException {
    FIRST.run(); // does nothing if it has begun
    try {
      FIRST.get();
    } catch (ExecutionException failed) {
      of(identity);
    }
  }

  /** Signs and verifies, as the challenge handshake does. In a warm JVM it only checks the key. */
  public static void of(SigningIdentity identity) {
    int signatures = IS_WARM.get(identity.getClass()).getAndSet(true) ? 1 : SIGNATURES;
    for (int i = 0; i < signatures; i++) {
      byte[] message = ByteBuffer.allocate(2 * Long.BYTES).putInt(i).array();
      if (!identity.verify(identity.peerId(), message, identity.sign(message))) {
        throw new IllegalStateException(identity + " can't verify what it has signed");
      }
    }
  }

  /** Warms up record encryption. Runs once per JVM, for a tenth of a second. */
  private static void ofRecords() {
    // Only the C2 compiler has the fast code, and an "emulated client" runs without it.
    if (System.getProperty("java.vm.info", "").contains("emulated-client")) {
      return;
    }
    try {
      Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
      Key key = new SecretKeySpec(new byte[16], "AES");
      int capacity = RECORD_BYTES + 64;
      List<ByteBuffer> buffers =
          List.of(ByteBuffer.allocate(capacity), ByteBuffer.allocateDirect(capacity));
      for (int i = 0; i < RECORDS; i++) {
        // The compiler drops its code at a kind of record that it has not seen.
        ByteBuffer record =
            buffers.get(i % 2).clear().limit(i % 128 < 2 ? RECORD_BYTES - i % 3 : 32 + i % 101);
        GCMParameterSpec nonce =
            new GCMParameterSpec(128, ByteBuffer.allocate(12).putInt(i).array());
        ByteBuffer sealed = record.duplicate().clear();
        cipher.init(Cipher.ENCRYPT_MODE, key, nonce);
        cipher.updateAAD(new byte[5]);
        cipher.doFinal(record, sealed);
        cipher.init(Cipher.DECRYPT_MODE, key, nonce);
        cipher.updateAAD(new byte[5]);
        cipher.doFinal(sealed.flip(), record.clear());
      }
    } catch (GeneralSecurityException problem) {
      throw new IllegalStateException("this Java platform has no AES-GCM", problem);
    }
  }

  /** Runs a TLS handshake with itself, in memory. Returns the authenticated identity. */
  public static PeerId of(TlsIdentity identity) throws SSLException {
    SslHandler dialer = new SslHandler(identity.initiator());
    SslHandler listener = new SslHandler(identity.responder());
    EmbeddedChannel near = new EmbeddedChannel(dialer);
    EmbeddedChannel far = new EmbeddedChannel(listener);
    try {
      near.writeOutbound(Unpooled.wrappedBuffer(new byte[1])); // starts the handshake
      while (pass(near, far) + pass(far, near) > 0) {
        // until neither has output
      }
      return TlsIdentity.peerOf(listener.engine().getSession());
    } finally {
      near.finishAndReleaseAll();
      far.finishAndReleaseAll();
    }
  }

  private static int pass(EmbeddedChannel from, EmbeddedChannel to) {
    int passed = 0;
    for (ByteBuf bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
      to.writeInbound(bytes);
      passed++;
    }
    return passed;
  }
}
