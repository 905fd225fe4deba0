package io.fencewire.service.reach;

import io.fencewire.api.PeerStatus;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.SingleTimer;
import io.fencewire.bus.message.ApplicationQuestion.Knock;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.DirectMessage.AnnounceService;
import io.fencewire.bus.message.DirectMessage.AskService;
import io.fencewire.bus.message.DirectMessage.FindProviders;
import io.fencewire.bus.message.DirectMessage.Provides;
import io.fencewire.bus.message.DirectMessage.SearchOverheard;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Service;
import io.fencewire.policy.PolicyState;
import io.fencewire.service.reach.ReachOptions.Ask;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the nodes that provide a service: this node, its neighbours, or any other. It also replies
 * to the queries of other nodes.
 */
final class ProviderDiscovery {
  private static final long PROBE_MILLIS = 500;

  /** How long a received offer is cached. */
  private static final long AGE_NANOS = 600_000_000_000L;

  private static final int CACHE_MAX = 10_000;

  /** How many neighbours are asked in sequence to publish a query. */
  private static final int PUBLISHERS_MAX = 2;

  /** A query that was published this recently is not repeated. */
  private static final long RECENT_NANOS = 1_000_000_000L;

  private final Context context;
  private final NodeBus bus;
  private final NeighbourClient neighbours;
  private final PeerId self;
  private final Ask ask;
  private final Function<byte[], Future<Boolean>> publish;
  private final DiscoveryReplySuppressor suppressor = new DiscoveryReplySuppressor();
  private final Map<Provider, Long> cachedOffers = new BoundedMap<>(CACHE_MAX);
  private final Map<ProviderQuery, Long> recentQueries = new BoundedMap<>(CACHE_MAX);

  private final Set<RunningSearch> searches = new LinkedHashSet<>();

  private long peersSeen;

  private record Provider(PeerId peer, Service service) {}

  ProviderDiscovery(
      Context context,
      NodeBus bus,
      NeighbourClient neighbours,
      PeerId self,
      Ask ask,
      Function<byte[], Future<Boolean>> publish) {
    this.context = context;
    this.bus = bus;
    this.neighbours = neighbours;
    this.self = self;
    this.ask = ask;
    this.publish = publish;
  }

  private long now() {
    return RuntimeEnvironment.of(context.owner()).nanoTime().getAsLong();
  }

  /** Whether an application of this node provides the service, in any JVM. */
  Future<Boolean> isHere(Service service) {
    if (ProviderQuery.isOfHistory(service)) {
      return ofHistory(service).map(all -> !all.isEmpty());
    }
    if (!mayProvide(self, service)) {
      return Future.succeededFuture(false);
    }
    String handler = service.isStream()
        ? bus.addresses().streams(service.topic())
        : bus.addresses().handler(service.topic());
    Future<Knock> answer = bus.askNear(handler, new Knock(), PROBE_MILLIS, Knock.class);
    return answer.map(true).otherwise(NodeBus::isTimeout); // a slow handler is still a handler
  }

  /** The server checks it again before a request leaves. */
  private boolean mayProvide(PeerId node, Service service) {
    PolicyState policy = bus.policy();
    // The policy does not know the name of an edge offer. So check the right of a replica.
    Service meant =
        service.topic().startsWith(FindProviders.EDGE) ? FindProviders.REPLICA : service;
    return policy == null || policy.handlerDenial(node, meant.topic()) == null;
  }

  /** A JVM with a store may have no server, and so no reach verticle. */
  private Stream<NodeBus.RemoteListener> histories() {
    return bus.members().stream()
        .sorted()
        .map(jvm -> new NodeBus.RemoteListener(jvm, bus.addresses().history(jvm)));
  }

  // Queries of other nodes.

  /** The offers that answer this query will reach this node. */
  void overheard(ProviderQuery wanted) {
    recentQueries.put(wanted, now());
  }

