package io.fencewire.options;

import static io.fencewire.options.OptionType.choice;
import static io.fencewire.options.OptionType.choices;
import static io.fencewire.options.OptionType.duration;
import static io.fencewire.options.OptionType.durationOrNone;
import static io.fencewire.options.OptionType.durationOrZero;
import static io.fencewire.options.OptionType.file;
import static io.fencewire.options.OptionType.fileOrNone;
import static io.fencewire.options.OptionType.flag;
import static io.fencewire.options.OptionType.integer;
import static io.fencewire.options.OptionType.ip;
import static io.fencewire.options.OptionType.largeSize;
import static io.fencewire.options.OptionType.share;
import static io.fencewire.options.OptionType.size;
import static io.fencewire.options.OptionType.targets;
import static io.fencewire.options.OptionType.text;
import static io.fencewire.options.OptionType.trusted;

import io.fencewire.common.EnumNames;
import io.fencewire.gossip.GossipOptions;
import io.fencewire.gossip.GossipOptions.Carry;
import io.fencewire.heartbeat.HeartbeatOptions;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.Role;
import io.fencewire.peer.Transport;
import io.fencewire.peer.TrustedPeer;
import io.fencewire.refresh.RefreshOptions;
import io.fencewire.server.ServerOptions;
import io.fencewire.server.ServerOptions.Time;
import io.fencewire.service.reach.ReachOptions;
import io.fencewire.service.reach.ReachOptions.Ask;
import io.fencewire.service.reach.ReachOptions.Tells;
import io.fencewire.storage.journal.JournalOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Every key of a node's configuration. A new one is described here, used in {@link NodeOptions} or
 * by the launcher, and given a section in ConfigurationReferenceTest, which generates docs/reference/configuration.md.
 */
final class OptionKeys {
  private static final ServerOptions SERVER =
      ServerOptions.at(new ListenAddress("127.0.0.1", 4130));
  private static final RefreshOptions REFRESH = RefreshOptions.defaults();

  private static final List<OptionKey<?>> KEYS = new ArrayList<>();

  static final OptionKey<PresetTable.Name> PRESET = key(
      "preset",
      choice(PresetTable.Name.class),
      PresetTable.Name.NONE,
      "what the node is: `hub`, `gateway`, `device` or `peer`. It changes the defaults of other keys, and needs a directory");

  static final OptionKey<String> DATA = add(
      new OptionKey<>(
          "data",
          fileOrNone(),
          all -> "",
          "none",
          "the directory for all files of the node. It changes the defaults of `key`, `storage.directory` and `peers.addressBook`. For a member, or with a preset, it also holds `admin.token`. A node with an admin port also writes `admin.address` there"));

  static final OptionKey<String> NODE = key(
      "node",
      text("1 to 64 letters, digits, - or _", "[A-Za-z0-9_-]{1,64}"),
      "node",
      "the node's name, and the prefix of its event bus addresses. Unique in a program");
  static final OptionKey<Set<Role>> COMPONENTS = add(
      new OptionKey<>(
          "components",
          choices(Role.class),
          all -> Role.ALL,
          "all",
          "what this JVM runs: a list of `server`, `heartbeat`, `gossip` and `refresh`. A subset needs `-cluster`"));
  static final OptionKey<String> KEY = key(
      "key",
      file(),
      "fencewire.key",
      "the key file. The first start creates it, readable only by its owner. A `.lock` file keeps a second node out");
  static final OptionKey<String> LISTEN_HOST = add(
      new OptionKey<>(
          "listen.host",
          ip(),
          all -> isDialledOnLan(all) ? "0.0.0.0" : SERVER.listen().ip(),
          SERVER.listen().ip() + "; 0.0.0.0 with discovery.lan or discovery.direct",
          "the IP address to bind. Use `0.0.0.0` on a machine with several: peers dial back the address that the node dials from"));
  static final OptionKey<Integer> LISTEN_PORT = key(
      "listen.port",
      integer(0, 65_535),
      SERVER.listen().port(),
      "the port to listen at; 0 takes a free port");

