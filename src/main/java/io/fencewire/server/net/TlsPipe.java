package io.fencewire.server.net;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.identity.TlsIdentity;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * TLS over a way that is no socket of this machine. It belongs to one event loop; the costly steps
 * of the handshake are done on the {@link HandshakeWorkers}. What is written before the handshake
 * is done waits for it.
 */
public final class TlsPipe {
  private final SSLEngine engine;
  private final HandshakeWorkers workers;
  private final Ends ends;
  private final List<Sealing> waiting = new ArrayList<>();
  private ByteBuffer arrived = ByteBuffer.allocate(0);
  private @Nullable PeerId peer;
  private boolean working;
  private boolean over;

  /** The two ends of the pipe here. Neither calls back in the same turn. */
  public interface Ends {
    /** These bytes are to go to the other end; the task follows when they have left. */
    void sealed(Buffer bytes, Runnable left);

    /** The other end has said this. */
    void opened(byte[] bytes);

    /** It comes to nothing. */
    void failed(Throwable problem);
  }

  /** A pipe whose handshake begins with {@link #begin}. */
  public TlsPipe(SSLEngine engine, HandshakeWorkers workers, Ends ends) {
    this.engine = engine;
    this.workers = workers;
    this.ends = ends;
  }

  private record Sealing(List<byte[]> frames, Runnable left) {}

  /** Begins the handshake. */
  public void begin() {
    step(() -> {
      if (!engine.getUseClientMode()) { // the end that dials has begun when it was made
        engine.beginHandshake();
      }
      goOn();
    });
  }

  /** The key that the other end has proven; nothing is opened before it has. */
  public PeerId peer() {
    return Objects.requireNonNull(peer, "nothing comes through TLS before its handshake is done");
  }

  /** The same, or null before the handshake is done. */
  public @Nullable PeerId greeted() {
    return peer;
  }

  /** Bytes of the other end have arrived. */
  public void received(Buffer bytes) {
    step(() -> {
      ByteBuffer all = ByteBuffer.allocate(arrived.remaining() + bytes.length());
      all.put(arrived).put(bytes.getBytes()).flip();
      arrived = all;
      goOn();
    });
  }

  /** Seals these bytes and sends them; the task follows when they have left. */
  public void write(List<byte[]> frames, Runnable left) {
    step(() -> {
      if (peer == null) {
        waiting.add(new Sealing(frames, left));
      } else {
        seal(frames, left);
      }
    });
  }

  private interface Step {
    void run() throws SSLException;
  }

  private void step(Step step) {
    if (!over) {
      try {
        step.run();
      } catch (SSLException | RuntimeException problem) {
        over = true;
        ends.failed(problem);
      }
    }
  }

  private void seal(List<byte[]> frames, Runnable left) throws SSLException {
    Buffer all = Buffer.buffer();
    for (byte[] frame : frames) {
      ByteBuffer plain = ByteBuffer.wrap(frame);
      while (plain.hasRemaining()) {
        wrap(plain, all);
      }
    }
    ends.sealed(all, left);
  }

  private void wrap(ByteBuffer plain, Buffer out) throws SSLException {
    ByteBuffer record = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
    SSLEngineResult result = engine.wrap(plain, record);
    if (result.getStatus() == Status.CLOSED) {
      throw new SSLException("the other end has closed TLS");
    }
    out.appendBytes(record.array(), 0, record.position());
    note(result);
  }

  /** Does all that can be done with what has arrived. */
  private void goOn() throws SSLException {
    boolean more = !working;
    while (more && !over) {
      HandshakeStatus status = engine.getHandshakeStatus();
      if (status == HandshakeStatus.NEED_TASK) {
        work();
        more = false;
      } else if (status == HandshakeStatus.NEED_WRAP) {
        Buffer sealed = Buffer.buffer();
        wrap(ByteBuffer.allocate(0), sealed);
        ends.sealed(sealed, () -> {});
      } else {
        more = arrived.hasRemaining() && unwrap();
      }
    }
    if (peer != null && !waiting.isEmpty()) { // behind the last word of the handshake
      List<Sealing> all = List.copyOf(waiting);
      waiting.clear();
      for (Sealing one : all) {
        seal(one.frames, one.left);
      }
    }
  }

  /** Answers false if a record is not all there. */
  private boolean unwrap() throws SSLException {
    ByteBuffer plain = ByteBuffer.allocate(engine.getSession().getApplicationBufferSize());
    SSLEngineResult result = engine.unwrap(arrived, plain);
    if (result.getStatus() == Status.BUFFER_UNDERFLOW) {
      return false;
    }
    if (result.getStatus() != Status.OK) {
      throw new SSLException("the other end has closed TLS");
    }
    note(result);
    if (plain.position() > 0) {
      byte[] bytes = new byte[plain.position()];
      plain.flip().get(bytes);
      ends.opened(bytes);
    }
    return true;
  }

  private void note(SSLEngineResult result) throws SSLException {
    if (result.getHandshakeStatus() == HandshakeStatus.FINISHED && peer == null) {
      peer = TlsIdentity.peerOf(engine.getSession());
    }
  }

  private void work() {
    working = true;
    workers
        .call(() -> {
          for (Runnable task = engine.getDelegatedTask();
              task != null;
              task = engine.getDelegatedTask()) {
            task.run();
          }
          return engine;
        })
        .onComplete(done -> {
          working = false;
          step(() -> {
            if (done.failed()) {
              throw new SSLException(done.cause());
            }
            goOn();
          });
        });
  }
}
