package io.fencewire.app.cli;

import io.fencewire.app.launcher.VertxFileSettings;
import io.fencewire.options.QuantityFormatter;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * One upload to an admin port. It uses Vert.x's client, because the JDK's read no response while they send, and so would
 * lose the cause of a refusal.
 */
final class AdminUpload implements AutoCloseable {
  private static final int BLOCK_BYTES = 256 * 1024;

  /** A reference with its metadata is far shorter. */
  private static final int LINE_MAX = 1024 * 1024;

  private final Vertx vertx =
      Vertx.vertx(VertxFileSettings.alone(new VertxOptions().setEventLoopPoolSize(1)));
  private final AdminClient admin;
  private final Context context;
  private final HttpClient client;
  private final Promise<AdminClient.Answer> answer = Promise.promise();
  private volatile Consumer<JsonObject> progressListener = any -> {};
  private volatile long heardAt;
  private Buffer line = Buffer.buffer();

  AdminUpload(AdminClient admin) {
    this.admin = admin;
    this.context = vertx.getOrCreateContext();
    this.client = vertx.createHttpClient(admin.clientOptions());
  }

  /**
   * Sends a stream, until it ends or the node responds.
   *
   * @param size exactly what the stream has; 0 if that is not known
   * @param progress gets the number of bytes that are sent
   */
  void send(String path, InputStream in, long size, LongConsumer progress) throws IOException {
    admin.get("/files?activeFirst=true&most=1"); // explains a wrong address, certificate or token
    RequestOptions options = admin
        .requestOptions(path)
        .setMethod(HttpMethod.POST)
        .putHeader("Content-Type", "application/octet-stream");
    if (size > 0) {
      options.putHeader("Content-Length", String.valueOf(size));
    }
    HttpClientRequest request = await(client.request(options).andThen(opened -> {
      if (opened.succeeded()) {
        opened.result().setChunked(size == 0).exceptionHandler(closed -> {});
        opened.result().response().onComplete(this::read, answer::tryFail);
      }
    }));
    long sent = 0;
    byte[] block = new byte[BLOCK_BYTES];
    for (int count = in.read(block); count >= 0; count = in.read(block)) {
      sent += count;
      Buffer bytes = Buffer.buffer().appendBytes(block, 0, count);
      if (!write(onContext(() -> request.write(bytes)), sent == size)) {
        return;
      }
      progress.accept(sent);
    }
    var _ = onContext(request::end); // the response tells the outcome
  }

  /** Vert.x handles a write to a closed connection on the caller's thread, which must be the connection's event loop. */
  private Future<Void> onContext(Supplier<Future<Void>> write) {
    Promise<Void> written = Promise.promise();
    context.runOnContext(
        _ -> Future.succeededFuture().compose(ready -> write.get()).onComplete(written));
    return written.future();
  }

  /** Whether the node wants more. A failed write waits for the response, which may have the cause. */
  private boolean write(Future<Void> written, boolean isLast) throws IOException {
    if (!isLast) {
      try {
        await(Future.any(written, answer.future()));
      } catch (IOException problem) {
        throw new IOException(problem.getMessage() + "; nothing is published", problem);
      }
    }
    return !answer.future().succeeded();
  }

  /** Waits for the outcome, for as long as the node reports its progress. */
  JsonObject result(Consumer<JsonObject> progress) throws IOException {
    progressListener = progress;
    AdminClient.Answer last;
    try {
      last = await(answer.future());
    } catch (IOException problem) {
      throw UnfinishedCommandException.unconfirmed(
          problem.getMessage() + "; the file may or may not be published", problem);
    }
    JsonObject result = admin.commandResult(last);
    if (!result.containsKey("reference")) {
      throw UnfinishedCommandException.unconfirmed(
          "the response has no outcome; the file may or may not be published", null);
    }
    return result;
  }

  /** The last line is the outcome. After lines of progress, a problem has its status in itself. */
  private void read(HttpClientResponse response) {
    boolean hasProgress = "application/x-ndjson".equals(response.getHeader("Content-Type"));
    response.exceptionHandler(answer::tryFail).handler(bytes -> {
      heardAt = System.nanoTime();
      for (int i = 0; i < bytes.length() && line.length() < LINE_MAX; i++) {
        line.appendByte(bytes.getByte(i));
        if (hasProgress && bytes.getByte(i) == '\n') {
          take(new AdminClient.Answer(response.statusCode(), line.toString()));
          line = Buffer.buffer();
        }
      }
    });
    response.endHandler(
        end -> answer.tryComplete(new AdminClient.Answer(response.statusCode(), line.toString())));
  }

  private void take(AdminClient.Answer next) {
    JsonObject json = next.json();
    if (json != null && json.containsKey("phase")) {
      progressListener.accept(json);
    } else {
      answer.tryComplete(
          json != null && json.getValue("status") instanceof Integer status
              ? new AdminClient.Answer(status, next.body())
              : next);
    }
  }

  /** The timeout restarts whenever the node sends something. */
  private <T> T await(Future<T> step) throws IOException {
    heardAt = System.nanoTime();
    var result = step.toCompletionStage().toCompletableFuture();
    long timeoutNanos = admin.timeout().toNanos();
    long left = timeoutNanos;
    while (left > 0) {
      try {
        return result.get(left, TimeUnit.NANOSECONDS);
      } catch (TimeoutException silent) {
        left = heardAt + timeoutNanos - System.nanoTime();
      } catch (ExecutionException failed) {
        throw new IOException(
            "the upload has broken off: "
                + TerminalFormat.line(String.valueOf(failed.getMessage())),
            failed);
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted");
      }
    }
    throw new IOException("the node was silent for " + QuantityFormatter.text(admin.timeout()));
  }

  @Override
  public void close() {
    var _ = vertx.close(); // the command's outcome does not depend on it
  }
}