  static final OptionKey<Transport> LISTEN_TRANSPORT = key(
      "listen.transport",
      choice(Transport.class),
      Transport.TLS,
      Transport.PLAIN,
      "whether connections use TLS 1.3 or plain TCP. It must be the same in all nodes of a network");

  static final OptionKey<Integer> PEERS_OUTBOUND = add(new OptionKey<>(
      "peers.outbound",
      integer(0, 1_000),
      all -> NetworkKeys.isAleo(all)
          ? 6
          : prefersGateway(all) ? 1 : isEdge(all) ? 3 : REFRESH.dialled(),
      REFRESH.dialled() + "; 6 in Aleo networks; 3 on an edge node; 1 if it prefers a gateway",
      "how many peers the node dials. Eight suffice for ten thousand nodes"));
  static final OptionKey<Integer> PEERS_INBOUND = key(
      "peers.inbound",
      integer(0, 10_000),
      SERVER.inboundMax(),
      15,
      "how many inbound peers the node accepts. Raise it if many nodes are behind NAT. With 0 the node accepts no peer and announces no port, but still binds one");
  static final OptionKey<List<DialTarget>> PEERS_BOOTSTRAP = key(
      "peers.bootstrap",
      targets(),
      List.of(),
      "the first addresses to dial: `ip:port`, `[ipv6]:port` or `name:port`. One is enough");
  static final OptionKey<List<TrustedPeer>> PEERS_TRUSTED = key(
      "peers.trusted",
      trusted(),
      List.of(),
      "addresses or host names that are redialled within 30 s while they are unreachable, and never rotated. `identity@host:port` also pins the identity, and admits it when all slots are taken");
  static final OptionKey<Boolean> PEERS_TRUSTED_ONLY = key(
      "peers.trustedOnly",
      flag(),
      false,
      "refuse every identity that `peers.trusted` does not name. The node then dials, requests and shares no other address");

  static final OptionKey<Boolean> PEERS_PREFER_GATEWAY = key(
      "peers.preferGateway",
      flag(),
      false,
      "`true`: the node is a site's device with failover. It uses one gateway, of `peers.trusted` or discovered, and dials `peers.outbound` hubs only while it has none");
  static final OptionKey<Admit> PEERS_ADMIT = key(
      "peers.admit",
      choice(Admit.class),
      Admit.ANYONE,
      "`listed`: refuse every identity that is not in `peers.allowlist`");
  static final OptionKey<String> PEERS_ALLOWLIST = add(
      new OptionKey<>(
          "peers.allowlist",
          fileOrNone(),
          all -> "",
          "none",
          "the allowlist file: one identity per line (64 hexadecimal digits, `#` comments). It is reloaded on change, and removed peers are disconnected. A refused node retries"));
  static final OptionKey<String> PEERS_ADDRESS_BOOK = key(
      "peers.addressBook",
      fileOrNone(),
      "fencewire-book.json",
      "the address book, saved for the next start. With an empty string it is in memory only");

  static final OptionKey<Duration> HEARTBEAT_INTERVAL = key(
      "heartbeat.interval",
      duration(),
      HeartbeatOptions.DEFAULT.interval(),
      "the ping interval; other traffic replaces up to seven pings in a row. Keep it well below the peers' `server.idleTimeout`");
  static final OptionKey<Double> HEARTBEAT_JITTER = key(
      "heartbeat.jitter",
      share(),
      HeartbeatOptions.DEFAULT.jitter(),
      "the fraction of the interval by which a ping may be early or late, 0 to 0.5");
  static final OptionKey<Duration> PEERS_ROTATION_INTERVAL = key(
      "peers.rotationInterval",
      duration(),
      REFRESH.interval(),
      Duration.ofSeconds(25),
      "how often one outbound peer is rotated. A shorter time makes an eclipse attack easier");

