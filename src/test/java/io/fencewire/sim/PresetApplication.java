package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.MemoryStreams;
import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.DirectRequestOptions;
import io.fencewire.api.FileFetchOptions;
import io.fencewire.api.FilePublishOptions;
import io.fencewire.api.FileReference;
import io.fencewire.api.FileTransfer;
import io.fencewire.api.FileTransferException;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.Message;
import io.fencewire.api.MessageRejectedException;
import io.fencewire.api.NotReplicatedException;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerRequest;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.PublishedFile;
import io.fencewire.api.ReaderOptions;
import io.fencewire.api.RequestDeadline;
import io.fencewire.api.TopicPattern;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.HubRole;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The application on a {@link PresetHost}, in one run. It uses the public API alone, and writes what it sees into the ledger. */
final class PresetApplication {
  private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(15);

  final PeerNetwork peers;

  private final PresetFleet fleet;
  private final World world;
  private final PublicationLedger ledger;
  private final PresetHost host;
  private final SimContext context;
  private final Set<String> joinedGroups = new HashSet<>();
  private final List<PublicationLedger.Action> openCalls = new ArrayList<>();
  private boolean acceptsLoss;
  private boolean isStopped;

  PresetApplication(PresetFleet fleet, PresetHost host, SimContext context) {
    this.fleet = fleet;
    this.world = fleet.world;
    this.ledger = fleet.ledger;
    this.host = host;
    this.context = context;
    this.peers = PeerNetwork.of(vertx(), host.toString());
  }

  Vertx vertx() {
    return context.jvm().vertx();
  }

  void start() {
    switch (host.kind) {
      case DEVICE -> {
        read(PresetTopic.COMMANDS);
        openPrices();
        register(() -> peers.handle(PresetOwner.DEVICE_TOPIC, this::openDoor));
        if (fleet.hasFirmware) {
          read(PresetTopic.FIRMWARE);
        }
      }
      case OFFICE -> {
        if (host.handlesRequests) {
          register(() -> peers.handle(
              PresetOwner.OFFICE_TOPIC, request -> Future.succeededFuture(request.body())));
        }
      }
      case INSTANCE -> joinGroups();
      default -> {} // it runs as the program does, without an application
    }
  }

  void stop() {
    isStopped = true;
  }

  /** Runs an action on the application's event loop, unless that stops first. */
  void run(Runnable action) {
    context.post(() -> {
      if (!isStopped) {
        action.run();
      }
    });
  }

  /** A registration may fail on a broken machine, or while no hub has the group. It is then repeated. */
  private void register(Supplier<Future<?>> registration) {
    registration.get().onFailure(problem -> {
      told(problem);
      world.after(5 * SECOND, () -> run(() -> register(registration)));
    });
  }

  private void told(Throwable problem) {
    host.note(() -> "is told " + problem);
  }

  // Publishing.

  /** Publishes a message or a file, and perhaps waits for its copies. */
  Future<?> publish(Publication item, boolean waitsForCopies) {
    return publish(item, item.topic.of(host.member), waitsForCopies);
  }

  Future<?> publish(Publication item, String topic, boolean waitsForCopies) {
    long begunAt = world.now();
    Future<Receipt> result;
    if (item.topic.hasFiles) {
      FilePublishOptions options = new FilePublishOptions().setSize(item.size);
      result = peers
          .files(topic)
          .publish(
              new MemoryStreams.Source(item.content()),
              waitsForCopies ? options.setCopies(new PublishOptions()) : options)
          .future()
          .map(file -> new Receipt(file.id(), file.copies()));
    } else if (waitsForCopies) {
      result = peers
          .publishAndCount(topic, Buffer.buffer(item.content()), new PublishOptions())
          .map(published -> new Receipt(published.id(), published.copies()));
    } else {
      result = peers.publish(topic, Buffer.buffer(item.content())).map(id -> new Receipt(id, 0));
    }
    Future<Receipt> accepted = result.recover(
        problem -> problem instanceof NotReplicatedException stored && stored.id() != null
            ? Future.succeededFuture(new Receipt(stored.id(), 0))
            : Future.failedFuture(problem));
    return track(
            item.topic.hasFiles
                ? PublicationLedger.Action.PUBLISH_FILE
                : PublicationLedger.Action.PUBLISH_MESSAGE,
            accepted)
        .andThen(end -> published(item, begunAt, end));
  }

  /** Announces a file of this size, sends no byte of it, and gives up after a second. */
  void announceFile(PresetTopic topic, long size) {
    FileTransfer<?> transfer = peers
        .files(topic.of(host.member))
        .publish(
            new MemoryStreams.Source(new byte[0]).withoutEnd(),
            new FilePublishOptions().setSize(size));
    transfer.future().onFailure(this::told);
    world.after(SECOND, () -> run(transfer::cancel));
  }

  /** Publishes a file that the ledger does not know. */
  Future<PublishedFile> publishUnlisted(PresetTopic topic, byte[] content) {
    return peers
        .files(topic.of(host.member))
        .publish(
            new MemoryStreams.Source(content), new FilePublishOptions().setSize(content.length))
        .future();
  }

