package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static io.fencewire.sim.SimNet.MILLI;

import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerPath;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.PathKind;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Two nodes exchange requests and streams, while their path changes from a relay to a direct connection, and back.
 * docs/internals/testing.md states the rules, DP1 to DP5.
 */
public final class DirectSchedule implements Schedule {
  private static final int RELAY = 0;
  private static final List<Integer> ENDS = List.of(1, 2);
  private static final String TOPIC = "work";
  private static final int STREAM_BYTES = 40;

  private enum Layout {
    ONE_SITE(PathKind.DIRECT),
    TWO_SITES(PathKind.PUNCHED),
    /** A dial and a punch both work, and race. */
    PUBLIC(null),
    RANDOM_PORTS(PathKind.RELAYED),
    KEY_OFF(PathKind.RELAYED),
    /** Only the called end can dial. */
    PUBLIC_CALLER(PathKind.DIRECT);

    private final @Nullable PathKind expected;

    Layout(@Nullable PathKind expected) {
      this.expected = expected;
    }

    /** Whether a dial of a public address works, which needs no attempt. */
    private boolean isDialable() {
      return this == PUBLIC || this == PUBLIC_CALLER;
    }
  }

  @Override
  public String name() {
    return "direct";
  }

  @Override
  public @Nullable Violation run(Choices choices, Trace trace) {
    World world = new World(choices, trace);
    Run run = new Run(world, Layout.values()[choices.pick(Layout.values().length)]);
    List<Runnable> steps = run.layout.expected == PathKind.RELAYED
        ? List.of(run::start, run::trickle, run::stayRelayed, run::finish)
        : List.of(
            run::start,
            run::trickle,
            run::upgrade,
            run::loseDirectPath,
            run::loseRelay,
            run::finish);
    for (Runnable step : steps) {
      if (world.violation() == null) {
        step.run();
      }
    }
    return world.violation();
  }

  private static final class Run {
    private final World world;
    private final Choices choices;
    private final Layout layout;
    private final SimNet net;
    private final List<DrainHost> hosts = new ArrayList<>();
    private final Set<String> handled = new HashSet<>();
    private final Set<String> open = new LinkedHashSet<>();
    private final Set<Integer> requesters = new HashSet<>();
    private long faultUntil;
    private int sequence;

    private Run(World world, Layout layout) {
      this.world = world;
      this.choices = world.choices();
      this.layout = layout;
      this.net = new SimNet(world, new Weather(world), 3, 1 << 20);
    }

    private void start() {
      world.note(703, layout::name);
      if (layout == Layout.PUBLIC_CALLER) {
        net.hideFrom(2);
        net.routers().put(2, new SimRouters.Site(2, false));
      } else if (layout != Layout.PUBLIC) {
        net.hideFrom(1);
        boolean isOneSite =
            layout == Layout.ONE_SITE || (layout == Layout.KEY_OFF && choices.oneIn(2));
        net.routers().put(1, new SimRouters.Site(1, true));
        net.routers().put(2, new SimRouters.Site(isOneSite ? 1 : 2, layout != Layout.RANDOM_PORTS));
      }
      int without = layout == Layout.KEY_OFF ? ENDS.get(choices.pick(2)) : RELAY;
      boolean areEdges = choices.oneIn(2);
      for (int address = 0; address < 3; address++) {
        DrainHost host = new DrainHost(world, net, address);
        host.configuration
            .set("discovery.direct", address != without)
            .set("gossip.edge", areEdges && address > 0);
        hosts.add(host);
        host.main.post(() -> host.start(0).onFailure(this::crashed));
        run(2 * SECOND);
      }
      for (int end : ENDS) {
        on(end, network -> {
          network.onEvent(this::check);
          return Future.all(
              network.handle(TOPIC, request -> handle(request.body())),
              network.onStream(
                  TOPIC,
                  stream ->
                      stream.pipeTo(stream).onFailure(problem -> failed("an echo", problem))));
        });
      }
      run(SECOND);
    }

    private Future<Buffer> handle(Buffer body) {
      require("DP1", handled.add(body.toString()), "request " + body + " has run twice");
      return Future.succeededFuture(body);
    }