  static final OptionKey<Integer> CACHE_MAX_BYTES = add(
      new OptionKey<>(
          "cache.maxBytes",
          size(1024 * 1024),
          all ->
              (int) Math.min(GossipOptions.JOURNAL_BYTES, Runtime.getRuntime().maxMemory() / 8),
          "64MiB; an eighth of the heap if that is less",
          "the in-memory message cache for slow or absent peers and subscribers. Raise it if they get gaps"));
  static final OptionKey<Duration> GOSSIP_VALIDATION_TIMEOUT = key(
      "gossip.validationTimeout",
      duration(),
      GossipOptions.VALIDATE,
      "the validator timeout; after it a subscriber gets a gap");
  static final OptionKey<Duration> GOSSIP_VALIDATION_RETRY = key(
      "gossip.validationRetry",
      durationOrZero(),
      GossipOptions.VALIDATION_RETRY,
      "for how long a failed validator is retried before the message is a gap");
  static final OptionKey<Boolean> GOSSIP_DEDUPLICATE = key(
      "gossip.deduplicate",
      flag(),
      true,
      "whether equal bodies on the topics `transactions` and `solutions` are delivered once. An Aleo network always does that");
  static final OptionKey<Duration> GOSSIP_LINGER = key(
      "gossip.linger",
      durationOrZero(),
      GossipOptions.LINGER,
      "how long a closing node waits until a peer has received its messages; `0s` to `1h`");

  static final OptionKey<Boolean> GOSSIP_GATEWAY = key(
      "gossip.gateway",
      flag(),
      false,
      "whether the node is the gateway of a site: an edge node that forwards for the edge nodes that dial it");
  static final OptionKey<Carry> GOSSIP_EDGE = add(
      new OptionKey<>(
          "gossip.edge",
          flag(Carry.WANTED, Carry.ALL),
          all -> all.get(GOSSIP_GATEWAY) || prefersGateway(all) ? Carry.WANTED : Carry.ALL,
          "false; true on a gateway, and on a node that prefers one",
          "`true`: the node receives only its topics, as an edge node. The same in all JVMs of a node; always `false` in Aleo networks"));
  static final OptionKey<String> STORAGE_DIRECTORY = add(
      new OptionKey<>(
          "storage.directory",
          fileOrNone(),
          all -> "",
          "none",
          "the directory in which messages are persisted; one for each node and JVM. With an empty string, messages are in memory only"));
  static final OptionKey<Long> STORAGE_MAX_BYTES = key(
      "storage.maxBytes",
      largeSize(JournalOptions.KEEP_MIN),
      JournalOptions.NONE.keepBytes(),
      "retention by size: the limit of `storage.directory`, without the index. Beyond it, the oldest messages are evicted");
  static final OptionKey<Duration> STORAGE_MAX_AGE = add(
      new OptionKey<>(
          "storage.maxAge",
          durationOrNone(),
          all -> Duration.ZERO,
          "none",
          "retention by age: the maximum age of stored messages, such as `30d`. An empty string sets no limit"));
  static final OptionKey<Boolean> GOSSIP_REQUIRE_DISK = key(
      "gossip.requireDisk",
      flag(),
      true,
      "whether `publish` fails if the write or fsync fails. With `false`, the message may be in memory only");
  static final OptionKey<Integer> REPLICATION_RATE_LIMIT = key(
      "replication.rateLimit",
      size(1024),
      Math.toIntExact(JournalOptions.NONE.givePerSecond()),
      "the rate limit, in bytes a second, for serving stored messages to other nodes");

  static final OptionKey<Integer> TABLES_MAX_BYTES = key(
      "tables.maxBytes",
      size(1024 * 1024),
      Math.toIntExact(JournalOptions.NONE.tableBytes()),
      "the size limit of each last-value table. Beyond it the table is incomplete");

