package io.fencewire.options;

import io.fencewire.gossip.GossipOptions;
import io.fencewire.gossip.ItemFormat;
import io.fencewire.heartbeat.HeartbeatOptions;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Role;
import io.fencewire.peer.Transport;
import io.fencewire.peer.TrustedPeer;
import io.fencewire.policy.Invitation;
import io.fencewire.policy.PrivateNetwork;
import io.fencewire.protocol.handshake.ProtocolFamily;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.KeyFormat;
import io.fencewire.protocol.identity.aleo.AleoKeyFormat;
import io.fencewire.refresh.RefreshOptions;
import io.fencewire.server.AccessRules;
import io.fencewire.server.ServerOptions;
import io.fencewire.server.ServerOptions.Times;
import io.fencewire.service.reach.ReachOptions;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The options of a whole node: one record per role.
 *
 * @param node the logical node's name, the prefix of its event bus addresses
 * @param roles the roles that this JVM runs
 * @param key the private key file; generated on the first start
 * @param server sockets and connections
 * @param heartbeat pings
 * @param gossip publish/subscribe
 * @param refresh the peer count and the address book
 * @param reach routes to peers that are not connected
 * @param journal persistence
 * @param drain how long a drain waits for running jobs
 * @param member how the node joins a private network
 * @param isWitness whether it reports its peers to presence watchers
 * @param groups the consumer groups of which it is the hub
 * @param mqtt its MQTT bridge; null if it has none
 */