  private record Receipt(MessageId id, int copies) {}

  private void published(Publication item, long begunAt, AsyncResult<Receipt> end) {

    if (end.failed()) {
      host.note(() -> "can't publish " + item + ": " + end.cause());
      return;
    }
    Receipt receipt = end.result();
    host.note(() -> "has published " + item + " as " + MessageLedger.name(receipt.id) + ", with "
        + receipt.copies + " copies");
    item.accept(receipt.id, world.now());
    ledger.accepted.add(item);
    if (receipt.copies > 0) {
      ledger.flushes.add(new PublicationLedger.Flush(
          host, item, begunAt, world.now(), receipt.copies, 0, "", false));
    }
  }

  /** Flushes, unless a flush runs. After a reported loss, the next flush accepts that, as the manual says. */
  void flush() {
    if (isOpen(PublicationLedger.Action.FLUSH)) {
      return;
    }

    long begunAt = world.now();
    track(
            PublicationLedger.Action.FLUSH,
            peers.flushAndCount(
                acceptsLoss ? new PublishOptions().setAcceptLoss(true) : new PublishOptions()))
        .onComplete(end -> {
          host.note(() ->
              "its flush ends: " + (end.succeeded() ? end.result() + " copies" : end.cause()));
          if (end.succeeded()) {
            ledger.flushes.add(new PublicationLedger.Flush(
                host, null, begunAt, world.now(), end.result(), 0, "", acceptsLoss));
            acceptsLoss = false;
          } else if (end.cause() instanceof NotReplicatedException failure && !isStopped) {
            acceptsLoss |= failure.abandoned() > 0;
            ledger.flushes.add(new PublicationLedger.Flush(
                host,
                null,
                begunAt,
                world.now(),
                0,
                failure.abandoned(),
                failure.toString(),
                acceptsLoss));
          }
        });
  }

  /** Whether a call of this kind has not returned yet. */
  boolean isOpen(PublicationLedger.Action action) {
    return openCalls.contains(action);
  }

  /** Notes that a call has begun, and how it ends. */
  private <T> Future<T> track(PublicationLedger.Action action, Future<T> call) {
    long begunAt = world.now();
    openCalls.add(action);
    return call.andThen(end -> {
      openCalls.remove(action);
      ledger.ended(new PublicationLedger.Call(host, action), begunAt, world.now(), end.cause());
    });
  }

  /** Sends the office a request, which that returns. */
  void request() {
    long begunAt = world.now();
    Buffer body = Buffer.buffer(host + " at " + begunAt);
    track(
            PublicationLedger.Action.REQUEST,
            peers.request(fleet.office().id(), PresetOwner.OFFICE_TOPIC, body))
        .onComplete(reply -> {
          if (reply.failed()) {
            host.note(() -> "its request fails: " + reply.cause());
          } else if (!reply.result().equals(body)) {
            world.fail("PR8", host + " has got the reply to another request: " + reply.result());
          }
        });
  }

  /** Sends a device a request with a deadline, by its name if it has one. The body says when the time is over, and whom it is for. */
  Future<Buffer> requestDoor(PresetHost device, Duration timeout) {
    Buffer body =
        Buffer.buffer().appendLong(world.now() + timeout.toNanos()).appendString(device.member);
    DirectRequestOptions options =
        new DirectRequestOptions().setTimeout(timeout).setDeadline(true);
    return (fleet.owner == null
            ? peers.requestPeer(device.id(), PresetOwner.DEVICE_TOPIC, body, options)
            : peers.requestMember(device.member, PresetOwner.DEVICE_TOPIC, body, options))
        .onFailure(problem -> host.note(() -> "its request to " + device + " fails: " + problem));
  }

  /** PR29: no handler starts after the deadline, is promised more time than there is, or gets another member's request. */
  private Future<Buffer> openDoor(PeerRequest request) {
    long left = request.body().getLong(0) - world.now();
    long promised = RequestDeadline.current()
        .map(deadline -> deadline.remaining().toNanos())
        .orElse(Long.MAX_VALUE);
    String meant = request.body().getString(Long.BYTES, request.body().length());
    if (left <= 0 || promised > left || !meant.equals(host.member)) {
      world.fail(
          "PR29",
          host + " starts a request for " + meant + " with " + left + " ns left, and is told of "
              + promised + " ns");
    }
    return Future.succeededFuture(request.body());
  }

  // Receiving.

  private void read(PresetTopic topic) {
    ConsumerHistory reader = ledger.of(host, topic);
    ReaderOptions options = new ReaderOptions()
        .setExceptionHandler(this::told)
        .setGapHandler(gap -> {
          host.note(() -> reader + " has " + gap);
          reader.gap(gap, world.now());
        });
    register(() -> peers.read(topic.of(fleet.office().member), reader.name, options, message -> {
      reader.called(message.id(), world.now());
      return receive(reader, message);
    }));
  }