    private void check(PeerEvent event) {
      if (event instanceof PeerEvent.Disconnected ended
          && !ended.connection().peer().equals(id(RELAY))
          && !ended.connection().address().isThrough()) {
        require(
            "DP3",
            ended.reason() == CloseReason.ROTATION || world.now() < faultUntil,
            "a healthy direct connection was closed: " + ended.reason());
      }
    }

    /** A few requests start no attempt. Today's dial of the peer's public address is the only one. */
    private void trickle() {
      if (!layout.isDialable() && choices.oneIn(2)) {
        for (int i = 0; i < 12; i++) {
          request(1);
          run(5 * SECOND);
        }
        require("DP4", dials() <= 2, dials() + " dials for a few requests");
        requireRelayed("");
        run(choices.among(0, 70 * SECOND));
      }
    }

    private void upgrade() {
      boolean hasStream = choices.oneIn(2) || layout == Layout.PUBLIC_CALLER;
      if (choices.oneIn(3)) { // its dials and handshakes come late
        world.after(
            choices.among(0, 100 * MILLI, 300 * MILLI), () -> pause(ENDS.get(choices.pick(2))));
      }
      for (int end : ENDS) {
        if (requesters.isEmpty() || (layout != Layout.PUBLIC_CALLER && choices.oneIn(2))) {
          requesters.add(end);
          requestSteadily(end);
          if (hasStream) {
            stream(end);
          }
        }
      }
      run(hasStream ? 3 * SECOND : 6 * SECOND);
      requireDirect();
      stream(ENDS.get(choices.pick(2)));
      if (choices.oneIn(2)) {
        closeRelayedConnection();
      }
      run(choices.among(5 * SECOND, 70 * SECOND)); // the relayed connection closes when it is idle
    }

    private void pause(int end) {
      List<Actor> actors = hosts.get(end).jvm.actors().stream()
          .filter(actor -> actor.toString().matches(".*(OnDemandServers|Reach)"))
          .toList();
      if (actors.size() != 2) {
        world.fail("crash", "two verticles were to pause, but these have matched: " + actors);
      }
      actors.forEach(actor -> actor.pause(choices.among(50 * MILLI, 400 * MILLI)));
    }

    /** Only when its streams have ended. */
    private void closeRelayedConnection() {
      run(6 * SECOND);
      int end = ENDS.get(choices.pick(2));
      paths(end).stream()
          .filter(path -> path.kind() == PathKind.RELAYED)
          .forEach(
              path -> on(end, network -> network.disconnect(path.connection().token())));
    }

    /** The relay takes over, and a direct connection returns. What was on the lost path may fail. */
    private void loseDirectPath() {
      if (layout.isDialable() || choices.oneIn(2)) {
        return;
      }
      faultUntil = Long.MAX_VALUE;
      net.cut(1, 2, true);
      run(20 * SECOND);
      int before = handled.size();
      run(choices.among(5 * SECOND, 100 * SECOND));
      require("DP2", handled.size() > before, "the relay has not taken over");
      net.cut(1, 2, false);
      run(layout == Layout.ONE_SITE ? 240 * SECOND : 180 * SECOND);
      faultUntil = world.now();
      requireDirect();
    }

    private void loseRelay() {
      run(6 * SECOND);
      DrainHost relay = hosts.get(RELAY);
      boolean vanishes = choices.oneIn(2);
      relay.jvm.kill();
      relay.jvm.actors().forEach(actor -> net.crash(actor, RELAY, vanishes));
      stream(ENDS.get(choices.pick(2)));
      run(70 * SECOND);
      requireDirect();
    }

    private void stayRelayed() {
      for (int end : ENDS) {
        requesters.add(end);
        requestSteadily(end);
        stream(end);
      }
      run(100 * SECOND);
      requireRelayed(layout == Layout.KEY_OFF ? "discovery.direct is off" : "hole punching");
      int limit = layout == Layout.KEY_OFF ? 2 : 12;
      require("DP4", dials() <= limit, dials() + " dials in 100 s");
    }

    private void finish() {
      requesters.clear();
      run(10 * SECOND);
      require("DP1", open.isEmpty(), "these have not ended: " + open);
      require(
          "DP5", net.routers().strayDials() == 0, "a private address of another site was dialled");
    }

