package io.fencewire.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.TlsIdentity;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two pipes, connected in memory. */
class TlsPipeTest {
  private static final List<byte[]> ONE_BYTE = List.of(new byte[] {7});

  private final Vertx vertx = Vertx.vertx();
  private final Context loop = vertx.getOrCreateContext();
  private final HandshakeWorkers workers = new HandshakeWorkers(loop);
  private final End client = new End(true);
  private final End server = new End(false);
  private int chunkSize = Integer.MAX_VALUE;

  TlsPipeTest() throws Exception {}

  @AfterEach
  void close() throws Exception {
    await(vertx.close());
  }

  @ParameterizedTest
  @ValueSource(ints = {7, 1_000, Integer.MAX_VALUE})
  void earlyWritesArriveInOrderHoweverTheStreamIsSplit(int size) throws Exception {
    chunkSize = size;
    byte[] data = new byte[100_000];
    new Random(1).nextBytes(data);
    Promise<Void> written = Promise.promise();
    onLoop(() -> {
      server.pipe.write(ONE_BYTE, () -> {});
      client.pipe.write(List.of(Arrays.copyOf(data, 10)), () -> {});
      client.pipe.write(
          List.of(Arrays.copyOfRange(data, 10, 50_000), Arrays.copyOfRange(data, 50_000, 100_000)),
          written::complete);
      return begin();
    });

    assertThat(await(server.read(data.length))).isEqualTo(data);
    assertThat(await(client.read(1))).containsExactly(7);
    await(written.future());
    assertThat(server.pipe.peer()).isEqualTo(client.identity.peerId());
    assertThat(client.pipe.peer()).isEqualTo(server.identity.peerId());
  }

  @Test
  void theSeventeenthEmptyRecordFailsThePipe() throws Exception {
    connect();
    onLoop(() -> server.change = bytes -> Buffer.buffer()); // or the client hits its limit first
    for (int update = 1; update <= 16; update++) {
      updateKeys();
      await(server.read(1 + update));
    }
    updateKeys();

    assertThat(await(server.failure.future())).hasMessageContaining("key updates");
  }

  @Test
  void aChangedRecordFailsThePipe() throws Exception {
    connect();
    onLoop(() -> {
      client.change = bytes -> bytes.setByte(6, (byte) ~bytes.getByte(6));
      client.pipe.write(ONE_BYTE, () -> {});
      return null;
    });

    assertThat(await(server.failure.future())).isInstanceOf(SSLException.class);
    assertThat(server.plaintext.length()).isEqualTo(1);
  }

  @Test
  void closeNotifyFailsThePipe() throws Exception {
    connect();
    onLoop(() -> {
      client.engine.closeOutbound();
      ByteBuffer alert = ByteBuffer.allocate(client.engine.getSession().getPacketBufferSize());
      client.engine.wrap(ByteBuffer.allocate(0), alert);
      server.pipe.received(Buffer.buffer(Arrays.copyOf(alert.array(), alert.position())));
      return null;
    });

    assertThat(await(server.failure.future())).hasMessageContaining("closed TLS");
  }

  @Test
  void theHandshakeWaitsForAWorkerThread() throws Exception {
    CountDownLatch release = occupyWorkers(HandshakeWorkers.THREADS);
    onLoop(this::begin);

    assertThat(onLoop(server.engine::getHandshakeStatus)).isEqualTo(HandshakeStatus.NEED_TASK);
    onLoop(() -> {
      client.pipe.write(ONE_BYTE, () -> {});
      return null;
    });
    release.countDown();
    assertThat(await(server.read(1))).containsExactly(7);
  }

  @Test
  void aFullWorkerQueueFailsTheHandshake() throws Exception {
    CountDownLatch release = occupyWorkers(HandshakeWorkers.STEPS_MAX);
    onLoop(this::begin);

    assertThat(await(server.failure.future())).isInstanceOf(RejectedExecutionException.class);
    release.countDown();
  }

  private CountDownLatch occupyWorkers(int steps) throws Exception {
    CountDownLatch release = new CountDownLatch(1);
    for (int i = 0; i < steps; i++) {
      onLoop(() -> workers.call(() -> release.await(30, TimeUnit.SECONDS)));
    }
    return release;
  }

  private boolean begin() {
    server.pipe.begin();
    client.pipe.begin();
    return true;
  }

  private void connect() throws Exception {
    onLoop(() -> {
      client.pipe.write(ONE_BYTE, () -> {});
      return begin();
    });
    await(server.read(1));
  }

  private void updateKeys() throws Exception {
    onLoop(() -> {
      client.engine.beginHandshake(); // in TLS 1.3, a KeyUpdate
      client.pipe.write(ONE_BYTE, () -> {});
      return null;
    });
  }

  private <T> T onLoop(Callable<T> step) throws Exception {
    Promise<T> done = Promise.promise();
    loop.runOnContext(turn -> {
      try {
        done.complete(step.call());
      } catch (Exception problem) {
        done.fail(problem);
      }
    });
    return await(done.future());
  }

  private static <T> T await(Future<T> future) throws Exception {
    return future.await(10, TimeUnit.SECONDS);
  }

  private final class End implements TlsPipe.Listener {
    private final Ed25519Identity identity;
    private final SSLEngine engine;
    private final TlsPipe pipe;
    private final Buffer plaintext = Buffer.buffer();
    private final Promise<Throwable> failure = Promise.promise();
    private final List<Runnable> readers = new ArrayList<>();
    private UnaryOperator<Buffer> change = bytes -> bytes;

    End(boolean isClient) throws Exception {
      byte[] seed = new byte[32];
      seed[0] = (byte) (isClient ? 1 : 2);
      identity = Ed25519Identity.fromSeed(seed);
      TlsIdentity tls = TlsIdentity.of(identity, InstantSource.system());
      engine = isClient ? tls.initiator() : tls.responder();
      pipe = new TlsPipe(engine, workers, this);
    }

    /** All plaintext, once there are so many bytes. */
    Future<byte[]> read(int length) throws Exception {
      Promise<byte[]> all = Promise.promise();
      Runnable reader = () -> {
        if (plaintext.length() >= length) {
          all.tryComplete(plaintext.getBytes());
        }
      };
      return onLoop(() -> {
        readers.add(reader);
        reader.run();
        return all.future();
      });
    }

    @Override
    public void encrypted(Buffer bytes, Runnable written) {
      Buffer sent = change.apply(bytes);
      End other = engine.getUseClientMode() ? server : client;
      loop.runOnContext(turn -> {
        for (long at = 0; at < sent.length(); at += chunkSize) {
          other.pipe.received(sent.slice((int) at, (int) Math.min(sent.length(), at + chunkSize)));
        }
        written.run();
      });
    }

    @Override
    public void decrypted(byte[] bytes) {
      plaintext.appendBytes(bytes);
      readers.forEach(Runnable::run);
    }

    @Override
    public void failed(Throwable problem) {
      failure.complete(problem);
    }
  }
}