  /**
   * Handles a network-wide query.
   *
   * @param queryId the id of the query's message
   * @param offer publishes that this node provides the service
   */
  void wanted(ProviderQuery wanted, String queryId, Consumer<Service> offer) {
    if (wanted.odds() == FindProviders.NOBODY) {
      return;
    }
    if (ProviderQuery.isOfHistory(wanted.service()) && wanted.odds() < FindProviders.OTHERS) {
      histories().forEach(one -> bus.tell(one, new SearchOverheard(wanted.service())));
    }
    if (wanted.odds() >= 0 && !DiscoveryReplySuppressor.isSampled(self, queryId, wanted.odds())) {
      return;
    }
    long before = suppressor.offerCount(wanted.service());
    long millis = 1
        + DiscoveryReplySuppressor.pause(
                RuntimeEnvironment.of(context.owner()).random().nextDouble())
            / 1_000_000;
    Future<List<Service>> provided = ProviderQuery.isOfHistory(wanted.service())
        ? ofHistory(wanted.service())
        : isHere(wanted.service()).map(isHere -> isHere ? List.of(wanted.service()) : List.of());
    provided.onSuccess(services -> services.forEach(service -> {
      long since = service.equals(wanted.service()) ? before : suppressor.offerCount(service);
      context.owner().setTimer(millis, due -> {
        if (suppressor.shouldReply(new ProviderQuery(service, wanted.odds()), since, now())) {
          offer.accept(service);
        }
      });
    }));
  }

  /** What the node's stores offer for a service. One that is slow or fails offers that service. */
  private Future<List<Service>> ofHistory(Service service) {
    List<Future<List<Service>>> replies = histories()
        .map(one -> bus.ask(one, new AskService(service), PROBE_MILLIS, BusRecord.class)
            .map(reply -> List.of(reply instanceof AnnounceService own ? own.service() : service))
            .otherwise(problem ->
                NodeBus.failure(problem) == Failure.NO_HANDLER ? List.of() : List.of(service)))
        .toList();
    return Future.all(replies)
        .map(all ->
            replies.stream().flatMap(one -> one.result().stream()).distinct().toList());
  }

  /** Handles a node's network-wide offer of a service. */
  void offered(PeerId peer, Service service) {
    suppressor.offerReceived(service);
    if (ProviderQuery.isOfHistory(service)) { // it has a cache of its own
      histories().forEach(one -> report(one, peer, service, true));
      return;
    }
    Provider provider = new Provider(peer, service);
    cachedOffers.remove(provider);
    cachedOffers.put(provider, now());
    String work = bus.addresses().work(bus.jvm());
    report(new NodeBus.RemoteListener(bus.jvm(), work), peer, service, true);
    for (RunningSearch running : searches) {
      if (running.wanted.service().equals(service) && !running.wanted.address().equals(work)) {
        report(running.wanted, peer, true);
      }
    }
  }

  // Searches of this node.

  private void report(FindProviders wanted, PeerId peer, boolean isSure) {
    report(
        new NodeBus.RemoteListener(wanted.jvm(), wanted.address()), peer, wanted.service(), isSure);
  }

  private void report(NodeBus.RemoteListener asker, PeerId peer, Service service, boolean isSure) {
    if (mayProvide(peer, service)) {
      bus.tell(asker, new Provides(peer, service, isSure));
    }
  }

  /** A peer has connected, and may provide any service. */
  void connected() {
    peersSeen++;
  }

  /**
   * Searches for providers, and reports each one when it is found. Completes with true if all
   * intended recipients were reached and no peer connected meanwhile. The history verticle queries
   * its peers by itself, including new ones.
   */
  Future<Boolean> find(FindProviders wanted) {
    long seen = peersSeen;
    Service service = wanted.service();
    cachedOffers.forEach((provider, at) -> {
      if (provider.service.equals(service) && now() - at < AGE_NANOS) {
        // In a fresh search of all nodes, a cached offer must not outweigh a later denial.
        report(wanted, provider.peer, wanted.odds() != FindProviders.FEW);
      }
    });
    return isHere(service)
        .onSuccess(isHere -> {
          if (isHere && !service.isStream()) { // a stream needs another node
            report(wanted, self, true);
          }
        })
        .compose(isHere -> neighbours.peers())
        .compose(peers -> {
          peers.stream()
              .filter(one -> isUnqueryable(one, ask))
              .forEach(one -> report(wanted, one.connection().peer(), false));
          if (peers.stream().noneMatch(one -> one.state() == ConnectionState.LIVE)) {
            return Future.succeededFuture(false); // no peer would receive a query
          }
          // An unresponsive peer may be the only provider.
          boolean missesNobody = wanted.odds() != FindProviders.FEW
              || peers.stream().allMatch(neighbours::isResponsive);
          return neighbours
              .toAsk(LookupMessage.key(service))
              .compose(all -> new RunningSearch(wanted, ask == Ask.OFF ? List.of() : all)
                  .end
                  .future()
                  .map(isSure -> isSure
                      && ((missesNobody && seen == peersSeen)
                          || ProviderQuery.isOfHistory(service))));
        });
  }

