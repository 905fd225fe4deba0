package io.fencewire.api;

import static io.fencewire.Ear.await;
import static io.fencewire.Ear.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.LoggedWarnings;
import io.fencewire.Node;
import io.fencewire.bus.NodeBus;
import io.fencewire.peer.Judgement;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.shareddata.Lock;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A callback of an undeployed verticle registers something. Its successor must not suffer. */
class LateRegistrationTest {
  private static final String TOPIC = "orders";
  private static final Buffer BODY = Buffer.buffer("x");
  private static final Codec<String> TEXT = Codec.of(Buffer::buffer, Buffer::toString);

  private final Vertx vertx = Vertx.vertx();
  private final Node node;
  private final PeerNetwork network;

  LateRegistrationTest(@TempDir Path folder) {
    node = await(Fencewire.start(
        vertx, new FencewireOptions().setName("shop").set("storage.directory", folder.toString())));
    network = node.network();
  }

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  @ParameterizedTest
  @EnumSource(names = {"EVENT_LOOP", "WORKER"})
  void aReaderIsRefused(ThreadingModel model) {
    Future<?> late = callOn(
        undeployed(model), () -> network.read(TOPIC, "billing", order -> Future.succeededFuture()));
    assertThat(failure(late)).hasMessageContaining("undeployed");

    Promise<Buffer> booked = Promise.promise();
    await(network.read(TOPIC, "billing", order -> {
      booked.complete(order.body());
      return Future.succeededFuture();
    }));
    await(network.publish(TOPIC, BODY));
    assertThat(await(booked.future())).isEqualTo(BODY);
  }

  @ParameterizedTest
  @EnumSource(names = {"EVENT_LOOP", "WORKER"})
  void handlersAndValidatorsAreRefused(ThreadingModel model) {
    for (Supplier<Future<?>> call : exclusiveCalls()) {
      assertThat(failure(callOn(undeployed(model), call))).hasMessageContaining("undeployed");
      await(call.get());
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"EVENT_LOOP", "WORKER"})
  void aRegistrationInFlightLeavesItsTopicFree(ThreadingModel model) {
    String address = new NodeBus(vertx, "shop").addresses().streams(TOPIC);
    Lock held = await(vertx.sharedData().getLocalLock(address));
    Context context = deployed(model);
    Future<?> late = callOn(context, () -> network.onStream(TOPIC, stream -> {}));
    await(callOn(context, Future::succeededFuture));

    await(vertx.undeploy(context.deploymentID()));
    held.release();

    assertThat(failure(late)).hasMessageContaining("undeployed");
    await(network.onStream(TOPIC, stream -> {}));
  }

  @Test
  void theFirstRefusalIsLogged() {
    try (LoggedWarnings warnings = new LoggedWarnings()) {
      await(callOn(undeployed(ThreadingModel.EVENT_LOOP), () -> {
        network.onEvent(event -> {});
        network.replay(TOPIC).handler(message -> {});
        return Future.succeededFuture();
      }));

      assertThat(warnings.lines())
          .filteredOn(line -> line.contains("undeployed"))
          .hasSize(1);
    }
  }

  @Test
  void aTableIsClosed() {
    Future<?> late = callOn(
        undeployed(ThreadingModel.EVENT_LOOP),
        () -> network.topic(TOPIC, TEXT).latest(Key::of).complete());

    assertThat(failure(late)).hasMessageContaining("closed");
  }

  @Test
  void subscriptionsAndListenersGetNothing() {
    List<Object> heard = new CopyOnWriteArrayList<>();
    Latest<String> table = network.topic(TOPIC, TEXT).latest(Key::of);
    Context context = undeployed(ThreadingModel.EVENT_LOOP);
    await(callOn(context, () -> {
      network.replay(TOPIC).handler(heard::add);
      network.onEvent(heard::add);
      network.onSyncStatus(heard::add);
      table.onChange(heard::add);
      return Future.succeededFuture();
    }));
    Promise<Latest.Change<String>> changed = Promise.promise();
    table.onChange(changed::tryComplete);

    await(network.publish(TOPIC, BODY));
    await(await(Fencewire.start(vertx)).network().connect(node.address()));
    await(changed.future());
    await(callOn(context, network::syncStatus));

    assertThat(heard).isEmpty();
  }

  private List<Supplier<Future<?>>> exclusiveCalls() {
    return List.of(
        () -> network.handle(TOPIC, request -> Future.succeededFuture(BODY)),
        () -> network.onStream(TOPIC, stream -> {}),
        () -> network.validate(TOPIC, message -> Future.succeededFuture(Judgement.ACCEPT)));
  }

  private Context deployed(ThreadingModel model) {
    Promise<Context> started = Promise.promise();
    await(vertx.deployVerticle(
        context -> {
          started.complete(context);
          return Future.succeededFuture();
        },
        new DeploymentOptions().setThreadingModel(model)));
    return await(started.future());
  }

  private Context undeployed(ThreadingModel model) {
    Context context = deployed(model);
    await(vertx.undeploy(context.deploymentID()));
    return context;
  }

  private static Future<?> callOn(Context context, Supplier<Future<?>> call) {
    Promise<Void> ended = Promise.promise();
    context.runOnContext(turn -> call.get().<Void>mapEmpty().onComplete(ended));
    return ended.future();
  }
}