  static final OptionKey<Long> FILES_MAX_BYTES = key(
      "files.maxBytes",
      OptionType.largeSize(JournalOptions.KEEP_MIN),
      JournalOptions.NONE.fileBytes(),
      "the quota for the content of published files, beside `storage.maxBytes`; at least 1 MiB");
  static final OptionKey<Integer> FILES_MAX_COUNT = key(
      "files.maxCount",
      integer(100, Integer.MAX_VALUE),
      JournalOptions.NONE.fileCount(),
      "how many published files the node knows, with or without their content; at least 100");

  static final OptionKey<Ask> DISCOVERY_SCOPE = key(
      "discovery.scope",
      choice(Ask.class),
      ReachOptions.DEFAULT.ask(),
      "where the node looks up a request's target that is not a peer. `peers`: only at its peers. `off`: nowhere");
  static final OptionKey<Boolean> DISCOVERY_LAN = key(
      "discovery.lan",
      flag(),
      false,
      "whether the node finds its network on the LAN. An open network needs its own `network.name` for that");
  static final OptionKey<Boolean> DISCOVERY_DIRECT = key(
      "discovery.direct",
      flag(),
      false,
      "whether the node shares its addresses with a relayed peer, so that they can connect directly. Both ends need it");
  static final OptionKey<Integer> RELAY_RATE_LIMIT = key(
      "relay.rateLimit",
      size(0),
      Math.toIntExact(ReachOptions.DEFAULT.passBytes()),
      "bytes a second that the node relays; `0` disables relaying");
  static final OptionKey<Integer> RELAY_MAX_CIRCUITS = key(
      "relay.maxCircuits",
      integer(0, 20_000),
      0,
      "how many connections the node relays at once, besides a reserve for internal requests and one for applications. Above 64 it is also the limit of its own relayed connections. `0`: automatic");
  static final OptionKey<Integer> RELAY_MAX_CIRCUITS_PER_PEER = key(
      "relay.maxCircuitsPerPeer",
      integer(0, 20_000),
      0,
      "how many connections the node relays for one caller. `0`: automatic");
  static final OptionKey<Tells> DISCOVERY_ADVERTISE = key(
      "discovery.advertise",
      choice(Tells.class),
      ReachOptions.DEFAULT.card(),
      "what the node's signed peer record reveals: its relays. `addresses`: also its address, so that others can dial it");

  static final OptionKey<Boolean> PRESENCE_WITNESS = key(
      "presence.witness",
      flag(),
      false,
      "whether the node tells watchers which nodes are connected to it");

  static final OptionKey<Duration> WORK_DRAIN = key(
      "work.drain",
      duration(),
      NodeOptions.DRAIN,
      "how long a drain waits for running jobs. A JVM without the node uses the default");

  static final OptionKey<Integer> SERVER_LOOPS = key(
      "server.loops",
      integer(1, ServerOptions.LOOPS_MAX),
      SERVER.loops(),
      "event loops that own sockets, 1 to 16; 1 in Aleo networks. They divide `peers.inbound`, `server.maxHandshakes`, `server.attempts` and `server.totalQueueBytes`. Raise it only if one core is too slow");
  /** One for each {@link Time}, in that order. */
  static final List<OptionKey<Duration>> SERVER_TIMES =
      Stream.of(Time.values()).map(OptionKeys::key).toList();

