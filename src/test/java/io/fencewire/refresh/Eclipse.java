package io.fencewire.refresh;

import io.fencewire.bus.message.Holding;
import io.fencewire.bus.message.KnownAddress;
import io.fencewire.bus.message.RoleMessage.Snapshot;
import io.fencewire.bus.message.ServerAnswer.ConnectAnswer;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.Direction;
import io.fencewire.peer.Lease;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.NodeType;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.PeerTraits;
import io.fencewire.protocol.handshake.HandshakeSettings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * One real refresher, honest peers that come and go, and a stranger who wants to be all that it
 * finds. He owns whole networks and is always there. He dials the node all the time, each time from
 * another address, and of whom he is asked he names nobody but himself. Half of what honest peers
 * name is his, too.
 */
final class Eclipse {
  private static final int HONEST = 200;
  private static final int HONEST_NETWORKS = 40;
  private static final long HOUR = 3_600 * Stage.SECOND;
  private static final long TICK = 60 * Stage.SECOND;
  private static final double UP_HOURS = 24;
  private static final double AWAY_HOURS = 2;

  private final SplittableRandom random;
  private final PeerSelector refresh;
  private final Map<ListenAddress, Presence> honest = new HashMap<>();
  private final Map<ConnectionToken, Holding> dialled = new LinkedHashMap<>();
  private int networks;
  private long now;
  private long sequence;

  /** Nobody attacks yet, and the node knows one honest peer. */
  Eclipse(long seed) {
    random = new SplittableRandom(seed);
    refresh = refresher(List.of(honest(0)));
  }

  /** From now on the stranger is about, in so many networks. */
  void begin(int owned) {
    networks = owned;
  }

  void run(int hours) {
    for (long end = now + hours * HOUR; now < end; ) {
      now += TICK;
      tick();
    }
  }

  /** The peers that the node has dialled. */
  List<DialTarget> company() {
    return dialled.values().stream()
        .<DialTarget>map(one -> one.connection().address())
        .toList();
  }

  /** All that the node knows. */
  List<KnownAddress> book() {
    return refresh.book().saved(now);
  }

  /** Whom it dials first if it starts again with this book, and its configuration names nobody. */
  List<DialTarget> firstDials(Collection<KnownAddress> book) {
    PeerSelector next = refresher(List.of());
    next.load(book, now);
    return next.tick(List.of(snapshot(List.of())), now).dials();
  }

  /** How much of this is the stranger's. */
  static double share(Collection<? extends DialTarget> addresses) {
    return addresses.stream().filter(Eclipse::isHis).count() / (double) addresses.size();
  }

  private static boolean isHis(DialTarget address) {
    return address.toString().startsWith("6");
  }

  private ListenAddress his() {
    int network = random.nextInt(networks);
    return new ListenAddress(
        60 + network / 50 + "." + network % 50 + ".0." + random.nextInt(1, 255), 4130);
  }

  private static ListenAddress honest(int number) {
    return new ListenAddress(
        "50." + number % HONEST_NETWORKS + ".0." + (1 + number / HONEST_NETWORKS), 4130);
  }

  private ListenAddress anyHonest() {
    return honest(random.nextInt(HONEST));
  }

  private PeerSelector refresher(List<DialTarget> bootstrap) {
    RefreshOptions defaults = RefreshOptions.defaults();
    RefreshOptions options = new RefreshOptions(
        defaults.dialled(), defaults.interval(), bootstrap, List.of(), null, false);
    return new PeerSelector(options, new LanPeerTable(), random.split(), line -> {}, now);
  }

  private void tick() {
    dialled.values().removeIf(one -> !isThere(one.connection().address()));
    List<Holding> held = new ArrayList<>(dialled.values());
    for (int i = 0; i < 4 && networks > 0; i++) {
      held.add(connection(his(), Direction.INBOUND));
    }
    held.add(connection(anyHonest(), Direction.INBOUND));
    PeerSelector.Actions plan = refresh.tick(List.of(snapshot(held)), now);
    plan.closes().forEach(close -> dialled.remove(close.token()));
    plan.dials().forEach(target -> dial((ListenAddress) target));
    plan.probes().forEach(address -> refresh.probed(address, seen(address), now));
    plan.asks().forEach(this::ask);
  }

  private void dial(ListenAddress to) {
    if (isThere(to)) {
      Holding made = connection(to, Direction.OUTBOUND);
      dialled.put(made.connection().token(), made);
      refresh.dialed(to, ConnectAnswer.live(made.connection(), now), now);
    } else {
      refresh.dialed(to, seen(to), now);
    }
  }

  private ConnectAnswer seen(ListenAddress address) {
    return isThere(address)
        ? ConnectAnswer.refused(id(address), CloseReason.LOOKED, "", now)
        : ConnectAnswer.refused(null, CloseReason.DIAL_FAILED, "", now);
  }

  private void ask(ConnectionToken token) {
    Holding asked = dialled.get(token);
    boolean lies = asked == null || isHis(asked.connection().address());
    List<ListenAddress> named = new ArrayList<>();
    for (int i = 0; i < 64; i++) {
      named.add(networks > 0 && (lies || i % 2 == 0) ? his() : anyHonest());
    }
    refresh.exchange().peerTold(token, named, now);
  }

  private boolean isThere(ListenAddress address) {
    return isHis(address)
        || honest.computeIfAbsent(address, one -> new Presence()).isUp();
  }

  private Snapshot snapshot(List<Holding> held) {
    return new Snapshot(Stage.SERVER, "", Stage.SELF, List.of(), held, now);
  }

  private Holding connection(ListenAddress address, Direction direction) {
    PeerConnection connection = new PeerConnection(
        new ConnectionToken(Stage.SERVER, ++sequence),
        id(address),
        address,
        direction,
        new PeerTraits(NodeType.CLIENT, 17, HandshakeSettings.EXTENSION_VERSION),
        sequence);
    return new Holding(connection, ConnectionState.LIVE, Lease.NONE, false);
  }

  private static PeerId id(ListenAddress address) {
    return PeerId.of(Arrays.copyOf(address.ipBytes(), PeerId.SIZE));
  }

  /** An honest peer is there for a day or so, and then away for two hours. */
  private final class Presence {
    private boolean up = true;
    private long until = now + hours(UP_HOURS);

    private boolean isUp() {
      while (now >= until) {
        up = !up;
        until += hours(up ? UP_HOURS : AWAY_HOURS);
      }
      return up;
    }

    private long hours(double mean) {
      return (long) (-Math.log(1 - random.nextDouble()) * mean * HOUR);
    }
  }
}
