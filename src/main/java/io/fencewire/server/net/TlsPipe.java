package io.fencewire.server.net;

import io.fencewire.peer.PeerId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link TlsLayer} over a byte stream that is not a socket, on an {@link EmbeddedChannel}.
 * It belongs to one event loop. Writes wait until the handshake is done.
 *
 * <p>That channel is not thread-safe, and a costly handshake step uses it from a worker thread. So
 * a step starts only after the channel's call has returned, and all I/O is queued until it ends.
 */
public final class TlsPipe {
  /** Plain heap buffers, so that an abandoned pipe leaks nothing and needs no close. */
  private static final ByteBufAllocator HEAP = new UnpooledByteBufAllocator(false);

  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final TlsLayer tls;
  private final HandshakeWorkers workers;
  private final Listener listener;

  // Waiting to enter the channel.
  private final List<Buffer> input = new ArrayList<>();
  private final List<Write> writes = new ArrayList<>();

  // Collected from the channel, and handled after its call has returned.
  private final List<byte[]> plaintext = new ArrayList<>();
  private final List<Runnable> encryptedWrites = new ArrayList<>();
  private @Nullable Runnable nextStep;
  private @Nullable Throwable failure;

  private boolean isStepRunning;
  private boolean hasFailed;

  /** Takes the pipe's output. It may call {@link #write}, but not {@link #received}. */
  public interface Listener {
    /** Sends ciphertext to the peer, and then runs {@code onWritten}. */
    void encrypted(Buffer bytes, Runnable onWritten);

    /** Takes plaintext from the peer. */
    void decrypted(byte[] bytes);

    /** TLS has failed, or the peer has closed it. Called at most once. */
    void failed(Throwable problem);
  }

  private record Write(List<byte[]> frames, Runnable onWritten) {}

  /** A pipe whose handshake starts with {@link #begin}. */
  public TlsPipe(SSLEngine engine, HandshakeWorkers workers, Listener listener) {
    this.workers = workers;
    this.listener = listener;
    channel.config().setAllocator(HEAP);
    channel.pipeline().addLast(new PlaintextCollector());
    this.tls = TlsLayer.install(channel.pipeline(), engine, step -> nextStep = step, this::fail);
  }

  /** Starts the handshake. Call it before {@link #received}. */
  public void begin() {
    channel.flush(); // a client's engine has its ClientHello ready
    process();
  }

  /** The peer's authenticated identity. No plaintext is delivered before it is known. */
  public PeerId peer() {
    return tls.peer();
  }

  /** The same, or null before the handshake is done. */
  public @Nullable PeerId greeted() {
    return tls.greeted();
  }

  /** Takes ciphertext from the peer. */
  public void received(Buffer bytes) {
    if (!hasFailed && bytes.length() > 0) {
      input.add(bytes);
      process();
    }
  }

  /** Encrypts and sends frames, and then runs {@code onWritten}. */
  public void write(List<byte[]> frames, Runnable onWritten) {
    if (!hasFailed) {
      writes.add(new Write(frames, onWritten));
      process();
    }
  }

  private void process() {
    if (isStepRunning || hasFailed) {
      return;
    }
    feedChannel();
    // Take all output first: the listener may write, and a worker may get the channel.
    Buffer ciphertext = takeCiphertext();
    List<Runnable> written = takeAll(encryptedWrites);
    List<byte[]> decrypted = takeAll(plaintext);
    Throwable problem = failure == null ? startStep() : failure;
    hasFailed = problem != null;

    if (ciphertext.length() > 0 || !written.isEmpty()) {
      listener.encrypted(ciphertext, () -> written.forEach(Runnable::run));
    }
    try {
      decrypted.forEach(listener::decrypted);
    } catch (RuntimeException thrown) { // bytes were lost, so the stream can't go on
      problem = problem == null && !hasFailed ? thrown : problem;
      hasFailed = true;
    }
    if (problem != null) {
      listener.failed(problem);
    }
  }

  private void feedChannel() {
    channel.runPendingTasks();
    for (Buffer bytes : takeAll(input)) {
      if (failure == null) {
        channel.writeInbound(Unpooled.wrappedBuffer(bytes.getBytes()));
      }
    }
    if (failure == null && tls.greeted() != null) {
      takeAll(writes).forEach(this::encrypt);
    }
  }

  private void encrypt(Write write) {
    byte[][] frames = write.frames.toArray(byte[][]::new);
    channel.writeAndFlush(Unpooled.wrappedBuffer(frames.length, frames)).addListener(done -> {
      if (done.isSuccess()) {
        encryptedWrites.add(write.onWritten);
      } else {
        fail(done.cause());
      }
    });
  }

  private Buffer takeCiphertext() {
    Buffer all = Buffer.buffer();
    for (ByteBuf bytes = channel.readOutbound(); bytes != null; bytes = channel.readOutbound()) {
      all.appendBytes(ByteBufUtil.getBytes(bytes));
      bytes.release();
    }
    return all;
  }

  /** Hands the next handshake step, if any, to a worker. Returns the refusal if there is one. */
  private @Nullable Throwable startStep() {
    Runnable step = nextStep;
    nextStep = null;
    if (step != null) {
      isStepRunning = true;
      try {
        workers.execute(step, () -> {
          isStepRunning = false;
          process();
        });
      } catch (RejectedExecutionException full) {
        return full;
      }
    }
    return null;
  }

  private void fail(Throwable problem) {
    if (failure == null) {
      failure = TlsLayer.unwrap(problem);
    }
  }

  private static <T> List<T> takeAll(List<T> list) {
    List<T> all = List.copyOf(list);
    list.clear();
    return all;
  }

  /** The last handler of the pipeline. */
  private final class PlaintextCollector extends SimpleChannelInboundHandler<ByteBuf> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
      if (failure == null) {
        plaintext.add(ByteBufUtil.getBytes(bytes));
      }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof SslCloseCompletionEvent closed && closed.isSuccess()) {
        fail(new SSLException("the peer has closed TLS"));
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable problem) {
      fail(problem);
    }
  }
}
