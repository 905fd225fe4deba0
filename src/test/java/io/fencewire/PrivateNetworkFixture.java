package io.fencewire;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.Codec;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.MessageStream;
import io.fencewire.bus.PolicyRegistry;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Invitation;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.SigningIdentity;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** A private network of real nodes on loopback, with a hub that stores messages. */
public final class PrivateNetworkFixture implements AutoCloseable {
  private static final long TIMEOUT_SECONDS = 60;

  public final Vertx vertx = Vertx.vertx();
  public final NetworkOwner owner;
  public final String firstInvitation;
  public final int hubPort = PortAllocator.reserve();
  public Node hub;

  private final Path folder;

  /** Creates the network in this folder, and starts its hub. */
  public PrivateNetworkFixture(Path folder) {
    this(folder, 1);
  }

  /** The same, in a policy format. */
  public PrivateNetworkFixture(Path folder, int format) {
    this.folder = folder;
    firstInvitation =
        await(NetworkOwner.create(vertx, ownerFolder(), "shops", format, "127.0.0.1:" + hubPort));
    owner = await(NetworkOwner.open(vertx, ownerFolder()));
    hub = start(hubOptions().setInvitation(firstInvitation));
  }

  public String ownerFolder() {
    return folder.resolve("owner").toString();
  }

  /** The key in the owner's folder, as a thief would read it. */
  public SigningIdentity ownerKey() throws IOException {
    Invitation key = Invitation.parse(
        Files.readString(Path.of(ownerFolder(), "owner.key")), Invitation.Kind.OWNER_KEY);
    return Ed25519Identity.fromSeed(Objects.requireNonNull(key.seed()).toArray());
  }

  public FencewireOptions hubOptions() {
    return replica("hub").setListen("127.0.0.1", hubPort).set("peers.inbound", 100);
  }

  /** A node with a key file. It dials nobody by itself. */
  public FencewireOptions options(String name) {
    return new FencewireOptions()
        .setName(name)
        .setKeyFile(folder.resolve(name + ".key").toString())
        .set("peers.outbound", 0)
        .set("gossip.linger", "1s");
  }

  /** The same with a folder. */
  public FencewireOptions replica(String name) {
    return options(name).set("storage.directory", folder.resolve(name).toString());
  }

  public Node start(FencewireOptions options) {
    return await(Fencewire.start(vertx, options));
  }

  /** Invites a member, starts its node, and connects that to the hub. */
  public Node join(FencewireOptions options, String role) {
    String name = options.toJson().getString("node");
    return connect(start(options.setInvitation(await(owner.invite(name, role)))), hub);
  }

  /** Returns the first node once both ends are LIVE. */
  public Node connect(Node node, Node to) {
    await(node.network().connect(to.address()));
    until(() -> peers(to).contains(node.identity()), "the connection is LIVE");
    return node;
  }

  public static List<PeerId> peers(Node node) {
    return await(node.network().peers()).stream()
        .filter(one -> one.state() == ConnectionState.LIVE)
        .map(one -> one.connection().peer())
        .toList();
  }

  public PolicyState policy(Node node) {
    return Objects.requireNonNull(PolicyRegistry.ofNode(vertx, node.name()));
  }

  public static MessageId publish(Node node, String topic, String text) {
    return await(node.network().publish(topic, Buffer.buffer(text)));
  }

  /** All that a replay delivers until it has caught up. A gap is named, too. */
  public static List<String> replay(Node node, String topic) {
    List<String> all = new CopyOnWriteArrayList<>();
    Promise<Void> caughtUp = Promise.promise();
    MessageStream<Buffer> stream = node.network()
        .replay(topic)
        .gapHandler(gap -> all.add("gap " + gap.from() + " to " + gap.to()))
        .caughtUpHandler(caughtUp::complete)
        .handler(message -> all.add(message.body().toString()));
    await(caughtUp.future());
    await(stream.cancel());
    return all;
  }

  /** A table of messages such as {@code milk=2}; {@code milk=} removes the key. */
  public static Latest<String> table(Node node, String topic) {
    return node.network()
        .topic(topic, Codec.<String>of(Buffer::buffer, Buffer::toString))
        .latest(text -> text.endsWith("=")
            ? Key.removed(text.split("=", -1)[0])
            : Key.of(text.split("=", -1)[0]));
  }

  public static List<String> values(Latest<String> table) {
    return table.keys().stream().map(key -> String.valueOf(table.get(key))).toList();
  }

  public static <T> T await(Future<T> future) {
    try {
      return future.await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException late) {
      throw new AssertionError(late);
    }
  }

  /** Polls a condition. */
  public void until(BooleanSupplier condition, String what) {
    until(condition::getAsBoolean, true, what);
  }

  /** Polls until a value is the expected one. */
  public <T> void until(Supplier<T> actual, T expected, String what) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS / 2);
    while (!expected.equals(actual.get())) {
      if (System.nanoTime() - deadline > 0) {
        assertThat(actual.get()).as(what).isEqualTo(expected);
      }
      await(vertx.timer(10));
    }
  }

  @Override
  public void close() {
    await(vertx.close());
  }
}
