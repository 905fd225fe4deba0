package io.fencewire.gossip;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.ServerClient;
import io.fencewire.bus.message.BlobMessage;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.Delivery;
import io.fencewire.bus.message.GossipCommand.Deduplicated;
import io.fencewire.bus.message.GossipCommand.Frames;
import io.fencewire.bus.message.GossipCommand.MessagesExpired;
import io.fencewire.bus.message.GossipCommand.Publish;
import io.fencewire.bus.message.GossipCommand.Subscribe;
import io.fencewire.bus.message.GossipCommand.Took;
import io.fencewire.bus.message.GossipCommand.Unsubscribe;
import io.fencewire.bus.message.HistoryMessage;
import io.fencewire.bus.message.HubDrainMessage;
import io.fencewire.bus.message.MemberMessage;
import io.fencewire.bus.message.RoleAnswer;
import io.fencewire.bus.message.RoleMessage;
import io.fencewire.bus.message.RoleQuestion;
import io.fencewire.bus.message.RoleQuestion.AskServers;
import io.fencewire.bus.message.StoreMessage;
import io.fencewire.bus.message.StoreMessage.ListTopics;
import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.SyncMessage.AskStatus;
import io.fencewire.bus.message.SyncMessage.AwaitCopies;
import io.fencewire.bus.message.SyncMessage.CopyResult;
import io.fencewire.bus.message.SyncMessage.NodeStatus;
import io.fencewire.peer.Budget;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Direction;
import io.fencewire.peer.Role;
import io.fencewire.peer.RoleInstance;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.storage.journal.DiskJournal;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.eventbus.Message;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns each record that the gossip role gets on the bus into calls of the engine, and answers it. */
final class GossipBusHandler {
  private static final Logger LOG = LoggerFactory.getLogger(GossipVerticle.class);

  private static final long WARNING_SECONDS = 60;
  private static final int WILDCARD_WARNINGS_MAX = 100;

  private final Set<String> wildcardTopics = new HashSet<>();
  private final Budget warnings = new Budget(1, 1);
  private final Map<Class<?>, Route<BusRecord>> routes = new HashMap<>();
  private final String node;
  private final LinkRegistry links;
  private final NodeBus bus;
  private final RoleInstance self;
  private final GossipOptions options;
  private final boolean isPrivate;
  private final @Nullable DiskJournal journal;
  private final GossipEngine gossip;
  private final ServerClient servers;
  private final LingerTimer linger;
  private final ReplicationAdapter adapter;
  private final RevocationNotifier revocations;
  private final LongSupplier wallMillis;

