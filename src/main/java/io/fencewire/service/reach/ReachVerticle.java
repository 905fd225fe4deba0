package io.fencewire.service.reach;

import io.fencewire.api.Message;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerRequest;
import io.fencewire.api.PeerStream;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.DirectMessage;
import io.fencewire.bus.message.DirectMessage.AnnounceService;
import io.fencewire.bus.message.DirectMessage.BypassRelay;
import io.fencewire.bus.message.DirectMessage.FindProviders;
import io.fencewire.bus.message.DirectMessage.Reach;
import io.fencewire.bus.message.DirectMessage.Searched;
import io.fencewire.bus.message.RoleAnswer.RoleStats;
import io.fencewire.bus.message.RoleAnswer.ServersAnswer;
import io.fencewire.bus.message.RoleQuestion;
import io.fencewire.bus.message.RoleQuestion.AskServers;
import io.fencewire.bus.message.ServerAnswer.ConnectAnswer;
import io.fencewire.peer.Budget;
import io.fencewire.peer.Direction;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.ServerId;
import io.fencewire.peer.Service;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.service.reach.ReachOptions.Tells;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.MessageConsumer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds ways for applications of this node to peers that are not connected, and passes on what
 * others have for its own peers. Nothing is sent while nobody asks.
 */
public final class ReachVerticle extends VerticleBase {
  private static final Logger LOG = LoggerFactory.getLogger(ReachVerticle.class);

  static final String CARDS = TopicMessage.OF_NODES + "cards";
  static final String PASS = TopicMessage.OF_NODES + "pass";
  private static final String COME = TopicMessage.OF_NODES + "come";

  /** Peers whose questions to the network are counted one by one. */
  private static final int ASKERS_MAX = 256;

  private final String node;
  private final PeerId self;
  private final ReachOptions options;
  private final Guests guests;

  // What others have this node do: ask the network for them, tell where it is, and dial them.
  private final Map<PeerId, Budget> questions = new HashMap<>();
  private final Budget ownCards = new Budget(1, 3);
  private final Budget dialsBack = new Budget(1, 3);

  @SuppressWarnings("NullAway.Init") // set by start()
  private PeerNetwork network;

  @SuppressWarnings("NullAway.Init")
  private NeighbourClient neighbours;

  @SuppressWarnings("NullAway.Init")
  private RouteFinder searches;

  @SuppressWarnings("NullAway.Init")
  private RelayService relay;

  @SuppressWarnings("NullAway.Init")
  private ProviderDiscovery handlers;

  private final Budget warnings = new Budget(1, 1);
  private long questionsRefused;
  private long errors;

  /** Reach for the node with this name and identity. */
  public ReachVerticle(String node, PeerId self, ReachOptions options, Guests guests) {
    this.node = node;
    this.self = self;
    this.options = options;
    this.guests = guests;
  }

  /** The servers for connections that are there for a request, and for no other reason. */
  public interface Guests {
    /** A peer comes by this stream, through another one. */
    void accept(PeerStream stream);

    /** Goes to a peer by this stream; answers once there is a LIVE connection, or none. */
    Future<ConnectAnswer> connect(PeerStream stream, PeerId peer);

    /** Dials a peer; answers once there is a LIVE connection, or none. */
    Future<ConnectAnswer> visit(ListenAddress address, PeerId peer);

    /** The servers that there are. */
    List<ServerId> servers();
  }

