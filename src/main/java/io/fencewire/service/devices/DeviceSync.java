package io.fencewire.service.devices;

import io.fencewire.api.PeerNetwork;
import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.DirectMessage.Asked;
import io.fencewire.bus.message.DirectMessage.Handled;
import io.fencewire.monitor.CoalescingQuery;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.service.devices.DeviceCodec.Pull;
import io.fencewire.service.devices.HubStanding.Phase;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;

/** Pulls the changes of the other hubs' lists, and of those in the other JVMs of this hub. To be used on one context. */
final class DeviceSync {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final PeerNetwork network;
  private final NodeBus bus;
  private final DeviceRegistry registry;
  private final LongSupplier clock;
  private final Map<Source, Puller> pullers = new LinkedHashMap<>();
  private Set<PeerId> connected = Set.of();

  /** Another hub, or with this hub's identity another of its JVMs. */
  record Source(PeerId hub, String jvm) {}

  private final class Puller {
    private final Source source;
    private final HubPullState state;
    private final CoalescingQuery<Void> pulls = new CoalescingQuery<>(this::pullAll);
    private boolean isUrgent;
    private boolean isRunning;

    private Puller(Source source) {
      this.source = source;
      this.state = new HubPullState(source.hub, registry);
    }

    /** Never fails: the standing has the cause, and the pull is retried. */
    private Future<Void> pullAll() {
      isRunning = true;
      return FutureLoops.repeat(this::pullPage).transform(end -> {
        isRunning = false;
        if (end.failed()) {
          boolean keepsNoList = HubFinder.keepsNoList(end.cause())
              || NodeBus.isAbsence(end.cause())
              || end.cause() instanceof NoHubException;
          state.failed(
              HubFinder.keepsNoList(end.cause())
                  ? "it keeps no device list"
                  : String.valueOf(end.cause().getMessage()),
              keepsNoList,
              clock.getAsLong());
        }
        return Future.succeededFuture();
      });
    }

    private Future<Boolean> pullPage() {
      Pull pull = state.next(isUrgent);
      isUrgent = false;
      long askedAt = clock.getAsLong();
      return send(source, Buffer.buffer(DeviceCodec.encode(pull)), TIMEOUT)
          .compose(reply -> reply.length() == 0
              ? Future.failedFuture(new NoHubException())
              : FutureLoops.decode(() ->
                  DeviceCodec.decodePage(ByteReader.of(Bytes.wrap(reply.getBytes())), askedAt)))
          .map(page -> {
            if (!equals(pullers.get(source))) {
              return false;
            }
            state.answered(pull, page, clock.getAsLong());
            return !page.isLast();
          });
    }
  }

  private static final class NoHubException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private NoHubException() {
      super(
          "it does not know this node as a hub; give both the same hub role, or name each in the other's peers.trusted",
          null,
          false,
          false);
    }
  }

  DeviceSync(PeerNetwork network, NodeBus bus, DeviceRegistry registry, LongSupplier clock) {
    this.network = network;
    this.bus = bus;
    this.registry = registry;
    this.clock = clock;
  }

  /** Sends a request of {@link DeviceCodec} to another list. */
  Future<Buffer> send(Source to, Buffer request, Duration timeout) {
    return to.jvm.isEmpty()
        ? network.request(to.hub, DeviceCodec.TOPIC, request, timeout)
        : bus.ask(
                new NodeBus.RemoteListener(to.jvm, bus.addresses().deviceList(to.jvm)),
                new Asked(to.hub, bus.jvm(), 0, Bytes.wrap(request.getBytes())),
                timeout.toMillis(),
                Handled.class)
            .map(reply -> Buffer.buffer(reply.body().unwrap()));
  }

  /** Sets the other hubs. */
  void setHubs(List<PeerId> hubs) {
    Set<Source> sources = new LinkedHashSet<>();
    hubs.forEach(hub -> sources.add(new Source(hub, "")));
    bus.members().stream()
        .filter(jvm -> !jvm.equals(bus.jvm()))
        .forEach(jvm -> sources.add(new Source(registry.self().hub(), jvm)));
    for (Source old : List.copyOf(pullers.keySet())) {
      if (!sources.contains(old)) {
        Objects.requireNonNull(pullers.remove(old)).state.close();
      }
    }
    sources.forEach(source -> pullers.computeIfAbsent(source, Puller::new));
  }

  boolean isHub(PeerId peer) {
    return pullers.containsKey(new Source(peer, ""));
  }

  /** The other hubs, and the JVMs of this one that may have a list. */
  List<Source> sources() {
    return pullers.values().stream()
        .filter(
            one -> one.source.jvm.isEmpty() || one.state.standing().phase() != Phase.WITHOUT_LIST)
        .map(one -> one.source)
        .toList();
  }

  /** Another JVM of this hub sees the same connections, so only its observations matter, and not its absence. */
  List<HubStanding> standings() {
    return pullers.values().stream()
        .filter(one -> one.source.jvm.isEmpty() || one.state.standing().phase() == Phase.CURRENT)
        .map(one -> one.state.standing())
        .toList();
  }

  /** These peers are connected now. */
  void listed(Set<PeerId> peers) {
    long now = clock.getAsLong();
    pullers.forEach((source, puller) -> {
      if (source.jvm.isEmpty() && peers.contains(source.hub) != connected.contains(source.hub)) {
        if (peers.contains(source.hub)) {
          puller.state.connected(now);
        } else {
          puller.state.disconnected(now);
        }
      }
    });
    connected = peers;
  }

  /** A connection has ended. Its hub may have restarted before the next listing. */
  void ended(PeerId peer) {
    Puller puller = pullers.get(new Source(peer, ""));
    if (puller != null) {
      puller.state.connected(clock.getAsLong());
    }
  }

  /** Another list has pulled from this one. */
  void asked(Source source, Pull pull) {
    Puller puller = pullers.get(source);
    if (puller != null) {
      puller.state.asked(pull, clock.getAsLong());
    }
  }

  void tick() {
    long now = clock.getAsLong();
    for (Puller puller : pullers.values()) {
      HubStanding standing = puller.state.standing();
      if (standing.phase() == Phase.CURRENT) {
        registry.alive(standing.epoch(), now);
      }
      if (!puller.isRunning && puller.state.isDue(now)) {
        var _ = puller.pulls.ask(); // it never fails
      }
    }
  }

  /** Completes when each hub that answers has told what it knows now. */
  Future<?> pullNow() {
    return Future.join(pullers.values().stream()
        .filter(one -> one.state.standing().phase() == Phase.CURRENT)
        .map(one -> {
          one.isUrgent = true;
          return one.pulls.ask();
        })
        .toList());
  }
}