  GossipBusHandler(
      NodeBus bus,
      RoleInstance self,
      GossipOptions options,
      boolean isPrivate,
      String hubRole,
      @Nullable DiskJournal journal,
      GossipEngine gossip,
      ServerClient servers,
      LingerTimer linger,
      ReplicationAdapter adapter,
      RevocationNotifier revocations,
      LongSupplier wallMillis,
      SiblingLinks siblings,
      Supplier<BusRecord> stats) {
    this.bus = bus;
    this.self = self;
    this.options = options;
    this.isPrivate = isPrivate;
    this.journal = journal;
    this.gossip = gossip;
    this.servers = servers;
    this.linger = linger;
    this.adapter = adapter;
    this.revocations = revocations;
    this.wallMillis = wallMillis;
    this.node = bus.addresses().node();
    this.links = gossip.links();

    // From servers and other instances.
    on(RoleMessage.Arrivals.class, this::arrived);
    on(RoleMessage.Prepare.class, this::prepare);
    onEvent(RoleMessage.Promoted.class, (event, now) -> links.promoted(event.token(), now));
    onEvent(RoleMessage.Ended.class, (event, now) -> links.ended(event.token(), now));
    onEvent(
        RoleMessage.Responsiveness.class,
        (event, now) -> links.setResponsive(event.connection().token(), event.isResponsive()));
    onEvent(RoleMessage.Snapshot.class, this::reconcile);
    onEvent(Frames.class, (frames, now) -> siblings.heard(frames, links, now));
    onEvent(
        SyncMessage.UplinkChoice.class,
        (choice, now) -> bus.publish(
            bus.addresses().role(Role.REFRESH), gossip.chooseUplinks(choice, bus.jvm())));
    onEvent(SyncMessage.ConfiguredPeers.class, (known, now) -> gossip.setConfiguredPeers(known));
    on(RoleQuestion.AskHeard.class, this::awaitDelivery);
    on(
        BlobMessage.AskBacklog.class,
        (ask, message, now) -> NodeBus.answer(
            message,
            new BlobMessage.Backlog(gossip.replication().backlogs().needed(ask.messages()))));
    on(
        BlobMessage.AskHandled.class,
        (ask, message, now) -> NodeBus.answer(
            message,
            new BlobMessage.HandledState(
                gossip.replication().backlogs().isHandled(ask.topic(), ask.message()))));
    on(
        BlobMessage.AskGroupHubs.class,
        (ask, message, now) -> NodeBus.answer(
            message,
            new BlobMessage.Hubs(
                gossip.replication().backlogs().hubsNeeding(ask.topic(), ask.asker()))));
    on(
        BlobMessage.AskConfiguredHubs.class,
        (ask, message, now) ->
            NodeBus.answer(message, new BlobMessage.Hubs(gossip.replication().configuredHubs())));
    on(
        BlobMessage.AskFileCopies.class,
        (ask, message, now) -> NodeBus.answer(
            message,
            new BlobMessage.FileCopyList(ask.files().stream()
                .map(gossip.replication().copies()::copiesOf)
                .toList())));
    onQuery(RoleQuestion.AskLinger.class, () -> new RoleAnswer.LingerAnswer(linger.awaitPeer()));

    // From applications.
    on(Publish.class, this::publish);
    on(
        RoleQuestion.AskWriter.class,
        (ask, message, now) -> NodeBus.answer(
            message, new RoleAnswer.Here(siblings.writerOf(ask.topic(), ask.without()), 0)));
    onQuery(
        RoleQuestion.AskHubRole.class,
        () -> new RoleAnswer.HubRoleAnswer(isPrivate ? hubRole : ""));
    onQuery(
        RoleQuestion.AskDirectory.class,
        () -> new RoleAnswer.DirectoryAnswer(
            journal == null ? "" : Objects.toString(journal.options().folder(), "")));
    on(HistoryMessage.AskKept.class, this::awaitStored);
    on(AwaitCopies.class, this::awaitCopies);
    on(RoleQuestion.AskReceipt.class, this::awaitReceipt);
    on(Subscribe.class, this::subscribe);
    on(Took.class, this::grantCredit);
    on(
        Deduplicated.class,
        (report, message, now) -> gossip.items().dropped(report.topic(), report.count()));
    on(MessagesExpired.class, (report, message, now) -> gossip.countExpired(report.count()));
    on(Unsubscribe.class, this::unsubscribe);
    on(HistoryMessage.Forget.class, this::forget);

    // Queries.
    on(ListTopics.class, this::listTopics);
    on(MemberMessage.AskRevoked.class, this::listRevoked);
    on(
        StoreMessage.AskRefused.class,
        (ask, message, now) -> NodeBus.answer(
            message,
            new StoreMessage.Refused(!gossip
                .replication()
                .store()
                .verdicts()
                .apply(ask.batch())
                .verdicts()
                .isAccepted(ask.index()))));
    onQuery(
        StoreMessage.ListWaits.class,
        () -> new StoreMessage.WaitList(
            gossip.replication().backlogs().statuses(),
            gossip.replication().cursors().waits()));
    onQuery(
        AskStatus.class,
        () -> new NodeStatus(bus.jvm(), gossip.replication().cursors().status()));
    onQuery(AskServers.class, () -> new RoleAnswer.ServersAnswer(servers.servers()));
    onQuery(
        RoleQuestion.AskTopics.class,
        () -> new RoleAnswer.TopicsAnswer(
            gossip.topics().delivered(), gossip.topics().others()));
    onQuery(RoleQuestion.AskStats.class, stats);
  }