  @Override
  public Future<?> start() {
    network = PeerNetwork.of(vertx, node);
    neighbours = new NeighbourClient(network, self, RuntimeEnvironment.of(vertx));
    searches =
        new RouteFinder(context, network, neighbours, self, options.ask(), guests, this::publish);
    relay = new RelayService(
        vertx, options.passBytes(), this::onward, RuntimeEnvironment.of(vertx).nanoTime());
    NodeBus bus = new NodeBus(vertx, node);
    handlers = new ProviderDiscovery(context, bus, neighbours, self, options.ask(), this::publish);
    MessageConsumer<DirectMessage> wanted =
        bus.listen(bus.addresses().reach(), DirectMessage.class, this::find);
    MessageConsumer<RoleQuestion> figures = bus.listen(
        bus.addresses().reach(bus.jvm()),
        RoleQuestion.class,
        message -> NodeBus.answer(
            message,
            message.body() instanceof AskServers
                ? new ServersAnswer(guests.servers())
                : figures()));
    network.subscribe(CARDS).exceptionHandler(this::failed).handler(this::heard);
    network.onEvent(event -> {
      if (event instanceof PeerEvent.Connected now) {
        neighbours.changed();
        searches.connected(now.connection().peer(), now.connection().address().isThrough());
        handlers.connected();
      } else if (event instanceof PeerEvent.Disconnected) {
        neighbours.changed();
      }
    });
    return Future.all(
        wanted.completion(),
        figures.completion(),
        network.handle(NeighbourClient.QUESTIONS, this::answer),
        network.onStream(PASS, relay::pass),
        network.onStream(COME, guests::accept));
  }

  private void find(io.vertx.core.eventbus.Message<DirectMessage> message) {
    if (message.body() instanceof Reach reach) {
      (reach.isForSync()
              ? searches.reachForSync(reach.peer(), reach.millis() / 2)
              : searches.reach(reach.peer()))
          .onSuccess(reached -> NodeBus.answer(message, reached));
    } else if (message.body() instanceof BypassRelay bypass) {
      searches.bypassRelay(bypass.peer());
    } else if (message.body() instanceof AnnounceService announce) {
      if (options.ask() == ReachOptions.Ask.NETWORK) {
        offer(announce.service());
      }
    } else if (message.body() instanceof FindProviders providers) {
      handlers
          .find(providers)
          .onComplete(
              end -> NodeBus.answer(message, new Searched(end.succeeded() && end.result())));
    }
  }

  private RoleStats figures() {
    Map<String, Long> counters = new HashMap<>(relay.counters());
    counters.putAll(searches.counters());
    counters.put("questions_refused", questionsRefused);
    counters.put("errors", errors);
    return new RoleStats(Map.of("streams", relay.streams(), "searches", searches.size()), counters);
  }

  private long now() {
    return RuntimeEnvironment.of(vertx).nanoTime().getAsLong();
  }

  private static Buffer yes(boolean really) {
    return Buffer.buffer(new byte[] {(byte) (really ? 1 : 0)});
  }

  private Future<Buffer> answer(PeerRequest request) {
    ReachRequestCodec.Asked asked;
    try {
      asked = ReachRequestCodec.read(request.body());
    } catch (WireException problem) {
      return Future.failedFuture(problem);
    }
    return switch (asked.kind()) {
      case WHERE ->
        neighbours.all().map(all -> yes(options.passBytes() > 0 && all.contains(asked.peer())));
      case ASK_NETWORK ->
        askNetwork(request.from(), PeerRecord.question(Objects.requireNonNull(asked.peer())));
      case WHO_IS -> whoIs(request.from(), Objects.requireNonNull(asked.peer()));
      case WHERE_ARE_YOU -> neighbours.ownAddress().map(ReachRequestCodec::answer);
      case DIAL_ME -> dialBack(request.from());
      case DO_YOU ->
        handlers.isHere(Objects.requireNonNull(asked.wanted()).service()).map(ReachVerticle::yes);
      case ASK_NETWORK_WHO_DOES ->
        askNetwork(request.from(), Objects.requireNonNull(asked.wanted()).encode());
    };
  }

  private Future<PeerStream> onward(PeerId peer) {
    return neighbours
        .all()
        .compose(all -> all.contains(peer)
            ? network.openStream(peer, COME)
            : Future.failedFuture("the relay target is not connected"));
  }

  private Future<Buffer> whoIs(PeerId asker, PeerId peer) {
    boolean may = asker.equals(peer) || relay.joins(asker, peer);
    return may
        ? neighbours.addressOf(peer).map(ReachRequestCodec::answer)
        : Future.succeededFuture(Buffer.buffer());
  }

