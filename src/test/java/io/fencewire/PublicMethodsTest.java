package io.fencewire;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.fencewire.api.CodeOptions;
import io.fencewire.api.Codec;
import io.fencewire.api.ConfiguredTable;
import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.DeviceQuery;
import io.fencewire.api.DirectRequestOptions;
import io.fencewire.api.EnrollerOptions;
import io.fencewire.api.Envelope;
import io.fencewire.api.EventBusBridge;
import io.fencewire.api.EventBusBridgeOptions;
import io.fencewire.api.FileFetchOptions;
import io.fencewire.api.FilePublishOptions;
import io.fencewire.api.FileTransfer;
import io.fencewire.api.FileTransferException;
import io.fencewire.api.From;
import io.fencewire.api.GroupHub;
import io.fencewire.api.JsonCommands;
import io.fencewire.api.JsonGateway;
import io.fencewire.api.Key;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.OwnerReport;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.PeerQuestion;
import io.fencewire.api.PeerRequestOptions;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.PublishedFile;
import io.fencewire.api.ReaderOptions;
import io.fencewire.api.RoleOptions;
import io.fencewire.api.SilentReplicaException;
import io.fencewire.api.TopicPattern;
import io.fencewire.mqtt.MqttBridgeOptions;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.DeviceState;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.ServerId;
import io.fencewire.peer.TrustedPeer;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.ProxyOptions;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Everything that applications can call, with null and after the end: methods that return a future
 * fail with it, the others throw, and the message says what is wrong.
 */
class PublicMethodsTest {
  private static final Set<String> CALLED =
      Set.of("io.fencewire", "io.fencewire.api", "io.fencewire.mqtt");

  /** The program alone makes these. */
  private static final Set<Class<?>> OF_THE_PROGRAM = Set.of(
      NodeVerticle.class,
      JsonCommands.class,
      JsonGateway.class,
      ConfiguredTable.class,
      GroupHub.class);

  private final Vertx vertx = Vertx.vertx();
  private final Node node = start();
  private final Map<Class<?>, Object> samples =
      new HashMap<>(Map.of(Throwable.class, new IllegalStateException("a sample cause")));

  @TempDir
  Path folder;

  PublicMethodsTest() {
    Node peer = start();
    PeerNetwork network = node.network();
    await(peer.network().onStream("files", stream -> {}));
    await(network.connect(peer.address()));
    ConnectionToken token = new ConnectionToken(new ServerId(1, 2), 3);
    PublishedFile file = await(network
        .files("videos")
        .publish(new MemoryStreams.Source(new byte[1]), new FilePublishOptions())
        .future());
    Stream.of(
            node,
            network,
            network.blocks(),
            network.topic("news", Codec.of(body -> Buffer.buffer(), body -> body)),
            network
                .topic("work", Codec.of(body -> Buffer.buffer(), body -> body))
                .answeredBy(Codec.of(body -> Buffer.buffer(), body -> body)),
            new PeerRequestOptions(),
            new DirectRequestOptions(),
            new DeviceQuery(),
            DeviceQuery.Order.NAME,
            new DeviceState[0],
            new CodeOptions(),
            new EnrollerOptions("north", "station", "acme/"),
            new OwnerOptions(),
            new OwnerReport("1.1", true, 0, List.of(), List.of(), List.of()),
            new RoleOptions("till"),
            new RoleOptions("till").getRights(),
            new EventBusBridgeOptions().addInbound("prices"),
            await(EventBusBridge.start(network, new EventBusBridgeOptions().addOutbound("stock"))),
            new MqttBridgeOptions("127.0.0.1:1").addInbound("sensors/#", "readings"),
            new ProxyOptions(),
            new SilentReplicaException(
                "a replica is silent",
                new OwnerReport("1.1", true, 0, List.of(), List.of(), List.of())),
            network.membership(),
            network.presence(),
            network.presence().get(peer.identity()),
            From.beginning(),
            new ReaderOptions(),
            new ConsumerOptions().setHubs(peer.identity()),
            new PublishOptions(),
            network.files("videos"),
            file.reference(),
            file,
            await(network.files()).get(0),
            new FilePublishOptions(),
            new FileFetchOptions(),
            FileTransferException.Reason.DISK,
            Preset.DEVICE,
            new PeerId[] {peer.identity()},
            network.reader("news", "audit"),
            Instant.EPOCH,
            TopicPattern.of("news.*"),
            network.topics(TopicPattern.of("news.*")),
            Envelope.of(Buffer.buffer()),
            Key.of("tea"),
            network.subscribe("news"),
            network.topic("prices", Codec.json()).latest(price -> Key.of("tea")),
            await(network.openStream(peer.identity(), "files")),
            new FencewireOptions(),
            token,
            peer.identity(),
            new MessageId(new LogId(peer.identity(), 1), 1),
            new PeerQuestion.ForBlocks(token, peer.identity(), Long.MAX_VALUE, 1, 2),
            new PeerQuestion.ForPuzzle(token, peer.identity(), Long.MAX_VALUE),
            new JsonObject(),
            Duration.ofSeconds(1),
            "127.0.0.1:1",
            new String[] {"127.0.0.1:1"},
            new byte[32])
        .forEach(sample -> samples.put(sample.getClass(), sample));
    samples.put(Collection.class, List.of(peer.identity()));
    LongFunction<byte[]> hashes =
        height -> ByteBuffer.allocate(32).putLong(height + 1).array();
    Subscription subscription = network.onEvent(event -> {});
    samples.putAll(Map.of(
        Vertx.class,
        vertx,
        Buffer.class,
        Buffer.buffer("42"),
        Subscription.class,
        subscription,
        LongFunction.class,
        hashes,
        Object.class,
        Buffer.buffer(),
        Class.class,
        JsonObject.class,
        boolean.class,
        true,
        int.class,
        1,
        long.class,
        1L));
  }