  private interface Route<T> {
    void handle(T record, Message<BusRecord> message, long now);
  }

  private <T extends Record & BusRecord> void on(Class<T> type, Route<T> route) {
    routes.put(type, (record, message, now) -> route.handle(type.cast(record), message, now));
  }

  private <T extends Record & BusRecord> void onEvent(Class<T> type, ObjLongConsumer<T> handler) {
    on(type, (record, message, now) -> handler.accept(record, now));
  }

  private <T extends Record & BusRecord> void onQuery(Class<T> type, Supplier<BusRecord> answer) {
    on(type, (record, message, now) -> NodeBus.answer(message, answer.get()));
  }

  /** Handles a record within a turn. A sync message without a route is for replication. */
  void handle(Message<BusRecord> message, long now) {
    BusRecord record = message.body();
    if (record instanceof RoleMessage said
        && !servers.heard(said)
        && said instanceof RoleMessage.Snapshot) {
      return; // it is out of date
    }
    Route<BusRecord> route = routes.get(record.getClass());
    if (route != null) {
      route.handle(record, message, now);
    } else if (record instanceof HubDrainMessage command) {
      NodeBus.answer(message, gossip.replication().hubs().drain(command));
    } else if (record instanceof SyncMessage sync) {
      gossip.replication().handle(sync, reply -> NodeBus.answer(message, reply));
    }
  }

  private void arrived(RoleMessage.Arrivals arrivals, Message<BusRecord> message, long now) {
    arrivals.all().forEach(one -> links.received(one.token(), one.message(), one.total(), now));
    arrivals.written().forEach(links::arrived);
    arrivals.links().forEach((token, status) -> links.measured(token, status, now));
    arrivals.refused().forEach(refused -> links.refused(refused, now));
  }

  private void prepare(RoleMessage.Prepare prepare, Message<BusRecord> message, long now) {
    ConnectionToken token = prepare.connection().token();
    links.prepared(prepare.connection(), prepare.issuer(), prepare.lease());
    if (prepare.isEdge()) {
      links.preparedEdge(token);
    } else if (options.carry() == GossipOptions.Carry.SITE
        && prepare.connection().direction() == Direction.INBOUND
        && Objects.requireNonNull(links.of(prepare.connection().peer())).filter() == null
        && !warnings.isOver(now)) {
      warnings.take(WARNING_SECONDS, now);
      LOG.warn(
          "{}: {} has dialled this gateway, but is no edge node, so its topics are not forwarded."
              + " If it is a device, set gossip.edge = true there."
              + " If it is a hub, let the gateway dial it instead",
          node,
          prepare.connection().peer().brief());
    }
    NodeBus.answer(message, new RoleAnswer.Prepared(token, prepare.lease()));
  }

  private void reconcile(RoleMessage.Snapshot snapshot, long now) {
    links.reconciled(snapshot.serverId(), snapshot.holdings(), now);
    if (gossip.filters().servesFailover()) {
      bus.publish(bus.addresses().role(Role.REFRESH), new SyncMessage.ServesFailover());
    }
  }

  private void publish(Publish command, Message<BusRecord> message, long now) {
    linger.published(command.topic());
    boolean isStored = journal != null && !command.topic().startsWith(TopicMessage.OF_NODES);
    gossip.publish(
        command,
        wallMillis.getAsLong(),
        published -> NodeBus.answer(message, published.writtenBy(self, isStored)));
  }

  private void awaitStored(HistoryMessage.AskKept asked, Message<BusRecord> message, long now) {
    DiskJournal disk = Objects.requireNonNull(journal, "storage.directory is not set");
    disk.whenStored(asked.first(), failure -> {
      if (failure.isEmpty() || !disk.options().requireDisk()) {
        NodeBus.answer(message, new RoleAnswer.Taken());
      } else {
        NodeBus.fail(
            message,
            failure.equals(DiskJournal.DROPPED) ? HistoryMessage.AskKept.DROPPED : 0,
            failure);
      }
    });
  }

