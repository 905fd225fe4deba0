package io.fencewire.bench.nats;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.Codec;
import io.fencewire.api.Key;
import io.fencewire.api.Message;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.ReaderOptions;
import io.fencewire.peer.PeerId;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Fencewire with its defaults. -Dfw.KEY=VALUE sets a configuration key, and -Dloops=N the event loops.
 * With -Dverticle=true each node is started and used by a verticle, and otherwise by the main thread.
 */
@SuppressWarnings("NullAway.Init") // open sets the fields.
final class FencewireContender implements ContenderPort {
  private static final boolean IN_VERTICLE = Boolean.getBoolean("verticle");

  private Vertx vertx;
  private Context context;
  private PeerNetwork network;
  private PeerId other;
  private @Nullable KeyedTopic keyed;

  @Override
  public String open(@Nullable String peer, @Nullable String folder) {
    Node node = start(startVertx(), folder, new FencewireOptions());
    network = node.network();
    if (peer != null) {
      other = call(context, () -> network.connect(peer)).peer();
    }
    return node.address();
  }

  Context startVertx() {
    int loops = Integer.getInteger("loops", VertxOptions.DEFAULT_EVENT_LOOP_POOL_SIZE);
    vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(loops));
    context = newContext();
    return context;
  }

  Context newContext() {
    if (!IN_VERTICLE) {
      return vertx.getOrCreateContext();
    }
    Promise<Context> deployed = Promise.promise();
    vertx
        .deployVerticle(own -> {
          deployed.complete(own);
          return Future.succeededFuture();
        })
        .await();
    return deployed.future().await();
  }

  /** Calls from the verticle, if there is one, and waits for the result. */
  static <T> T call(Context from, Supplier<Future<T>> call) {
    return IN_VERTICLE
        ? Future.<T>future(result -> from.runOnContext(now -> call.get().onComplete(result)))
            .await()
        : call.get().await();
  }

  private <T> T register(Supplier<T> registration) {
    return call(context, () -> Future.succeededFuture(registration.get()));
  }

  Node start(Context from, @Nullable String folder, FencewireOptions options) {
    if (folder != null) {
      options.set("storage.directory", folder).setKeyFile(folder + ".key");
    }
    for (String key : System.getProperties().stringPropertyNames()) {
      if (key.startsWith("fw.")) {
        options.set(key.substring("fw.".length()), System.getProperty(key));
      }
    }
    return call(from, () -> Fencewire.start(vertx, options));
  }

  @Override
  public void close() {
    vertx.close().await();
  }

  @Override
  public void run(Runnable task) {
    context.runOnContext(now -> task.run());
  }

  @Override
  public void echo() {
    call(context, () -> network.handle("echo", request -> Future.succeededFuture(request.body())));
  }

  @Override
  public void request(byte[] body, Consumer<byte[]> answer) {
    network
        .request(other, "echo", Buffer.buffer(body))
        .onComplete(reply -> answer.accept(reply.getBytes()), FailureLatch::fail);
  }

  @Override
  public void subscribe(String topic, Consumer<byte[]> handler) {
    if (topic.startsWith(KeyedTopic.PREFIX)) {
      register(() -> keyed().subscribe(topic, handler));
      return;
    }
    register(() -> network
        .subscribe(topic)
        .gapHandler(FailureLatch::fail)
        .handler(message -> handler.accept(message.body().getBytes())));
  }

  @Override
  public void publish(String topic, byte[] body) {
    if (topic.startsWith(KeyedTopic.PREFIX)) {
      keyed().publish(topic, body);
    } else {
      network.publish(topic, Buffer.buffer(body)).onFailure(FailureLatch::fail);
    }
  }

  private KeyedTopic keyed() {
    if (keyed == null) {
      keyed = new KeyedTopic(network);
    }
    return keyed;
  }

  @Override
  public void worker(String peer, Runnable counter) {
    Context own = newContext();
    PeerNetwork worker = start(own, null, new FencewireOptions()).network();
    call(
        own,
        () -> worker.handle("job", request -> {
          counter.run();
          return Future.succeededFuture(request.body());
        }));
    call(own, () -> worker.connect(peer));
  }

  @Override
  public void job(byte[] body, Consumer<byte[]> answer) {
    network
        .request("job", Buffer.buffer(body))
        .onComplete(reply -> answer.accept(reply.getBytes()), FailureLatch::fail);
  }

  @Override
  public void store(String topic, byte[] body, Runnable done) {
    network.publish(topic, Buffer.buffer(body)).onComplete(id -> done.run(), FailureLatch::fail);
  }

  @Override
  public AutoCloseable read(String topic, String name, int commitMillis, Consumer<byte[]> handler) {
    ReaderOptions options = commitMillis == 0
        ? new ReaderOptions()
        : new ReaderOptions().setCommitInterval(Duration.ofMillis(commitMillis));
    var reader = call(
        context,
        () -> network.read(topic, name, options, message -> {
          handler.accept(message.body().getBytes());
          return Future.succeededFuture();
        }));
    return () -> reader.cancel().await();
  }

  @Override
  public AutoCloseable readBatch(String topic, String name, int batchSize, BatchHandler handler) {
    var reader = call(
        context,
        () -> network
            .topic(topic)
            .readBatch(
                name,
                new ReaderOptions().setMaxBatchSize(batchSize),
                batch -> handle(batch, handler)));
    return () ->
        reader.cancel().compose(ended -> network.deleteReader(topic, name)).await();
  }

  static Future<Void> handle(List<Message<Buffer>> batch, BatchHandler handler) {
    List<byte[]> bodies =
        batch.stream().map(message -> message.body().getBytes()).toList();
    return Future.fromCompletionStage(handler.handle(bodies), Vertx.currentContext())
        .mapEmpty();
  }

  @Override
  public AutoCloseable replay(String topic, Consumer<byte[]> handler, Runnable caughtUp) {
    var stream = register(() -> network
        .replay(topic)
        .gapHandler(FailureLatch::fail)
        .caughtUpHandler(all -> caughtUp.run())
        .handler(message -> handler.accept(message.body().getBytes())));
    return () -> stream.cancel().await();
  }

  @Override
  public void put(byte[] body, Runnable done) {
    store("table", body, done);
  }

  @Override
  public void watch(Consumer<byte[]> handler, Runnable complete) {
    register(() -> network
        .topic("table", Codec.<byte[]>of(Buffer::buffer, Buffer::getBytes))
        .latest(body -> Key.of("k" + BodyFormat.number(body)))
        .onChange(change -> handler.accept(Objects.requireNonNull(change.value())))
        .complete()
        .onComplete(all -> complete.run(), FailureLatch::fail));
  }

  @Override
  public GroupPort group() {
    return new FencewireGroup(this);
  }
}
