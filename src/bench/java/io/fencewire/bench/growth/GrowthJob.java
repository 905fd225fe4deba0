package io.fencewire.bench.growth;

import static io.fencewire.bench.growth.HubNetwork.TOPIC;
import static io.fencewire.bench.growth.HubNetwork.await;
import static io.fencewire.bench.growth.HubNetwork.body;
import static io.fencewire.bench.growth.HubNetwork.repeat;

import io.fencewire.FencewireOptions;
import io.fencewire.NetworkOwner;
import io.fencewire.Node;
import io.fencewire.api.Codec;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** The work of one dimension, at one size. */
abstract class GrowthJob {
  final HubNetwork net;
  final int size;
  private final Queue<Supplier<Future<Void>>> open = new ConcurrentLinkedQueue<>();

  private GrowthJob(HubNetwork net, int size) {
    this.net = net;
    this.size = size;
  }

  /** Gives the running hub its data. Other nodes have closed when this returns. */
  abstract void work();

  final void closeLater(Supplier<Future<Void>> close) {
    open.add(close);
  }

  /** Closes the job's readers and tables. They would outlive a restart of their node. */
  final void closeAll() {
    repeat(open.size(), 50, i -> open.remove().get());
  }

  /** Reads the data on the restarted hub. */
  void resume() {
    replay(net.hub());
  }

  /** Reads all data on a node that is new, or has restarted. */
  void replay(Node node) {
    await(net.replay(node, TOPIC, size));
  }

  FencewireOptions newcomer() {
    return net.replica("newcomer");
  }

  /** One message on each topic. */
  static final class TopicJob extends GrowthJob {
    TopicJob(HubNetwork net, int size) {
      super(net, size);
    }

    @Override
    void work() {
      repeat(size, 100, i -> net.hub().network().publish(TOPIC + i, body(i)));
    }

    @Override
    void replay(Node node) {
      repeat(size, 100, i -> net.replay(node, TOPIC + i, 1));
    }
  }

  /** Authors that publish once and never return. */
  static final class AuthorJob extends GrowthJob {
    AuthorJob(HubNetwork net, int size) {
      super(net, size);
    }

    @Override
    void work() {
      repeat(size, 10, i -> net.visit(HubNetwork.options("author" + i % 10)));
    }
  }

  /** One author that publishes once in each run. */
  static final class RestartJob extends GrowthJob {
    RestartJob(HubNetwork net, int size) {
      super(net, size);
    }

    @Override
    void work() {
      repeat(size, 1, i -> net.visit(net.withKey("author")));
    }
  }

  /** Durable readers of one topic. Each phase gives each of them 20 messages. */
  static final class ReaderJob extends GrowthJob {
    private static final int MESSAGES = 20;

    ReaderJob(HubNetwork net, int size) {
      super(net, size);
    }

    @Override
    void work() {
      repeat(MESSAGES, 1, i -> net.hub().network().publish(TOPIC, body(i)));
      read(net.hub(), MESSAGES - 1);
    }

    @Override
    void resume() {
      repeat(MESSAGES, 1, i -> net.hub().network().publish(TOPIC, body(MESSAGES + i)));
      replay(net.hub());
    }

    @Override
    void replay(Node node) {
      read(node, 2 * MESSAGES - 1);
    }

    private void read(Node node, int last) {
      Promise<Void> done = Promise.promise();
      AtomicInteger missing = new AtomicInteger(size);
      repeat(
          size,
          50,
          i -> node.network()
              .read(TOPIC, "reader" + i, message -> {
                if (message.body().getInt(0) == last && missing.decrementAndGet() == 0) {
                  done.complete();
                }
                return Future.succeededFuture();
              })
              .onSuccess(reader -> closeLater(reader::cancel)));
      await(done.future());
    }
  }

  /** One table, with one message for each key. */
  static final class KeyJob extends GrowthJob {
    KeyJob(HubNetwork net, int size) {
      super(net, size);
    }

    static Latest<Buffer> table(Node node) {
      return node.network()
          .topic(TOPIC, Codec.<Buffer>of(body -> body, body -> body))
          .latest(body -> Key.of("key" + body.getInt(0)));
    }

    @Override
    void work() {
      Latest<Buffer> table = table(net.hub());
      repeat(size, 250, i -> net.hub().network().publish(TOPIC, body(i)));
      awaitKeys(table);
    }

    @Override
    void replay(Node node) {
      awaitKeys(table(node));
    }

    private void awaitKeys(Latest<Buffer> table) {
      closeLater(table::close);
      await(table.complete());
      for (int attempt = 0; table.size() < size; attempt++) {
        if (attempt == 600) {
          throw new IllegalStateException("a table has " + table.size() + " of " + size + " keys");
        }
        net.pause(100);
      }
    }
  }

  /** Members with an invitation each. Each joins, publishes once and closes. */
  static final class MemberJob extends GrowthJob {
    private final NetworkOwner owner;

    MemberJob(HubNetwork net, int size) {
      super(net, size);
      String folder = net.root.resolve("owner").toString();
      int port = freePort();
      net.hubOptions
          .setListen("127.0.0.1", port)
          .setInvitation(
              await(NetworkOwner.create(net.vertx, folder, "shops", "127.0.0.1:" + port)));
      owner = await(NetworkOwner.open(net.vertx, folder));
    }

    private static int freePort() {
      try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        return socket.getLocalPort();
      } catch (IOException problem) {
        throw new UncheckedIOException(problem);
      }
    }

    private FencewireOptions invited(FencewireOptions options, String name) {
      return options.setInvitation(await(owner.invite(name, "member")));
    }

    @Override
    void work() {
      repeat(size, 1, i -> net.visit(invited(HubNetwork.options("member"), "member" + i)));
    }

    @Override
    FencewireOptions newcomer() {
      return invited(super.newcomer(), "newcomer");
    }
  }
}