  /**
   * Dials a peer that can't dial us, at the address at which the relay sees it. A peer that could
   * name one itself would have us dial others.
   */
  private Future<Buffer> dialBack(PeerId peer) {
    if (dialsBack.isOver(now())) {
      return Future.succeededFuture(yes(false));
    }
    dialsBack.take(1, now());
    return neighbours
        .peers()
        .compose(all -> all.stream()
            .filter(NeighbourClient::isOne)
            .map(one -> one.connection().peer())
            .filter(relay -> all.stream()
                .anyMatch(one -> one.connection().peer().equals(peer)
                    && one.connection().address().isThrough(relay)))
            .findFirst()
            .map(relay -> neighbours
                .ask(relay, ReachRequestCodec.WHO_IS.of(peer))
                .compose(answer -> searches.dial(ReachRequestCodec.address(answer), peer)))
            .orElseGet(() -> Future.failedFuture("the peer is not connected through a relay")))
        .transform(end -> Future.succeededFuture(yes(end.succeeded())));
  }

  /** The question is in our name: no other node learns who asks. */
  private Future<Buffer> askNetwork(PeerId asker, byte[] question) {
    if (questions.size() > ASKERS_MAX) {
      questions.values().removeIf(budget -> !budget.isOver(now()) && budget.busyNanos(now()) == 0);
    }
    Budget budget = questions.computeIfAbsent(asker, none -> new Budget(1, 8));
    if (budget.isOver(now()) || questions.size() > 2 * ASKERS_MAX) {
      questionsRefused++;
      return Future.succeededFuture(yes(false));
    }
    budget.take(1, now());
    return publish(question).map(ReachVerticle::yes);
  }

  /** Completes with whether it was published. */
  private Future<Boolean> publish(byte[] body) {
    return network
        .publish(CARDS, Buffer.buffer(body))
        .onFailure(this::failed)
        .map(true)
        .otherwise(false);
  }

  /** Counts a failure that has no caller to be told. */
  private void failed(Throwable problem) {
    errors++;
    if (!warnings.isOver(now())) {
      warnings.take(1, now());
      LOG.warn(
          "{}: could not publish or receive a lookup message (failure {}): {}", node, errors, problem.toString());
    }
  }

  /** Somebody looks for a peer, or a peer tells where it is. */
  private void heard(Message<Buffer> message) {
    ByteReader in = new ByteReader(message.body().getBytes(), 0, message.body().length());
    try {
      int kind = in.u8("kind");
      if (kind == PeerRecord.CARD) {
        searches.told(message.author(), PeerRecord.decode(in));
      } else if (kind == ProviderQuery.OFFER) {
        Service service = ProviderQuery.readService(in);
        searches.told(message.author(), PeerRecord.decode(in));
        handlers.offered(message.author(), service);
      } else if (kind == ProviderQuery.QUESTION) {
        handlers.wanted(ProviderQuery.read(in), message.id().toString(), this::offer);
      } else if (kind == PeerRecord.QUESTION
          && self.equals(PeerId.of(in.array(PeerId.SIZE, "identity")))
          && !ownCards.isOver(now())) {
        ownCards.take(1, now());
        card().onSuccess(card -> publish(card.encode())).onFailure(this::failed);
      }
    } catch (WireException broken) {
      // a later version may say more
    }
  }

  private void offer(Service service) {
    card().onSuccess(card -> publish(ProviderQuery.offer(service, card))).onFailure(this::failed);
  }

  /** Peers that we have dialled can be dialled by others; of those that dialled us, some can. */
  private Future<PeerRecord> card() {
    return neighbours.peers().compose(all -> {
      Stream<PeerRoute> dialled = all.stream()
          .filter(
              one -> NeighbourClient.isOne(one) && one.connection().address().port() != 0)
          .sorted(Comparator.comparing(one -> one.connection().direction() != Direction.OUTBOUND))
          .map(one -> new PeerRoute(one.connection().peer(), one.connection().address()));
      return options.card() == Tells.ADDRESSES
          ? neighbours
              .ownAddress()
              .onFailure(this::failed)
              .otherwiseEmpty() // the relays still lead here
              .map(own -> own == null
                  ? new PeerRecord(dialled.toList())
                  : new PeerRecord(Stream.concat(Stream.of(new PeerRoute(null, own)), dialled)
                      .toList()))
          : Future.succeededFuture(new PeerRecord(dialled.toList()));
    });
  }
}