  /**
   * Whether a peer may provide the service but can't be queried. The first request will show it.
   */
  private static boolean isUnqueryable(PeerStatus peer, Ask ask) {
    return peer.state() == ConnectionState.LIVE
        && peer.connection().traits().hasExtensions()
        && ask == Ask.OFF;
  }

  private final class RunningSearch implements ProviderSearch.Port {
    private final FindProviders wanted;
    private final Promise<Boolean> end = Promise.promise();
    private final Set<PeerId> answered = new LinkedHashSet<>();
    private @Nullable ProviderSearch search;
    private final SingleTimer timer = new SingleTimer(context.owner());

    private RunningSearch(FindProviders wanted, List<PeerId> all) {
      this.wanted = wanted;
      searches.add(this); // it may end immediately
      List<PeerId> publishers = ask != Ask.NETWORK || !wanted.network()
          ? List.of()
          : all.isEmpty() ? List.of(self) : all.stream().limit(PUBLISHERS_MAX).toList();
      ProviderSearch begun = new ProviderSearch(
          ProviderQuery.isOfHistory(wanted.service()) ? List.of() : all,
          publishers,
          wanted.everywhere(),
          this,
          now());
      search = begun;
      arm(begun);
    }

    private void dispatch(Consumer<ProviderSearch> event) {
      context.runOnContext(_ -> {
        if (search != null && !end.future().isComplete()) {
          event.accept(search);
          arm(search);
        }
      });
    }

    private void arm(ProviderSearch current) {
      timer.disarm();
      OptionalLong next = current.deadline();
      if (next.isPresent()) {
        long millis = (next.getAsLong() - now()) / 1_000_000 + 1;
        timer.arm(millis, () -> dispatch(one -> one.wake(now())));
      }
    }

    @Override
    public void ask(PeerId neighbour) {
      ProviderQuery query = new ProviderQuery(wanted.service(), FindProviders.FEW);
      neighbours.ask(neighbour, ReachRequestCodec.DO_YOU.of(query)).onComplete(answer -> {
        if (answer.failed()) {
          dispatch(one -> one.failed(neighbour, now()));
          return;
        }
        boolean does =
            ReachRequestCodec.isYes(answer.result()) && mayProvide(neighbour, wanted.service());
        if (does && answered.add(neighbour)) {
          report(wanted, neighbour, true);
        }
        dispatch(one -> one.answered(neighbour, does, now()));
      });
    }

    @Override
    public long allowanceNanos() {
      return neighbours.allowanceNanos();
    }

    @Override
    public void askNetwork(PeerId neighbour) {
      publishThrough(neighbour)
          .onComplete(sent -> dispatch(one -> {
            if (sent.succeeded() && sent.result()) {
              one.published(now());
            } else {
              one.refused(now());
            }
          }));
    }

    private Future<Boolean> publishThrough(PeerId neighbour) {
      ProviderQuery query = new ProviderQuery(wanted.service(), wanted.odds());
      Long seenAt = recentQueries.get(query);
      if (wanted.odds() < 0 && seenAt != null && now() - seenAt < RECENT_NANOS) {
        return Future.succeededFuture(true); // the replies to that query serve this search too
      }
      return neighbour.equals(self)
          ? publish.apply(query.encode())
          : neighbours
              .ask(neighbour, ReachRequestCodec.ASK_NETWORK_WHO_DOES.of(query))
              .map(ReachRequestCodec::isYes);
    }

    @Override
    public void end(boolean isSure) {
      timer.disarm();
      searches.remove(this);
      end.complete(isSure);
    }
  }
}