    private int dials() {
      return net.dials(1, 2) + net.dials(2, 1) + net.dials(1, 1);
    }

    private void requireDirect() {
      for (int end : ENDS) {
        List<PeerPath> paths = paths(end);
        require(
            "DP2",
            paths.stream()
                .anyMatch(path -> layout.expected == null
                    ? path.kind() != PathKind.RELAYED
                    : path.kind() == layout.expected),
            "n" + end + " has only " + paths);
        require(
            "DP5",
            layout.isDialable()
                || paths.stream()
                    .allMatch(path -> path.kind() == PathKind.RELAYED
                        || path.connection().address().port() == 0),
            "n" + end + " could pass a shared address on");
      }
    }

    private void requireRelayed(String reason) {
      for (int end : ENDS) {
        List<PeerPath> paths = paths(end);
        require(
            "DP2",
            paths.size() == 1
                && paths.get(0).kind() == PathKind.RELAYED
                && (paths.get(0).reason().contains(reason)
                    || paths.get(0).reason().contains("being tried")),
            "n" + end + " has " + paths);
      }
    }

    /** The connections to the other end. */
    private List<PeerPath> paths(int end) {
      List<PeerPath> paths = new ArrayList<>();
      on(end, network -> network.paths().onSuccess(paths::addAll));
      run(SECOND / 2);
      return paths.stream()
          .filter(path -> path.connection().peer().equals(id(3 - end)))
          .toList();
    }

    private void requestSteadily(int from) {
      if (requesters.contains(from)) {
        request(from);
        world.after(
            choices.among(20 * MILLI, 100 * MILLI, 300 * MILLI), () -> requestSteadily(from));
      }
    }

    private void request(int from) {
      String name = "request " + ++sequence;
      expect(
          name,
          from,
          network -> network.request(id(3 - from), TOPIC, Buffer.buffer(name)),
          Buffer.buffer(name));
    }

    /** It writes a byte every 100 ms, and reads their echo. */
    private void stream(int from) {
      Buffer sent = Buffer.buffer();
      IntStream.range(0, STREAM_BYTES).forEach(i -> sent.appendByte((byte) i));
      expect(
          "stream " + ++sequence,
          from,
          network -> network.openStream(id(3 - from), TOPIC).compose(stream -> {
            Promise<Buffer> echo = Promise.promise();
            Buffer received = Buffer.buffer();
            stream
                .exceptionHandler(echo::tryFail)
                .endHandler(end -> echo.tryComplete(received))
                .handler(received::appendBuffer);
            for (int i = 0; i <= STREAM_BYTES; i++) {
              int at = i;
              world.after(
                  100 * MILLI * i,
                  () -> hosts
                      .get(from)
                      .main
                      .post(() -> (at == STREAM_BYTES
                              ? stream.end()
                              : stream.write(sent.getBuffer(at, at + 1)))
                          .onFailure(echo::tryFail)));
            }
            return echo.future();
          }),
          sent);
    }

    private void expect(
        String name, int from, Function<PeerNetwork, Future<Buffer>> call, Buffer answer) {
      open.add(name);
      on(
          from,
          network -> call.apply(network)
              .andThen(end -> {
                open.remove(name);
                if (end.failed()) {
                  failed(name, end.cause());
                } else {
                  require("DP1", answer.equals(end.result()), name + " has a wrong answer");
                }
              })
              .otherwiseEmpty());
    }

    private void failed(String name, Throwable problem) {
      require("DP1", world.now() < faultUntil, name + " has failed: " + problem.getMessage());
    }

    private static PeerId id(int host) {
      return new ToyIdentity(host).peerId();
    }

    private void on(int address, Function<PeerNetwork, Future<?>> action) {
      DrainHost host = hosts.get(address);
      host.main.post(
          () -> action.apply(PeerNetwork.of(host.jvm.vertx(), host.node)).onFailure(this::crashed));
    }

    private void require(String rule, boolean holds, String otherwise) {
      if (!holds) {
        world.fail(rule, layout + ": " + otherwise);
      }
    }

    private void crashed(Throwable problem) {
      world.fail("crash", Actor.describe(problem));
    }

    private void run(long nanos) {
      world.runUntil(world.now() + nanos);
    }
  }
}
