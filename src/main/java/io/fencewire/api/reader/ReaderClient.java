package io.fencewire.api.reader;

import io.fencewire.api.Codec;
import io.fencewire.api.Message;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.ReaderAdmin;
import io.fencewire.api.ReaderStatus;
import io.fencewire.api.client.ApiAccess;
import io.fencewire.api.client.ArgumentCheck;
import io.fencewire.api.client.EnvelopeCodec;
import io.fencewire.api.client.PermissionCheck;
import io.fencewire.api.subscription.MessageSubscription;
import io.fencewire.api.subscription.SubscriptionStart;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.ReaderOffsets;
import io.fencewire.bus.message.ReaderCommand;
import io.fencewire.bus.message.ReaderMessage;
import io.fencewire.bus.message.ReaderMessage.GapList;
import io.fencewire.bus.message.ReaderMessage.KnownReader;
import io.fencewire.bus.message.ReaderMessage.KnownReaders;
import io.fencewire.bus.message.ReaderMessage.ReaderCall;
import io.fencewire.peer.Gap;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.TopicMessage;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The calls of {@link PeerNetwork} that concern named readers. */
public final class ReaderClient {
  private static final int NAME_MAX = 255;

  private final Vertx vertx;
  private final NodeBus bus;

  public ReaderClient(Vertx vertx, NodeBus bus) {
    this.vertx = vertx;
    this.bus = bus;
  }

  public <T> Future<Subscription> read(
      String topic,
      String name,
      Codec<T> codec,
      BiConsumer<PeerId, Throwable> unreadable,
      ReaderSettings how,
      DispatchPolicy dispatch,
      Function<List<Message<T>>, Future<Void>> handler) {
    return bus.call(() -> {
      check(topic, name);

      // A group waits for its right. Only a running hub can get the policy that grants it.
      if (!dispatch.target().isRemote()) {
        PermissionCheck.requireToRead(bus, topic);
        GroupReaderRegistry.requireNoGroup(vertx, bus.addresses().node(), topic, name);
      }
      ReaderHandler<T> application = new ReaderHandler<>(
          topic,
          name,
          codec,
          handler,
          how.gaps(),
          unreadable,
          how.retryPolicy(),
          dispatch,
          how.voidDelegate(),
          new AttemptLogLimiter());
      ReaderClaimExchange claims = new ReaderClaimExchange(vertx, bus, topic, name);
      return new ReaderRegistration(
              vertx,
              claims,
              dispatch.target(),
              timeoutMillis -> callNode(() ->
                  ReaderOffsets.of(vertx, bus).open(topic, name, how.isFromNow(), timeoutMillis)),
              (context, bookmark) -> new DurableReader<>(
                  context,
                  bus,
                  new MessageSubscription<>(
                          vertx, bus, topic, SubscriptionStart.BEGINNING, EnvelopeCodec.RAW)
                      .ofReader(name)
                      .exceptionHandler(how.exceptionHandler())
                      .expiredHandler(how.expiredHandler())
                      .delegateExpiry(how.expiryDelegate())
                      .statusHandler(how.statusHandler()),
                  bookmark,
                  application,
                  claims::hasClaim))
          .start();
    });
  }

  public Future<List<ReaderStatus>> list() {
    return known()
        .map(all -> all.stream()
            .map(one -> new ReaderStatus(one.topic(), one.name(), one.lag(), one.isReading()))
            .toList());
  }

  public Future<List<KnownReader>> known() {
    return callNode(() -> ReaderOffsets.of(vertx, bus)
        .call(new ReaderCall("", "", new ReaderCommand.ListReaders()))
        .map(reply -> ((KnownReaders) reply).readers()));
  }

  public Future<List<Gap>> skipped(String topic, String name) {
    return call(topic, name, ReaderCommand.ListGaps::new).map(reply -> ((GapList) reply).gaps());
  }

  public Future<Void> delete(String topic, String name) {
    return call(topic, name, ReaderCommand.Delete::new).mapEmpty();
  }

  /** Completes with whether the group has taken over the offsets of its earlier topic or pattern. */
  public Future<Boolean> adoptAsGroup(String topic, String name, boolean hasStandbys) {
    return call(topic, name, () -> new ReaderCommand.AdoptAsGroup(hasStandbys))
        .map(reply -> ((ReaderMessage.Done) reply).count() > 0);
  }

  /** The function with which a {@link ReaderAdmin} sends its commands. */
  public Function<Supplier<ReaderCommand>, Future<ReaderMessage>> admin(String topic, String name) {
    check(topic, name);
    return command -> call(topic, name, command);
  }

  private Future<ReaderMessage> call(String topic, String name, Supplier<ReaderCommand> command) {
    return callNode(() -> {
      check(topic, name);
      return ReaderOffsets.of(vertx, bus).call(new ReaderCall(topic, name, command.get()));
    });
  }

  private <T extends @Nullable Object> Future<T> callNode(Supplier<Future<T>> call) {
    return bus.call(call)
        .recover(problem -> Future.failedFuture(
            problem instanceof ReaderOffsets.NoNodeException
                ? ApiAccess.get().nodeNotRunning(String.valueOf(problem.getMessage()))
                : problem));
  }

  private static void check(String topic, String name) {
    TopicMessage.check(topic);
    int length = ArgumentCheck.given(name, "reader name").getBytes(StandardCharsets.UTF_8).length;
    if (length < 1 || length > NAME_MAX) {
      throw new IllegalArgumentException(
          "the name of a reader has 1 to " + NAME_MAX + " bytes of UTF-8, not " + length);
    }
  }
}
