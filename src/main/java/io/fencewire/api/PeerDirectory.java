package io.fencewire.api;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.ServerClient;
import io.fencewire.bus.message.DirectMessage.BypassRelay;
import io.fencewire.bus.message.DirectMessage.Reach;
import io.fencewire.bus.message.DirectMessage.Reached;
import io.fencewire.bus.message.Holding;
import io.fencewire.bus.message.RoleMessage.Snapshot;
import io.fencewire.bus.message.ServerAnswer.Opened;
import io.fencewire.bus.message.ServerAnswer.Replied;
import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.ServerId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.TopicMessage;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Asks single peers, through the server of the node that is connected to them. A peer may move to
 * another server at any time: if the one that had it last has it no more, all are asked.
 */
final class PeerDirectory {
  private static final long THROUGH_NANOS = 1_000_000_000L;

  private final Vertx vertx;
  private final NodeBus bus;
  private final ServerDirectory servers;
  private final LongSupplier nanoTime;
  private final Map<PeerId, Home> homes = new HashMap<>();
  private boolean oneIsSilent;

  private List<Seeker> seekers = new ArrayList<>();
  private boolean learning;

  PeerDirectory(Vertx vertx, NodeBus bus, ServerDirectory servers, LongSupplier nanoTime) {
    this.vertx = vertx;
    this.bus = bus;
    this.servers = servers;
    this.nanoTime = nanoTime;
  }

  /**
   * The server that is connected to a peer, and whether it runs in this JVM.
   *
   * @param usedUntil a connection through another node is looked for again after this time: there may
   *     be a better one by then
   */
  private record Home(ServerId server, boolean isHere, OptionalLong usedUntil) {}

  /** A question that waits to learn where a peer is. */
  private record Seeker(PeerId peer, Promise<Void> learned) {}

  /** Asks a peer, over the connection that there is now, or one that is made by {@code reachUntil}. */
  Future<Replied> ask(
      PeerId peer, String topic, long call, Bytes body, long until, long reachUntil) {
    return servers.with(client -> orReach(
        peer,
        topic,
        reachUntil,
        Replied::failure,
        () -> atHome(
            peer,
            topic,
            home -> client
                .ask(home.server, peer, topic, call, body, until - nanoTime.getAsLong())
                .onSuccess(replied -> {
                  if (replied.failure() == Failure.TIMEOUT) {
                    homes.remove(peer, home); // its JVM may be gone, and the peer elsewhere
                  }
                }),
            replied -> replied.failure() == Failure.NOT_CONNECTED,
            new Replied(Failure.NOT_CONNECTED, Bytes.EMPTY, 0),
            until)));
  }

  /** Opens a stream to a peer whose connection is in this JVM. */
  Future<Opened> open(PeerId peer, String topic, long end) {
    return servers.with(client -> {
      homes.computeIfPresent( // it may have come, or there may be a better one
          peer, (same, home) -> home.isHere && home.usedUntil.isEmpty() ? home : null);
      long until = nanoTime.getAsLong() + ServerDirectory.ANSWER_MILLIS * 1_000_000;
      return orReach(
          peer,
          topic,
          until,
          Opened::failure,
          () -> atHome(
              peer,
              topic,
              home -> home.isHere
                  ? client.open(home.server, peer, topic, end)
                  : Future.failedFuture(new PeerException(
                      Failure.NOT_CONNECTED,
                      "the connection to " + peer.brief()
                          + " is in another JVM of the node; open the stream there")),
              opened -> opened.failure() == Failure.NOT_CONNECTED,
              new Opened(Failure.NOT_CONNECTED, null, 0, 0),
              until));
    });
  }

  /**
   * Asks a peer, and if there is no connection to it, looks for a way and asks again. What nodes say
   * to each other to find ways goes to direct peers alone.
   */
  private <T> Future<T> orReach(
      PeerId peer,
      String topic,
      long until,
      Function<T, @Nullable Failure> failure,
      Supplier<Future<T>> question) {
    return question.get().compose(answer -> {
      long millis = (until - nanoTime.getAsLong()) / 1_000_000;
      return failure.apply(answer) != Failure.NOT_CONNECTED || isForPeers(topic) || millis < 1
          ? Future.succeededFuture(answer)
          : reach(new Reach(peer, millis, topic.startsWith(TopicMessage.OF_KEEPERS)))
              .compose(reached -> reached.connected()
                  ? question.get()
                  : Future.failedFuture(new PeerException(
                      Failure.NOT_CONNECTED,
                      "there is no connection to " + peer.brief() + ": " + reached.why())));
    });
  }

  private static boolean isForPeers(String topic) {
    return topic.startsWith(TopicMessage.OF_NODES) && !topic.startsWith(TopicMessage.OF_KEEPERS);
  }

  private Future<Reached> reach(Reach wanted) {
    return bus.askNear(bus.addresses().reach(), wanted, wanted.millis(), Reached.class)
        .otherwise(problem -> new Reached(
            false,
            NodeBus.isAbsence(problem)
                ? "route lookup does not run on this node"
                : "route lookup timed out after " + wanted.millis() + " ms"));
  }