  static final OptionKey<Integer> SERVER_QUEUE = key(
      "server.queue",
      size(),
      SERVER.queues().outboundBytes(),
      "the size limit of the send queue of one peer; sends beyond it are refused. Small requests and replies overtake it");
  static final OptionKey<Integer> SERVER_TOTAL_QUEUE_BYTES = key(
      "server.totalQueueBytes",
      size(),
      SERVER.queues().totalBytes(),
      "the size limit of all send queues together");
  static final OptionKey<Integer> SERVER_INBOUND_MESSAGES = key(
      "server.inboundMessages",
      integer(1, 100_000),
      SERVER.queues().inboundMessages(),
      "received messages per peer that may wait for a component; then reading pauses");
  static final OptionKey<Integer> SERVER_INBOUND_BYTES = key(
      "server.inboundBytes",
      size(16 * 1024),
      SERVER.queues().inboundBytes(),
      "the same limit as `server.inboundMessages`, in bytes");
  static final OptionKey<Integer> SERVER_MAX_HANDSHAKES = key(
      "server.maxHandshakes",
      integer(1, 10_000),
      SERVER.admission().pendingMax(),
      "concurrent handshakes; a further one ends the oldest");
  static final OptionKey<Integer> SERVER_ATTEMPTS = key(
      "server.attempts",
      integer(1, 100_000),
      SERVER.admission().attemptsMax(),
      "how many connections one IP address may open within `server.attemptsWindow`; ten times as many if most of its peers authenticate");
  static final OptionKey<Duration> SERVER_ATTEMPTS_WINDOW = key(
      "server.attemptsWindow",
      duration(),
      SERVER.admission().attemptsWindow(),
      "the time window of `server.attempts`");

  static final OptionKey<Boolean> CLUSTER_INSECURE = key(
      "cluster.insecure",
      flag(),
      false,
      "allows a clustered event bus beyond loopback without mutual TLS. Any client that reaches it then controls the node");

  private OptionKeys() {}

  static OptionKey<Duration> of(Time time) {
    return SERVER_TIMES.get(time.ordinal());
  }

  static boolean isEdge(NodeSettings all) {
    return all.get(GOSSIP_EDGE) == Carry.WANTED;
  }

  static boolean prefersGateway(NodeSettings all) {
    return all.get(PEERS_PREFER_GATEWAY);
  }

  private static boolean isDialledOnLan(NodeSettings all) {
    return (all.get(DISCOVERY_LAN) || all.get(DISCOVERY_DIRECT)) && all.get(PEERS_INBOUND) > 0;
  }

  /** All of them, in the order in which they are printed. */
  static List<OptionKey<?>> all() {
    return Stream.of(
            KEYS,
            StorageKeys.all(),
            PublishKeys.all(),
            NetworkKeys.all(),
            ProxyKeys.all(),
            WebSocketKeys.all(),
            MqttKeys.all(),
            FlightKeys.all(),
            AdminKeys.all())
        .<OptionKey<?>>flatMap(List::stream)
        .toList();
  }

  private static <T> OptionKey<T> key(
      String name, OptionType<T> kind, T otherwise, String meaning) {
    return add(OptionKey.of(name, kind, otherwise, meaning));
  }

  /** One with another default where the peers are snarkOS's. */
  private static <T> OptionKey<T> key(
      String name, OptionType<T> kind, T otherwise, T inAleo, String meaning) {
    Function<T, Object> write = kind.write();
    return add(new OptionKey<>(
        name,
        kind,
        all -> NetworkKeys.isAleo(all) ? inAleo : otherwise,
        write.apply(otherwise) + "; " + write.apply(inAleo) + " in Aleo networks",
        meaning));
  }

  private static OptionKey<Duration> key(Time time) {
    String name = switch (time) {
      case DIAL -> "server.connectTimeout";
      case SILENCE -> "server.idleTimeout";
      case STALL -> "server.writeTimeout";
      case FLUSH -> "server.closeTimeout";
      case HANDSHAKE, PREPARE, PROBE, SNAPSHOT -> "server." + EnumNames.of(time);
    };
    if (time != Time.SILENCE) {
      return key(name, duration(), time.usual(), time.meaning());
    }
    return add(new OptionKey<>(
        name,
        duration(),
        all -> NetworkKeys.isAleo(all) ? Duration.ofSeconds(150) : time.usual(),
        "60s; 150s in Aleo networks",
        time.meaning()));
  }

  private static <T> OptionKey<T> add(OptionKey<T> key) {
    KEYS.add(key);
    return key;
  }

  /** Which identities may connect, for {@code peers.admit}. */
  enum Admit {
    ANYONE,
    LISTED
  }
}