  /** It is patient, for the machine may be busy. */
  private Node start() {
    return await(Fencewire.start(
        vertx,
        new FencewireOptions().set("listen.transport", "plain").set("server.handshake", "20s")));
  }

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  @Test
  @Tag("slow")
  void nullIsRefusedInWords() {
    SoftAssertions all = new SoftAssertions();
    calls().forEach(call -> {
      for (int i = 0; i < call.getParameterCount(); i++) {
        if (!call.getParameterTypes()[i].isPrimitive()
            && !call.getAnnotatedParameterTypes()[i].isAnnotationPresent(Nullable.class)) {
          Object[] arguments = arguments(call);
          arguments[i] = null;
          all.assertThat(problem(call, arguments))
              .as("%s, %s", call, Arrays.toString(arguments))
              .isInstanceOf(IllegalArgumentException.class)
              .hasMessageContaining(" ");
        }
      }
    });
    all.assertAll();
  }

  @Test
  void nullIsNoNameOfAnything() {
    List<ThrowingCallable> readers = List.of(
        () -> PeerId.of(null),
        () -> PeerId.parse(null),
        () -> ConnectionToken.parse(null),
        () -> DialTarget.parse(null),
        () -> ListenAddress.parse(null),
        () -> ListenAddress.of(null, 1),
        () -> TrustedPeer.parse(null));

    assertThat(readers)
        .allSatisfy(reader -> assertThatThrownBy(reader)
            .isInstanceOf(IllegalArgumentException.class)
            .hasMessageMatching(".* must not be null.*|'?null'? is not? .*"));
  }

  @Test
  @Tag("slow")
  void afterTheEndOfTheNodeEverythingSaysSo() {
    await(node.close());
    nothingGoesWrongWithoutAWord();
  }

  @Test
  @Tag("slow")
  void afterTheEndOfVertxEverythingSaysSo() {
    await(vertx.close());
    nothingGoesWrongWithoutAWord();
  }

  private void nothingGoesWrongWithoutAWord() {
    SoftAssertions all = new SoftAssertions();
    calls().forEach(call -> {
      Throwable problem = problem(call, arguments(call));
      if (problem != null) {
        all.assertThat(problem)
            .as("%s", call)
            .isNotInstanceOfAny(
                AssertionError.class, NullPointerException.class, RejectedExecutionException.class)
            .hasMessageContaining(" ");
      }
    });
    all.assertAll();
  }

  /** Records are what applications are given, and what implements an interface is their own. */
  private Stream<Executable> calls() {
    return new ClassFileImporter()
        .importPath("target/classes").stream()
            .filter(type -> CALLED.contains(type.getPackageName()))
            .map(JavaClass::reflect)
            .filter(type -> Modifier.isPublic(type.getModifiers())
                && !type.isRecord()
                && !type.isEnum()
                && !OF_THE_PROGRAM.contains(type))
            .flatMap(type -> Stream.<Executable>concat(
                Stream.of(type.getConstructors()), Stream.of(type.getDeclaredMethods())))
            .filter(call -> Modifier.isPublic(call.getModifiers())
                && !call.isSynthetic()
                && (isStatic(call) || samples.containsKey(call.getDeclaringClass())));
  }

  private static boolean isStatic(Executable call) {
    return !(call instanceof Method) || Modifier.isStatic(call.getModifiers());
  }

  private Object[] arguments(Executable call) {
    Object[] arguments = Stream.of(call.getParameterTypes()).map(this::sample).toArray();
    if (call.getDeclaringClass() == NetworkOwner.class) {
      arguments[1] = folder.toString();
    }
    return arguments;
  }

  private Object sample(Class<?> type) {
    Object sample = type == List.class
        ? List.of()
        : type == Path.class ? folder.resolve("none/file") : samples.get(type);
    return sample != null
        ? sample
        : Proxy.newProxyInstance(
            type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> null);
  }

  /** Options are new each time: a node that is started with these samples would write files. */
  private @Nullable Object receiver(Executable call) {
    Class<?> type = call.getDeclaringClass();
    return type == FencewireOptions.class ? new FencewireOptions() : samples.get(type);
  }

  /** What is thrown, or what the future fails with; null if there is no problem. */
  private @Nullable Throwable problem(Executable call, @Nullable Object... arguments) {
    Object result;
    try {
      result = call instanceof Method method
          ? method.invoke(receiver(call), arguments)
          : ((Constructor<?>) call).newInstance(arguments);
    } catch (InvocationTargetException thrown) {
      return call instanceof Method method && method.getReturnType() == Future.class
          ? new AssertionError("thrown", thrown.getCause())
          : thrown.getCause();
    } catch (ReflectiveOperationException problem) {
      throw new LinkageError(problem.getMessage(), problem);
    }
    result = result instanceof FileTransfer<?> transfer ? transfer.future() : result;
    return result instanceof Future<?> future
        ? await(future.transform(end -> Future.succeededFuture(end.cause())))
        : null;
  }
}