public record NodeOptions(
    String node,
    Set<Role> roles,
    Path key,
    ServerOptions server,
    HeartbeatOptions heartbeat,
    GossipOptions gossip,
    RefreshOptions refresh,
    ReachOptions reach,
    JournalOptions journal,
    Duration drain,
    MemberOptions member,
    boolean isWitness,
    List<GroupSpec> groups,
    @Nullable MqttSettings mqtt) {
  /** The default of {@link #drain}. */
  public static final Duration DRAIN = Duration.ofSeconds(10);

  /**
   * Reads the options from JSON; what is missing takes its default.
   *
   * @throws IllegalArgumentException if a key is unknown or a value is wrong; the message names the
   *     key, the value and what would be right
   */
  public static NodeOptions fromJson(JsonObject json) {
    return of(NodeSettings.read(json).withStoredMembership());
  }

  /**
   * Checks the options that depend on the machine and on clustering.
   *
   * @throws ConfigurationException if roles are missing without a cluster; if a clustered JVM has
   *     no key file, because each JVM would generate its own identity; or if the flight directory
   *     is not writable
   */
  public void mustSuit(boolean clustered) {
    rolesMustSuit(clustered);
    if (clustered && Files.notExists(key)) {
      throw new ConfigurationException(
          "key = " + key + " is wrong: there is no such file, and a cluster does not generate one, "
              + "because all JVMs of a node need the same key; create it once with 'keygen', "
              + "and copy it to every JVM");
    }
    flightFolderMustTakeFiles();
  }

  /** Flight records are rare, so a failure would otherwise show only when one is needed. */
  private void flightFolderMustTakeFiles() {
    Path folder = server.flights().folder();
    if (folder == null || !roles.contains(Role.SERVER)) {
      return;
    }
    try {
      Files.createDirectories(folder);
      Files.delete(Files.createTempFile(folder, ".flight-", ".draft"));
    } catch (IOException problem) {
      throw new ConfigurationException(
          "flight.folder = " + folder + " is wrong: the directory is not writable: " + problem);
    }
  }

  public void rolesMustSuit(boolean clustered) {
    if (!clustered && !roles.equals(Role.ALL)) {
      throw new ConfigurationException(
          "components = " + roles.stream().map(Role::word).toList()
              + " is wrong: without -cluster no other JVM can run the remaining components; leave "
              + "it out, or start with -cluster");
    }
  }

  /** The options that these settings make. Logs their warnings. */
  public static NodeOptions of(NodeSettings all) {
    all.warnings().forEach(line -> LoggerFactory.getLogger(NodeOptions.class).warn("{}", line));
    if (all.hasPreset()) {
      PresetTable.check(all);
    }
    if (all.isSet(OptionKeys.DATA.name())) {
      DataDirectory.check(all);
    }
    ServerOptions server = server(all);
    return new NodeOptions(
        all.get(OptionKeys.NODE),
        all.get(OptionKeys.COMPONENTS),
        Path.of(all.get(OptionKeys.KEY)),
        server,
        new HeartbeatOptions(
            all.get(OptionKeys.HEARTBEAT_INTERVAL), all.get(OptionKeys.HEARTBEAT_JITTER)),
        gossip(all, server),
        refresh(all, server),
        new ReachOptions(
            all.get(OptionKeys.DISCOVERY_SCOPE),
            all.get(OptionKeys.RELAY_RATE_LIMIT),
            all.get(OptionKeys.DISCOVERY_ADVERTISE),
            all.get(OptionKeys.RELAY_MAX_CIRCUITS),
            all.get(OptionKeys.RELAY_MAX_CIRCUITS_PER_PEER),
            all.get(OptionKeys.GOSSIP_GATEWAY),
            usesLan(all, server),
            all.get(OptionKeys.DISCOVERY_DIRECT)),
        journal(all),
        all.get(OptionKeys.WORK_DRAIN),
        NetworkKeys.member(all),
        all.get(OptionKeys.PRESENCE_WITNESS),
        GroupKeys.groups(all),
        MqttKeys.settings(all));
  }

  private static boolean usesLan(NodeSettings all, ServerOptions server) {
    if (!all.get(OptionKeys.DISCOVERY_LAN)) {
      return false;
    }
    if (server.access().trustedOnly()) {
      throw all.wrong(
          OptionKeys.DISCOVERY_LAN, "with peers.trustedOnly the node dials only peers.trusted");
    }
    InetAddress host = server.listen().inetAddress();
    if (host instanceof Inet6Address && !host.isAnyLocalAddress()) {
      throw all.wrong(
          OptionKeys.LISTEN_HOST,
          "discovery.lan needs IPv4: listen at an IPv4 address, or at all addresses");
    }
    return true;
  }

  /**
   * Checks what only a node of an open network must observe. A stored membership shows only at the start.
   *
   * @throws ConfigurationException if LAN discovery would merge it with strangers
   */
  public void mustSuitOpenNetwork() {
    if (reach.usesLan() && server.profile().network().equals(NetworkKeys.NAME_DEFAULT)) {
      throw new ConfigurationException(
          "discovery.lan (--lan) is wrong in an open network with the default name: it would merge"
              + " with every other such network on the LAN; set network.name (--network-name), or"
              + " join a private network");
    }
  }

  private static JournalOptions journal(NodeSettings all) {
    String folder = all.get(OptionKeys.STORAGE_DIRECTORY);
    Duration keepFor = all.get(OptionKeys.STORAGE_MAX_AGE);
    return new JournalOptions(
        folder.isEmpty() ? null : Path.of(folder),
        all.get(OptionKeys.STORAGE_MAX_BYTES),
        keepFor.isZero() ? null : keepFor,
        all.get(OptionKeys.REPLICATION_RATE_LIMIT),
        all.get(OptionKeys.TABLES_MAX_BYTES),
        all.get(OptionKeys.GOSSIP_REQUIRE_DISK),
        StorageKeys.rules(all),
        all.get(OptionKeys.FILES_MAX_BYTES),
        all.get(OptionKeys.FILES_MAX_COUNT),
        PublishKeys.defaults(all));
  }

  /** The same with this key file. */
  public NodeOptions withKey(Path file) {
    return new NodeOptions(
        node, roles, file, server, heartbeat, gossip, refresh, reach, journal, drain, member,
        isWitness, groups, mqtt);
  }

  /**
   * The same with an address book in the member's folder, so that it finds its peers when the bootstrap nodes are gone.
   * Unchanged for a node that has a book, depends on hubs, or dials nobody.
   */
  public NodeOptions withMemberBook() {
    if (refresh.book() != null
        || refresh.dialled() == 0
        || gossip.carry() != GossipOptions.Carry.ALL) {
      return this;
    }
    RefreshOptions saved = new RefreshOptions(
        refresh.dialled(),
        refresh.interval(),
        refresh.bootstrap(),
        refresh.trusted(),
        memberFolder().resolve("address-book.json"),
        refresh.trustedOnly());
    return new NodeOptions(
        node, roles, key, server, heartbeat, gossip, saved, reach, journal, drain, member,
        isWitness, groups, mqtt);
  }

  /** The same for a node with this name. */
  public NodeOptions named(String name) {
    return new NodeOptions(
        name, roles, key, server, heartbeat, gossip, refresh, reach, journal, drain, member,
        isWitness, groups, mqtt);
  }

  /**
   * The same for a member of this private network.
   *
   * @throws ConfigurationException if an option rules that out
   */
  public NodeOptions in(PrivateNetwork network) {
    if (!gossip.signs()) {
      throw new ConfigurationException("network.protocol is wrong: a member of network " + network
          + " needs the protocol fencewire");
    }
    if (server.transport() != Transport.TLS) {
      throw new ConfigurationException("listen.transport = plain is wrong: a member of network "
          + network + " needs tls, which protects its handshake");
    }
    long heap = Runtime.getRuntime().maxMemory();
    ReachOptions relay = reach.inPrivateNetwork(server.inboundMax(), heap);
    return new NodeOptions(
        node,
        roles,
        key,
        server
            .withProfile(server.profile().renamed(network.name(), network.id()), server.nodeType())
            .withCircuits(Math.max(relay.circuitsMax(), reach.connectionsOfMember(heap))),
        heartbeat,
        new GossipOptions(
            gossip.journalBytes(),
            gossip.validate(),
            gossip.form(),
            network.id(),
            gossip.linger(),
            gossip.carry(),
            gossip.validationRetry(),
            gossip.deduplicates(),
            gossip.prefersGateway()),
        refresh,
        relay,
        journal,
        drain,
        member,
        isWitness,
        groups,
        mqtt);
  }

  /** Throws a {@link ConfigurationException} if the node could not keep its grant, or its enroller's ledger. */
  public void mustSuitEnrolment(boolean hasKeyFile) {
    Invitation key = member.enrolment().enrollerKey();
    Invitation invitation = member.invitation();
    if (member.enrolment().applies()
        && (!hasKeyFile || invitation == null || invitation.seed() == null)) {
      throw new ConfigurationException(
          "network.enrolCode and network.enrollers need the image's network.invitation, and a key that outlasts a restart; set that invitation, and data or key");
    }
    if (key != null && (journal.folder() == null || key.seed() == null)) {
      throw new ConfigurationException(
          "network.enrollerKey needs a directory for its ledger; set data or storage.directory");
    }
    if (key != null && invitation != null && !key.network().equals(invitation.network())) {
      throw new ConfigurationException("network.enrollerKey is for network " + key.network()
          + ", and network.invitation for " + invitation.network());
    }
  }

  /** The folder of a private network's member, if it has a key file. */
  public Path memberFolder() {
    return member.folderOf(key);
  }

  /** A warning if strangers on other machines can join this node, unless it is a member; else null. */
  public @Nullable String exposure() {
    ListenAddress webSocket = server.run().webSocket().listen();
    boolean isClosed = !roles.contains(Role.SERVER)
        || (server.listen().inetAddress().isLoopbackAddress() && webSocket == null)
        || server.access().listedOnly()
        || server.access().trustedOnly();
    return isClosed || !gossip.signs()
        ? null // an Aleo network is public
        : "this node is open at "
            + (webSocket != null && server.listen().inetAddress().isLoopbackAddress()
                ? "its WebSocket port"
                : server.listen().ip())
            + ": anybody who reaches it and knows network.name can read and publish; set network.invitation, or peers.admit = listed";
  }

  /** What the node's key looks like. */
  public KeyFormat keys() {
    return switch (server.profile().protocol()) {
      case PRIVATE -> Ed25519Identity.KEY_FORM;
      case ALEO -> AleoKeyFormat.FORM;
    };
  }

  private static ServerOptions server(NodeSettings all) {
    ListenAddress listen =
        new ListenAddress(all.get(OptionKeys.LISTEN_HOST), all.get(OptionKeys.LISTEN_PORT));
    ServerOptions defaults = ServerOptions.at(listen);
    String listed = all.get(OptionKeys.PEERS_ALLOWLIST);
    ServerOptions server = defaults
        .withTransport(all.get(OptionKeys.LISTEN_TRANSPORT))
        .withAccess(access(all), listed.isEmpty() ? null : Path.of(listed))
        .withInbound(all.get(OptionKeys.PEERS_INBOUND))
        .withTimes(Times.of(
            time -> all.get(OptionKeys.of(time)), time -> all.isGiven(OptionKeys.of(time))))
        .withQueues(queues(all, defaults.queues().controlBytes()))
        .withAdmission(new ServerOptions.AdmissionLimits(
            all.get(OptionKeys.SERVER_MAX_HANDSHAKES),
            all.get(OptionKeys.SERVER_ATTEMPTS),
            all.get(OptionKeys.SERVER_ATTEMPTS_WINDOW)))
        .withCircuits(all.get(OptionKeys.RELAY_MAX_CIRCUITS))
        .withLoops(all.get(OptionKeys.SERVER_LOOPS))
        .withProxy(ProxyKeys.settings(all))
        .withWebSocket(WebSocketKeys.settings(all))
        .withFlights(FlightKeys.options(all));
    return NetworkKeys.in(all, server);
  }

  private static AccessRules access(NodeSettings all) {
    boolean trustedOnly = all.get(OptionKeys.PEERS_TRUSTED_ONLY);
    Map<DialTarget, PeerId> trusted = new HashMap<>();
    for (TrustedPeer peer : all.get(OptionKeys.PEERS_TRUSTED)) {
      PeerId identity = peer.identity();
      if (identity == null && trustedOnly) {
        throw all.wrong(
            OptionKeys.PEERS_TRUSTED,
            peer,
            "with peers.trustedOnly each entry needs the identity, as in"
                + " <64 hexadecimal digits>@" + peer.address());
      }
      if (identity != null && trusted.putIfAbsent(peer.address(), identity) != null) {
        throw all.wrong(OptionKeys.PEERS_TRUSTED, peer, "each address may be named once");
      }
    }
    return new AccessRules(
        all.get(OptionKeys.PEERS_ADMIT) == OptionKeys.Admit.LISTED, trustedOnly, trusted);
  }

  private static ServerOptions.Queues queues(NodeSettings all, int controlBytes) {
    return new ServerOptions.Queues(
        all.get(OptionKeys.SERVER_QUEUE),
        all.get(OptionKeys.SERVER_TOTAL_QUEUE_BYTES),
        controlBytes,
        all.get(OptionKeys.SERVER_INBOUND_MESSAGES),
        all.get(OptionKeys.SERVER_INBOUND_BYTES));
  }

  private static GossipOptions gossip(NodeSettings all, ServerOptions server) {
    return new GossipOptions(
        all.get(OptionKeys.CACHE_MAX_BYTES),
        all.get(OptionKeys.GOSSIP_VALIDATION_TIMEOUT),
        server.profile().protocol() == ProtocolFamily.ALEO ? ItemFormat.ALEO : ItemFormat.PRIVATE,
        server.profile().genesis().slice(0, 32), // what comes behind it may differ
        all.get(OptionKeys.GOSSIP_LINGER),
        carry(all),
        all.get(OptionKeys.GOSSIP_VALIDATION_RETRY),
        all.get(OptionKeys.GOSSIP_DEDUPLICATE)
            || server.profile().protocol() == ProtocolFamily.ALEO,
        OptionKeys.prefersGateway(all));
  }

  private static GossipOptions.Carry carry(NodeSettings all) {
    if (OptionKeys.prefersGateway(all) && all.get(OptionKeys.GOSSIP_GATEWAY)) {
      throw all.wrong(
          OptionKeys.PEERS_PREFER_GATEWAY,
          true,
          "a gateway can't be behind another gateway; set it only on devices");
    }
    if (OptionKeys.prefersGateway(all) && !OptionKeys.isEdge(all)) {
      throw all.wrong(
          OptionKeys.GOSSIP_EDGE,
          false,
          "a node with peers.preferGateway is an edge node; leave it out");
    }
    if (!all.get(OptionKeys.GOSSIP_GATEWAY)) {
      return all.get(OptionKeys.GOSSIP_EDGE);
    }
    if (!OptionKeys.isEdge(all)) {
      throw all.wrong(OptionKeys.GOSSIP_EDGE, false, "a gateway is an edge node; leave it out");
    }
    int slots = all.get(OptionKeys.PEERS_INBOUND);
    if (slots < 1 || slots > ReachOptions.DEVICES_MAX) {
      throw all.wrong(
          OptionKeys.PEERS_INBOUND,
          slots,
          "a gateway needs a slot for each device, and can have " + ReachOptions.DEVICES_MAX);
    }
    if (all.get(OptionKeys.RELAY_RATE_LIMIT) == 0) {
      throw all.wrong(OptionKeys.RELAY_RATE_LIMIT, 0, "a gateway must relay for its devices");
    }
    return GossipOptions.Carry.SITE;
  }

  private static RefreshOptions refresh(NodeSettings all, ServerOptions server) {
    String book = all.get(OptionKeys.PEERS_ADDRESS_BOOK);
    RefreshOptions refresh = new RefreshOptions(
        all.get(OptionKeys.PEERS_OUTBOUND),
        all.get(OptionKeys.PEERS_ROTATION_INTERVAL),
        all.get(OptionKeys.PEERS_BOOTSTRAP),
        all.get(OptionKeys.PEERS_TRUSTED),
        book.isEmpty() ? null : Path.of(book),
        server.access().trustedOnly(),
        OptionKeys.prefersGateway(all));
    if (refresh.trustedOnly() && refresh.trusted().isEmpty()) {
      throw new IllegalArgumentException(
          "peers.trustedOnly = true needs peers.trusted: without it no peer could connect");
    }
    return refresh;
  }
}