  private void openPrices() {
    ConsumerHistory table = ledger.of(host, PresetTopic.PRICES);
    Latest<Buffer> prices = peers
        .topic(PresetTopic.PRICES.of(fleet.office().member))
        .latest(body -> Key.of(Publication.keyOf(body.getInt(0))));
    prices.onChange(change -> {
      // A member that is being removed may not read its table.
      Message<Buffer> message = host.isRemoved() ? null : prices.message(change.key());
      Publication price =
          message == null ? null : identify(table, message.id(), message.body().getBytes());
      if (message != null && price != null) {
        table.called(message.id(), world.now());
        table.handled(message.id());
        ledger.accepted.stream()
            .filter(one -> one.topic == PresetTopic.PRICES
                && one.serial < price.serial
                && Publication.keyOf(one.serial).equals(change.key()))
            .forEach(table::skip);
      }
    });
  }

  /** Becomes an instance of each group that it has not joined yet. */
  void joinGroups() {
    ConsumerOptions options =
        new ConsumerOptions().setConcurrency(4).setExceptionHandler(this::told);
    if (fleet.owner == null) {
      options.setHubs(fleet.everyHub().map(PresetHost::id).toArray(PeerId[]::new));
    } else {
      options.setHubRole(HubRole.USUAL_NAME);
    }
    for (ConsumerHistory group : ledger.consumers) {
      if (group.device == null && joinedGroups.add(group.name)) {
        String name = group.name;
        register(() -> peers
            .topics(TopicPattern.of(group.topic.pattern()))
            .consume(name, options, message -> work(name, message)));
      }
    }
  }

  private Future<Void> work(String name, Message<Buffer> message) {
    ConsumerHistory group = ledger.group(name);
    if (group == null) { // the operator is removing it; it keeps its offsets if it is added again
      ledger.audit.handled(message.id());
      return Future.succeededFuture();
    }
    group.called(message.id(), world.now());
    if (fleet.hangingInstances.contains(host)) {
      host.note(() -> "never returns from " + MessageLedger.name(message.id()));
      return Promise.<Void>promise().future();
    }
    return receive(group, message);
  }

  private Future<Void> receive(ConsumerHistory consumer, Message<Buffer> message) {
    Future<byte[]> content = consumer.topic.hasFiles
        ? fetch(consumer, message)
        : Future.succeededFuture(message.body().getBytes());
    return content.compose(bytes -> handle(consumer, message.id(), bytes));
  }

  private Future<byte[]> fetch(ConsumerHistory consumer, Message<Buffer> message) {
    long begunAt = world.now();
    MemoryStreams.Sink sink = new MemoryStreams.Sink();
    return peers
        .files(message.topic())
        .fetch(
            FileReference.codec().decode(message.body()),
            sink,
            new FileFetchOptions().setTimeout(FETCH_TIMEOUT))
        .future()
        .map(fetched -> sink.bytes())
        .recover(problem -> {
          host.note(() -> "can't fetch " + MessageLedger.name(message.id()) + ": " + problem);
          boolean lacksRoom = problem instanceof FileTransferException refusal
              && refusal.reason() == FileTransferException.Reason.QUOTA
              && (host.isDiskFull() || String.valueOf(refusal.getMessage()).contains("outbox"));
          if (lacksRoom || fleet.everyHub().noneMatch(hub -> fleet.reaches(host, hub))) {
            consumer.excusedFetchAt = world.now();
          }
          if (problem instanceof FileTransferException failure
              && failure.reason() == FileTransferException.Reason.NOT_FOUND) {
            new EvictionChecker(fleet).checkGone(host, consumer, message.id(), begunAt);
            if (consumer.device != null) { // the monitor lists only the dead letters of groups
              consumer.deadLetter(message.id(), world.now());
            }
            return Future.failedFuture(problem);
          }
          return Future.failedFuture(SimContext.INJECTED);
        });
  }

  private Future<Void> handle(ConsumerHistory consumer, MessageId id, byte[] content) {
    Publication item = identify(consumer, id, content);
    if (item != null && item.isPoison && item.serial % 2 == 0) {
      return Future.failedFuture(new MessageRejectedException(SimContext.INJECTED));
    }
    if (item == null || item.isPoison) {
      return Future.failedFuture(SimContext.INJECTED);
    }
    host.note(() -> consumer + " handles " + item);
    consumer.handled(id);
    return Future.succeededFuture();
  }

  /** PR8: an application gets only what was published, with its id and all its bytes. */
  private @Nullable Publication identify(ConsumerHistory consumer, MessageId id, byte[] content) {
    Publication item = ledger.find(Publication.serialOf(content));
    boolean isRight = item != null
        && item.topic == consumer.topic
        && item.author.id().equals(id.log().author())
        && (item.acceptedAt() == Long.MAX_VALUE || item.id().equals(id))
        && Arrays.equals(content, item.content());
    if (!isRight) {
      world.fail(
          "PR8",
          consumer + " gets " + MessageLedger.name(id)
              + " with bytes that were not published under that id");
    }
    return isRight ? item : null;
  }
}
