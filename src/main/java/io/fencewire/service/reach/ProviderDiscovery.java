package io.fencewire.service.reach;

import io.fencewire.bus.SingleTimer;
import io.fencewire.api.PeerStatus;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.ApplicationQuestion.Knock;
import io.fencewire.bus.message.DirectMessage.AskService;
import io.fencewire.bus.message.DirectMessage.FindProviders;
import io.fencewire.bus.message.DirectMessage.Provides;
import io.fencewire.bus.message.DirectMessage.SearchOverheard;
import io.fencewire.bus.message.RoleAnswer.Taken;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Service;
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
 * The nodes that provide services: this one, its neighbours, and any others. Finds them for this
 * node, and answers for it when others look.
 */
final class ProviderDiscovery {
  private static final long KNOCK_MILLIS = 500;

  /** What others have told is good for so long. */
  private static final long AGE_NANOS = 600_000_000_000L;

  private static final int TOLD_MAX = 10_000;

  /** Neighbours that may ask the network for us, one after the other. */
  private static final int PUBLISHERS_MAX = 2;

  /** A question that the network has heard so lately is not repeated. */
  private static final long HEARD_NANOS = 1_000_000_000L;

  private final Context context;
  private final NodeBus bus;
  private final NeighbourClient neighbours;
  private final PeerId self;
  private final Ask ask;
  private final Function<byte[], Future<Boolean>> publish;
  private final ReplySuppressor offers = new ReplySuppressor();
  private final Map<Provider, Long> told = new BoundedMap<>(TOLD_MAX);
  private final Map<ProviderQuery, Long> heard = new BoundedMap<>(TOLD_MAX);

  private final Set<Errand> errands = new LinkedHashSet<>();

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

  /** Whether an application of this node provides it, in any JVM that can. */
  Future<Boolean> isHere(Service service) {
    if (ProviderQuery.isOfHistory(service)) {
      return Future.any(histories()
              .filter(one -> !service.isStream() || one.jvm().equals(bus.jvm()))
              .map(one -> bus.ask(one, new AskService(service), KNOCK_MILLIS, Taken.class)
                  .recover(problem -> NodeBus.isTimeout(problem)
                      ? Future.succeededFuture()
                      : Future.failedFuture(problem)))
              .toList())
          .map(true)
          .otherwise(false);
    }
    Future<Knock> answer = service.isStream()
        ? bus.askHere(
            bus.addresses().streams(service.topic()), new Knock(), KNOCK_MILLIS, Knock.class)
        : bus.askNear(
            bus.addresses().handler(service.topic()), new Knock(), KNOCK_MILLIS, Knock.class);
    return answer.map(true).otherwise(NodeBus::isTimeout); // a slow handler is still a handler
  }

  /** A JVM with a store may have no server, and so no reach verticle. */
  private Stream<NodeBus.RemoteListener> histories() {
    return bus.members().stream()
        .sorted()
        .map(jvm -> new NodeBus.RemoteListener(jvm, bus.addresses().history(jvm)));
  }

  // What others want to know.

  /**
   * The whole network is asked.
   *
   * @param question what it is called
   * @param offer tells the network that this node provides the service
   */
  void wanted(ProviderQuery wanted, String question, Consumer<Service> offer) {
    heard.put(wanted, now());
    if (ProviderQuery.isOfHistory(wanted.service()) && wanted.odds() < FindProviders.OTHERS) {
      histories().forEach(one -> bus.tell(one, new SearchOverheard(wanted.service())));
    }
    if (wanted.odds() == FindProviders.RELEASED) {
      return;
    }
    if (wanted.odds() >= 0 && !ReplySuppressor.isDrawn(self, question, wanted.odds())) {
      return;
    }
    long before = offers.heardOf(wanted.service());
    long millis = 1
        + ReplySuppressor.pause(RuntimeEnvironment.of(context.owner()).random().nextDouble())
            / 1_000_000;
    isHere(wanted.service()).onSuccess(isHere -> {
      if (isHere) {
        context.owner().setTimer(millis, due -> {
          if (offers.answers(wanted, before, now())) {
            offer.accept(wanted.service());
          }
        });
      }
    });
  }

  /** A node tells the network that it provides a service. */
  void offered(PeerId peer, Service service) {
    offers.heard(service);
    if (ProviderQuery.isOfHistory(service)) { // it has a cache of its own
      histories().forEach(one -> tell(one, peer, service, true));
      return;
    }
    Provider provider = new Provider(peer, service);
    told.remove(provider);
    told.put(provider, now());
    String work = bus.addresses().work(bus.jvm());
    tell(new NodeBus.RemoteListener(bus.jvm(), work), peer, service, true);
    for (Errand errand : errands) {
      if (errand.wanted.service().equals(service) && !errand.wanted.address().equals(work)) {
        tell(errand.wanted, peer, true);
      }
    }
  }

