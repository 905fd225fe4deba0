package io.fencewire.bench.links;

import static io.fencewire.bench.links.LinkSettings.TIMEOUT;
import static io.fencewire.bench.links.MeasureClock.now;
import static io.fencewire.bench.links.MeasureClock.sleep;
import static io.fencewire.bench.links.MeasureClock.spawn;
import static io.fencewire.bench.links.MeasureClock.until;
import static io.fencewire.bench.links.TrafficGenerator.body;

import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ServerSocketFactory;
import javax.net.SocketFactory;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/** Plain sockets on links of their own. They show what the link allows without Fencewire. */
final class SocketBaseline {
  /** The two ends of a connection. */
  record SocketPair(Socket client, Socket server) {}

  private static final int PART_BYTES = 65_536;

  private final SSLContext tls;
  private final AccessLinks links;
  private final FigureList figures;
  private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
  private volatile boolean closed;

  SocketBaseline(SSLContext tls, AccessLinks links, FigureList figures) {
    this.tls = tls;
    this.links = links;
    this.figures = figures;
  }

  /** Loads the temporary key that the run script has generated. */
  static SSLContext loadTls(Path keyStore) throws IOException, GeneralSecurityException {
    char[] password = "throwaway".toCharArray();
    KeyStore keys = KeyStore.getInstance(keyStore.toFile(), password);
    KeyManagerFactory own = KeyManagerFactory.getInstance("SunX509");
    TrustManagerFactory trusted = TrustManagerFactory.getInstance("SunX509");
    own.init(keys, password);
    trusted.init(keys);
    SSLContext tls = SSLContext.getInstance("TLSv1.3");
    tls.init(own.getKeyManagers(), trusted.getTrustManagers(), null);
    return tls;
  }

  SocketPair connectTls(int from, int to) throws Exception {
    return connect(from, to, tls.getSocketFactory(), tls.getServerSocketFactory());
  }

  /** The time for a TLS handshake and a first answer. */
  double firstAnswer(int from, int to) throws Exception {
    double start = now();
    SocketPair pair = connectTls(from, to);
    pair.server().getOutputStream().write(1); // the request would come with the handshake's end
    pair.client().getInputStream().readNBytes(1);
    return now() - start;
  }

  /** Sends without end. Returns the counter of received bytes. */
  AtomicLong stream(int from, int to) {
    return send(from, to, Long.MAX_VALUE);
  }

  /** Sends this many bytes, and reports the time as {@code s}. The returned thread ends then. */
  Thread transfer(int from, int to, long size) {
    AtomicLong received = send(from, to, size);
    return spawn(() -> figures.put("s", until(TIMEOUT, () -> received.get() == size)));
  }

  /** Sends two echoes a second on a separate socket. They show the delay of the link's queue. */
  LatencyRecorder requests(int from, int to) throws Exception {
    SocketPair pair = connectTcp(from, to);
    LatencyRecorder latencies = new LatencyRecorder();
    echo(pair.server());
    read(pair.client(), 50, latencies);
    spawn(() -> {
      while (!closed) {
        pair.client().getOutputStream().write(body(50).getBytes());
        sleep(.5);
      }
    });
    return latencies;
  }

  /** Returns a queue whose messages, all of this size, are sent over TLS. */
  BlockingQueue<Buffer> messages(int from, int to, int size, LatencyRecorder latencies)
      throws Exception {
    SocketPair pair = connectTls(from, to);
    BlockingQueue<Buffer> queue = new LinkedBlockingQueue<>();
    read(pair.server(), size, latencies);
    spawn(() -> {
      while (!closed) {
        pair.client().getOutputStream().write(queue.take().getBytes());
      }
    });
    return queue;
  }

  /** Writes back all that this socket reads. */
  static void echo(Socket socket) {
    spawn(() -> socket.getInputStream().transferTo(socket.getOutputStream()));
  }

  void close() {
    closed = true;
    sockets.forEach(socket -> spawn(socket::close)); // closing a TLS socket can block
  }

  private AtomicLong send(int from, int to, long size) {
    AtomicLong received = new AtomicLong();
    spawn(() -> {
      SocketPair pair = connectTcp(from, to);
      spawn(() -> {
        byte[] part = new byte[PART_BYTES];
        for (long left = size; left > 0; left -= part.length) {
          pair.client().getOutputStream().write(part, 0, (int) Math.min(left, part.length));
        }
      });
      byte[] part = new byte[PART_BYTES];
      int count;
      while ((count = pair.server().getInputStream().read(part)) > 0) {
        received.addAndGet(count);
      }
    });
    return received;
  }

  private void read(Socket socket, int size, LatencyRecorder latencies) {
    spawn(() -> {
      while (!closed) {
        latencies.addAge(Buffer.buffer(socket.getInputStream().readNBytes(size)));
      }
    });
  }

  private SocketPair connectTcp(int from, int to) throws Exception {
    return connect(from, to, SocketFactory.getDefault(), ServerSocketFactory.getDefault());
  }

  private SocketPair connect(int from, int to, SocketFactory clients, ServerSocketFactory servers)
      throws Exception {
    InetAddress source = InetAddress.getAllByName(links.ip(from))[0];
    InetAddress target = InetAddress.getAllByName(links.ip(to))[0];
    try (ServerSocket listener = servers.createServerSocket(0, 1, target)) {
      FutureTask<Socket> accepted = new FutureTask<>(() -> prepare(listener.accept()));
      spawn(accepted::run);
      Socket client = prepare(clients.createSocket(target, listener.getLocalPort(), source, 0));
      return new SocketPair(client, accepted.get());
    }
  }

  private Socket prepare(Socket socket) throws IOException {
    sockets.add(socket);
    socket.setTcpNoDelay(true);
    socket.setSoLinger(true, 0);
    if (socket instanceof SSLSocket secure) {
      secure.startHandshake();
    }
    return socket;
  }
}