  private void awaitCopies(AwaitCopies command, Message<BusRecord> message, long now) {
    if (options.signs()) {
      gossip.replication().handle(command, reply -> NodeBus.answer(message, reply));
    } else {
      NodeBus.answer(
          message,
          new CopyResult("nodes of an Aleo network send no acknowledgements", 0, 0, 0, List.of()));
    }
  }

  private void forget(HistoryMessage.Forget forget, Message<BusRecord> message, long now) {
    gossip.forget(forget.topic());
    NodeBus.answer(message, new RoleAnswer.Taken());
  }

  private void subscribe(Subscribe asked, Message<BusRecord> message, long now) {
    warnOfWildcard(asked.topic());
    String problem = TopicSelector.isPattern(asked.topic())
        ? ""
        : options.form().problem(asked.topic(), List.of());
    if (!problem.isEmpty()) {
      LOG.warn(
          "{}: the subscription to topic '{}' will receive no messages: {}",
          node,
          TopicMessage.printable(TopicSelector.text(asked.topic())),
          problem);
    }
    gossip.subscribe(asked, now);
    NodeBus.answer(message, new RoleAnswer.Here(self, now, isPrivate));
  }

  private void warnOfWildcard(String topic) {
    String pattern = TopicSelector.respell(topic);
    if (pattern.contains("*")
        && !TopicMessage.isInternal(topic)
        && wildcardTopics.size() < WILDCARD_WARNINGS_MAX
        && wildcardTopics.add(topic)) {
      LOG.warn(
          "{}: '{}' is read as one literal topic. To match several, use"
              + " network.topics(TopicPattern.of(\"{}\")), or \"pattern\" in JSON",
          node,
          topic,
          pattern);
    }
  }

  private void grantCredit(Took took, Message<BusRecord> message, long now) {
    if (!gossip.taken(took, now)) {
      bus.tell( // it has to subscribe again
          bus.addresses().subscriber(took.id()),
          new Delivery(took.id(), took.attempt(), 0, List.of()));
    }
  }

  private void unsubscribe(Unsubscribe gone, Message<BusRecord> message, long now) {
    gossip.unsubscribe(gone.id());
    NodeBus.answer(message, new RoleAnswer.Taken());
  }

  private void listRevoked(MemberMessage.AskRevoked query, Message<BusRecord> message, long now) {
    List<LogRange> revoked = gossip.replication().revoked(query.selector());
    if (revoked == null || !revocations.isIdle()) {
      NodeBus.fail(message, NodeBus.BUSY, "the directory is applying a new policy");
    } else {
      NodeBus.answer(message, new MemberMessage.Invalidated(revoked));
    }
  }

  private void listTopics(ListTopics query, Message<BusRecord> message, long now) {
    JournalOptions disk = journal == null ? null : journal.options();
    adapter
        .addDiskSizes(new TopicLister(gossip, options.journalBytes(), disk).list(query))
        .onSuccess(page -> NodeBus.answer(message, page))
        .onFailure(problem -> NodeBus.fail(message, 0, "can't read the index: " + problem));
  }

  private void awaitDelivery(RoleQuestion.AskHeard asked, Message<BusRecord> message, long now) {
    linger.awaitBriefly().onSuccess(isOver -> {
      links.part(); // else a steady publisher would always have messages in flight
      NodeBus.answer(message, isOver ? new RoleAnswer.Taken() : new RoleAnswer.Here(self, now));
    });
  }

  private void awaitReceipt(RoleQuestion.AskReceipt asked, Message<BusRecord> message, long now) {
    linger
        .await()
        .onComplete(over -> NodeBus.answer(
            message,
            new RoleAnswer.ReceiptAnswer(
                gossip.replication().copies().receipt(asked.log(), asked.number()))));
  }
}