  // What this node wants to know.

  private void tell(FindProviders wanted, PeerId peer, boolean isSure) {
    tell(
        new NodeBus.RemoteListener(wanted.jvm(), wanted.address()), peer, wanted.service(), isSure);
  }

  private void tell(NodeBus.RemoteListener asker, PeerId peer, Service service, boolean isSure) {
    bus.tell(asker, new Provides(peer, service, isSure));
  }

  /** There is a new peer, who may provide anything. */
  void connected() {
    peersSeen++;
  }

  /**
   * Looks for nodes; each is told when it is found. Done when all have had their time, with whether
   * it reached all that it was to ask, and no new peer came meanwhile. History asks its peers by
   * itself, new ones too.
   */
  Future<Boolean> find(FindProviders wanted) {
    long seen = peersSeen;
    Service service = wanted.service();
    told.forEach((provider, at) -> {
      if (provider.service.equals(service) && now() - at < AGE_NANOS) {
        // Where everybody is asked anew, an old offer must not outweigh a later denial.
        tell(wanted, provider.peer, wanted.odds() != FindProviders.FEW);
      }
    });
    return isHere(service)
        .onSuccess(isHere -> {
          if (isHere && !service.isStream()) { // a stream needs another node
            tell(wanted, self, true);
          }
        })
        .compose(isHere -> neighbours.peers())
        .compose(peers -> {
          peers.stream()
              .filter(one -> isSilent(one, ask))
              .forEach(one -> tell(wanted, one.connection().peer(), false));
          if (peers.stream().noneMatch(one -> one.state() == ConnectionState.LIVE)) {
            return Future.succeededFuture(false); // nobody would hear us
          }
          return neighbours
              .all()
              .compose(all -> new Errand(wanted, ask == Ask.OFF ? List.of() : all)
                  .end
                  .future()
                  .map(isSure ->
                      isSure && (seen == peersSeen || ProviderQuery.isOfHistory(service))));
        });
  }

  /** It may provide the service, but can't be asked for that: the first request will show it. */
  private static boolean isSilent(PeerStatus peer, Ask ask) {
    return peer.state() == ConnectionState.LIVE
        && peer.connection().traits().hasExtensions()
        && (ask == Ask.OFF
            || (!NeighbourClient.isOne(peer) && !peer.connection().address().isThrough()));
  }

  private final class Errand implements ProviderSearch.Port {
    private final FindProviders wanted;
    private final Promise<Boolean> end = Promise.promise();
    private final Set<PeerId> answered = new LinkedHashSet<>();
    private @Nullable ProviderSearch search;
    private final SingleTimer timer = new SingleTimer(context.owner());

    private Errand(FindProviders wanted, List<PeerId> all) {
      this.wanted = wanted;
      errands.add(this); // it may end at once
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

    private void turn(Consumer<ProviderSearch> event) {
      context.runOnContext(turn -> {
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
        timer.arm(millis, () -> turn(one -> one.wake(now())));
      }
    }

    @Override
    public void ask(PeerId neighbour) {
      ProviderQuery question = new ProviderQuery(wanted.service(), FindProviders.FEW);
      neighbours.ask(neighbour, ReachRequestCodec.DO_YOU.of(question)).onComplete(answer -> {
        if (answer.failed()) {
          turn(one -> one.failed(neighbour, now()));
          return;
        }
        boolean does = ReachRequestCodec.isYes(answer.result());
        if (does && answered.add(neighbour)) {
          tell(wanted, neighbour, true);
        }
        turn(one -> one.answered(neighbour, does, now()));
      });
    }

    @Override
    public void askNetwork(PeerId neighbour) {
      publishThrough(neighbour)
          .onComplete(sent -> turn(one -> {
            if (sent.succeeded() && sent.result()) {
              one.published(now());
            } else {
              one.refused(now());
            }
          }));
    }

    private Future<Boolean> publishThrough(PeerId neighbour) {
      ProviderQuery question = new ProviderQuery(wanted.service(), wanted.odds());
      Long lately = heard.get(question);
      if (wanted.odds() < 0 && lately != null && now() - lately < HEARD_NANOS) {
        return Future.succeededFuture(true); // the answers to that one are good for us, too
      }
      return neighbour.equals(self)
          ? publish.apply(question.encode())
          : neighbours
              .ask(neighbour, ReachRequestCodec.ASK_NETWORK_WHO_DOES.of(question))
              .map(ReachRequestCodec::isYes);
    }

    @Override
    public void end(boolean isSure) {
      timer.disarm();
      errands.remove(this);
      end.complete(isSure);
    }
  }
}