  private <T> Future<T> atHome(
      PeerId peer,
      String topic,
      Function<Home, Future<T>> send,
      Predicate<T> isAway,
      T nowhere,
      long until) {
    Function<Home, Future<T>> question = home -> {
      if (home.usedUntil.isPresent() && !topic.startsWith(TopicMessage.OF_NODES)) {
        bus.tell(bus.addresses().reach(), new BypassRelay(peer));
      }
      return send.apply(home);
    };
    Home last = homes.computeIfPresent(peer, (same, home) -> isInUse(home) ? home : null);
    Future<T> first = last == null ? Future.succeededFuture(nowhere) : question.apply(last);
    return first.compose(answer -> {
      if (!isAway.test(answer)) {
        return Future.succeededFuture(answer);
      }
      homes.remove(peer, last);
      return find(peer, until)
          .compose(home -> home == null ? Future.succeededFuture(nowhere) : question.apply(home));
    });
  }

  private boolean isInUse(Home home) {
    return home.usedUntil.isEmpty() || home.usedUntil.getAsLong() - nanoTime.getAsLong() > 0;
  }

  /** Where a peer is now; null if it is nowhere. Fails if a server that is silent may have it. */
  private Future<@Nullable Home> find(PeerId peer, long until) {
    if (seekers.size() >= ServerClient.IN_FLIGHT_MAX) {
      return Future.failedFuture(
          new PeerException(Failure.BUSY, "can't locate peer " + peer.brief() + ": the limit of " + ServerClient.IN_FLIGHT_MAX + " pending lookups is reached; retry later"));
    }
    Seeker seeker = new Seeker(peer, Promise.promise());
    seekers.add(seeker);
    long millis = Math.max(1, (until - nanoTime.getAsLong()) / 1_000_000); long timer = vertx.setTimer(millis,
        late -> seeker.learned.tryFail(new PeerException(
            Failure.NOT_SENT, "looking up the server of peer " + peer.brief() + " timed out after " + millis + " ms")));
    seeker.learned.future().onComplete(end -> vertx.cancelTimer(timer));
    learn();
    return seeker.learned.future().compose(learned -> {
      Home home = homes.get(peer);
      return home == null && oneIsSilent
          ? Future.failedFuture(new PeerException(
              Failure.NOT_SENT,
              "a server of node '" + bus.addresses().node() + "' does not answer, and may be the"
                  + " one that is connected to " + peer.brief()))
          : Future.succeededFuture(home);
    });
  }

  /** Asks all servers for their peers. A question that comes meanwhile waits for the next time. */
  private void learn() {
    if (learning || seekers.isEmpty()) {
      return;
    }
    learning = true;
    List<Seeker> waiting = seekers;
    seekers = new ArrayList<>();
    long timer = vertx.setTimer(ServerDirectory.SILENT_MILLIS, silent -> learnAgain());
    askAll(waiting).onComplete(end -> {
      for (Seeker seeker : waiting) {
        if (end.succeeded()) {
          seeker.learned.tryComplete();
        } else {
          seeker.learned.tryFail(end.cause());
        }
      }
      if (vertx.cancelTimer(timer)) {
        learnAgain();
      }
    });
  }

  private void learnAgain() {
    learning = false;
    learn();
  }

  /** Once a peer is found, its question does not wait for the other servers: one may hang. */
  private Future<Void> askAll(List<Seeker> waiting) {
    return servers
        .all()
        .compose(present -> {
          homes.values().removeIf(home -> !present.contains(home.server));
          return Future.all(present.stream()
              .map(server -> servers.inspect(server).onSuccess(answer -> {
                heard(server, answer.snapshot());
                waiting.stream()
                    .filter(seeker -> {
                      Home home = homes.get(seeker.peer);
                      return home != null && home.usedUntil.isEmpty();
                    })
                    .forEach(seeker -> seeker.learned.tryComplete());
              }))
              .toList());
        })
        .compose(answers -> {
          List<ServerClient.Inspection> shown = answers.list();
          oneIsSilent = shown.stream().anyMatch(ServerClient.Inspection::isSilent);
          return oneIsSilent || shown.stream().anyMatch(one -> one.snapshot() != null)
              ? Future.succeededFuture()
              : servers.absent();
        });
  }

  private void heard(ServerId server, @Nullable Snapshot shown) {
    homes.values().removeIf(home -> home.server.equals(server));
    if (shown != null) {
      boolean isHere = shown.jvm().equals(bus.jvm());
      Home home = new Home(server, isHere, OptionalLong.empty());
      Home through =
          new Home(server, isHere, OptionalLong.of(nanoTime.getAsLong() + THROUGH_NANOS));
      for (Holding holding : shown.holdings()) {
        if (holding.isLive() && holding.connection().address().isThrough()) {
          homes.putIfAbsent(holding.connection().peer(), through); // a usual connection is better
        } else if (holding.isLive()) {
          homes.put(holding.connection().peer(), home);
        }
      }
    }
  }
}
