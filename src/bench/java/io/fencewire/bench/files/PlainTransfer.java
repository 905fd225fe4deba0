package io.fencewire.bench.files;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.Callable;

/** A download over a plain TCP socket, between two processes. It shows what a link allows. */
final class PlainTransfer {
  private static final int PART_BYTES = 65_536;

  private PlainTransfer() {}

  /** Sends so many bytes to the first client, when that asks. Returns the port. */
  static Future<Integer> serve(String host, long bytes) {
    ServerSocket listener;
    try {
      listener = new ServerSocket(0, 1, address(host));
    } catch (IOException problem) {
      return Future.failedFuture(problem);
    }
    inThread(() -> {
          try (listener;
              Socket socket = listener.accept()) {
            socket.getInputStream().readNBytes(1);
            byte[] part = new byte[PART_BYTES];
            for (long left = bytes; left > 0; left -= part.length) {
              socket.getOutputStream().write(part, 0, (int) Math.min(left, part.length));
            }
            return bytes;
          }
        })
        .onFailure(Throwable::printStackTrace);
    return Future.succeededFuture(listener.getLocalPort());
  }

  /** Returns the bytes a second, from the request to the last byte. Like a fetch, it begins on an open connection. */
  static Future<Double> download(String host, String server, int port) {
    return inThread(() -> {
      try (Socket socket = new Socket(address(server), port, address(host), 0)) {
        long startNanos = System.nanoTime();
        socket.getOutputStream().write(1);
        long bytes = socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        return bytes * 1e9 / (System.nanoTime() - startNanos);
      }
    });
  }

  private static InetAddress address(String ip) throws IOException {
    return InetAddress.getAllByName(ip)[0];
  }

  private static <T> Future<T> inThread(Callable<T> task) {
    Promise<T> result = Promise.promise();
    new Thread(() -> {
          try {
            result.complete(task.call());
          } catch (Exception problem) {
            result.fail(problem);
          }
        })
        .start();
    return result.future();
  }
}
