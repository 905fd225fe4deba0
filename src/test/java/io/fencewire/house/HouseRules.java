package io.fencewire.house;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.codeUnits;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.vertx.core.VerticleBase;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Who may know whom: each rule of the house as an ArchUnit rule, with its reason. */
final class HouseRules {
  /**
   * Shells that are no verticles: they hold a socket or a file for the room's decisions. A new one
   * is a decision about the architecture, so it is named here.
   */
  private static final Set<String> NAMED_SHELLS = Set.of(
      "io.fencewire.app.admin.BridgeConsumers",
      "io.fencewire.app.admin.BridgeReplies",
      "io.fencewire.app.admin.BridgeSession",
      "io.fencewire.app.admin.BridgeSubscription",
      "io.fencewire.app.admin.SharedTokenReplicator",
      "io.fencewire.server.PeerSocket",
      "io.fencewire.server.SocketProvider",
      "io.fencewire.server.LocalAddressReader",
      "io.fencewire.server.TcpSocketProvider",
      "io.fencewire.server.RelayCircuit",
      "io.fencewire.server.CircuitSocketProvider",
      "io.fencewire.server.RelayedSocketProvider",
      "io.fencewire.server.RelayedSocket",
      "io.fencewire.server.ServerBus",
      "io.fencewire.server.ConnectionLog",
      "io.fencewire.server.DialHandler",
      "io.fencewire.server.CommandHandler",
      "io.fencewire.server.NodeInstanceTracker",
      "io.fencewire.server.ListedPeers",
      "io.fencewire.server.JfrEvents",
      "io.fencewire.server.FlightRecorderAdapter",
      "io.fencewire.common.AtomicFiles",
      "io.fencewire.common.FileSnapshotStream",
      "io.fencewire.common.LogLine",
      "io.fencewire.common.PrivateFiles",
      "io.fencewire.storage.file.StorageDirectory",
      "io.fencewire.storage.journal.DiskJournal",
      "io.fencewire.storage.file.FileSystemDirectory",
      "io.fencewire.storage.file.InPlaceOutput",
      "io.fencewire.storage.journal.DirectoryRepair",
      "io.fencewire.storage.file.FailureLog",
      "io.fencewire.storage.file.FileStore",
      "io.fencewire.storage.file.ReadOnlyDirectory",
      "io.fencewire.storage.file.DirectoryGuard",
      "io.fencewire.storage.file.DirectoryVersion",
      "io.fencewire.storage.file.Quarantine",
      "io.fencewire.storage.file.SnapshotFile",
      "io.fencewire.storage.file.AppendFile",
      "io.fencewire.storage.journal.SegmentScan",
      "io.fencewire.storage.journal.SegmentScrubber",
      "io.fencewire.storage.journal.SyncMarkerSearch",
      "io.fencewire.storage.journal.SegmentListFile",
      "io.fencewire.storage.journal.SegmentRecovery",
      "io.fencewire.storage.journal.JournalCheck",
      "io.fencewire.service.reader.ReaderDirectory",
      "io.fencewire.service.blob.BlobCheck",
      "io.fencewire.service.blob.BlobFile",
      "io.fencewire.service.blob.BlobStore",
      "io.fencewire.service.blob.TemporaryDirectory",
      "io.fencewire.service.table.TableReader",
      "io.fencewire.service.members.MembershipReader",
      "io.fencewire.service.members.StoredPolicyReader",
      "io.fencewire.storage.journal.ActiveSegments",
      "io.fencewire.storage.journal.SegmentWriter",
      "io.fencewire.storage.journal.SegmentReader",
      "io.fencewire.storage.journal.MemberDirectoryMarker",
      "io.fencewire.service.reader.LetterProofReader",
      "io.fencewire.storage.journal.BatchReader",
      "io.fencewire.storage.journal.IndexFile",
      "io.fencewire.storage.journal.JournalContext",
      "io.fencewire.storage.journal.JournalWriter",
      "io.fencewire.storage.journal.SegmentSplitter",
      "io.fencewire.storage.journal.SegmentMerger",
      "io.fencewire.storage.journal.SegmentStore",
      "io.fencewire.storage.journal.StartupReader",
      "io.fencewire.storage.journal.StateFile",
      "io.fencewire.storage.journal.LogEndFile",
      "io.fencewire.storage.journal.LogEndStore",
      "io.fencewire.storage.journal.TopicPurger",
      "io.fencewire.storage.journal.VoidBatchSweeper",
      "io.fencewire.storage.journal.BacklogSweeper",
      "io.fencewire.storage.journal.RevokedBacklog",
      "io.fencewire.storage.journal.TopicSizeReader",
      "io.fencewire.gossip.ReplicationAdapter",
      "io.fencewire.gossip.GossipAdapter",
      "io.fencewire.gossip.StateFileStore",
      "io.fencewire.gossip.GossipBusHandler",
      "io.fencewire.storage.journal.SegmentRewriter",
      "io.fencewire.gossip.LingerTimer",
      "io.fencewire.gossip.RevocationNotifier",
      "io.fencewire.service.reader.ReaderRegistry",
      "io.fencewire.service.reader.DeadLetterFile",
      "io.fencewire.bus.EventLoopBudget",
      "io.fencewire.bus.BurstSplitter",
      "io.fencewire.bus.PendingCallQueue",
      "io.fencewire.bus.RemoteReaderLease",
      "io.fencewire.storage.journal.OffsetFile",
      "io.fencewire.service.table.TableFile",
      "io.fencewire.gossip.SiblingLinks",
      "io.fencewire.refresh.RefresherFailover",
      "io.fencewire.refresh.AddressBookFile",
      "io.fencewire.refresh.AddressBookSaver",
      "io.fencewire.assembly.ClusterIdentityCheck",
      "io.fencewire.service.members.MembershipFolder",
      "io.fencewire.service.members.MembershipStore",
      "io.fencewire.service.members.OwnerStore",
      "io.fencewire.service.members.ProfileFile",
      "io.fencewire.server.flight.FlightFormatter",
      "io.fencewire.server.flight.FlightParser",
      "io.fencewire.server.flight.FlightFile",
      "io.fencewire.server.flight.FlightDumpDirectory",
      "io.fencewire.protocol.identity.CorrettoAccelerator",
      "io.fencewire.protocol.identity.KeyFile",
      "io.fencewire.protocol.identity.MemberMarker",
      "io.fencewire.assembly.MembershipCheck",
      "io.fencewire.protocol.identity.StartCounter",
      "io.fencewire.protocol.identity.TlsIdentity",
      "io.fencewire.protocol.identity.TlsSignatureProvider");

  /** Every room may know it. */
  private static final String BASICS = "common";

  /** It uses the public API alone, so not even the basics. */
  private static final String CONNECTOR = "mqtt";

  /** Who may know whom. A room that is not named here may know all others. */
  private static final Map<String, Set<String>> MAY_KNOW = Map.ofEntries(
      room(BASICS, ""),
      room("peer", ""),
      room("protocol.wire", "peer"),
      room("bus.message", "peer protocol.wire"),
      room("server.flight", "peer"),
      room("policy", "protocol.identity peer protocol.wire"),
      room("protocol.identity", "protocol.identity.ed25519 peer protocol.wire"),
      room("protocol.identity.ed25519", "peer"),
      room("protocol.identity.aleo", "protocol.identity peer protocol.wire"),
      room("protocol.handshake", "protocol.identity protocol.identity.aleo peer protocol.wire"),
      room("protocol.aleo", "protocol.handshake peer protocol.wire"),
      room("server.net", "protocol.identity peer"),
      room("server.exchange", "bus.message peer protocol.wire"),
      room("bus", "bus.message peer policy protocol.wire"),
      room(
          "api",
          "api.bridge api.client api.file api.group api.json api.reader api.subscription api.table"
              + " bus bus.message peer policy protocol.wire"),
      // The parts behind the API. Each may know its public types.
      room("api.client", "api bus peer policy protocol.wire"),
      room("api.file", "api api.client bus bus.message protocol.wire"),
      room("api.subscription", "api api.client bus bus.message peer policy protocol.wire"),
      room(
          "api.reader",
          "api api.client api.subscription bus bus.message peer policy protocol.wire"),
      room("api.group", "api api.client api.reader bus bus.message peer policy protocol.wire"),
      room(
          "api.table",
          "api api.client api.subscription bus bus.message peer policy protocol.wire storage.table"),
      room("api.bridge", "api api.client api.subscription bus peer protocol.wire"),
      room(
          "api.json",
          "api api.client api.file api.reader api.subscription api.table bus bus.message peer policy protocol.wire storage.table"),
      room("storage.table", "bus bus.message peer policy protocol.wire"),
      // Roles meet on the bus and nowhere else.
      room(
          "server",
          "protocol.aleo bus server.exchange server.flight protocol.handshake protocol.identity bus.message server.net peer policy protocol.wire"),
      room("heartbeat", "bus bus.message peer protocol.wire"),
      room(
          "gossip",
          "bus protocol.identity storage.journal storage.file bus.message peer policy storage.replica storage.cursor storage.copy storage.engine protocol.wire"),
      room(
          "storage.engine",
          "storage.cursor storage.copy storage.replica storage.journal bus.message peer policy protocol.wire"),
      room(
          "storage.cursor",
          "storage.replica storage.journal bus.message peer policy protocol.wire"),
      room("storage.copy", "storage.replica storage.journal bus.message peer policy protocol.wire"),
      room("storage.replica", "storage.journal bus.message peer policy protocol.wire"),
      room("refresh", "bus bus.message peer policy protocol.wire"),
      room("storage.file", "protocol.wire"),
      room("storage.journal", "storage.file bus.message peer policy protocol.wire"),
      room(
          "service.history",
          "api bus service.history.store service.reader protocol.identity storage.journal storage.file bus.message peer policy protocol.wire service.table storage.engine"),
      room(
          "service.blob",
          "api bus bus.message peer policy protocol.wire service.history storage.file storage.journal"),
      room("service.reach", "api bus bus.message peer policy protocol.wire"),
      room(
          "service.members",
          "api bus bus.message peer policy protocol.identity protocol.wire storage.file"),
      room("service.history.store", "api bus bus.message peer protocol.wire"),
      room("service.reader", "bus bus.message peer protocol.wire storage.file storage.journal"),
      room(
          "service.table",
          "bus bus.message storage.table peer protocol.wire storage.file storage.journal"),
      room("service.work", "bus bus.message peer"),
      room("service.presence", "api bus bus.message monitor peer policy protocol.wire"),
      room(
          "service.devices",
          "api bus bus.message monitor peer policy protocol.wire service.presence storage.file storage.journal"),
      room(
          "service.enrol",
          "api bus bus.message monitor peer policy protocol.identity protocol.wire service.members service.presence storage.file storage.journal"),
      room("monitor", "bus bus.message peer policy"),
      room(CONNECTOR, "api peer"),
      // These ask over the bus, so that they can be in another JVM than what they ask.
      room("app.crawl", "bus bus.message peer protocol.wire"),
      room("app.admin", "api app.doctor bus bus.message monitor options peer policy protocol.wire"),
      // What a node can be told is known before anything of it is there.
      room(
          "options",
          "server.flight gossip protocol.handshake heartbeat protocol.identity protocol.identity.aleo storage.journal server.net peer service.reach refresh mqtt"
              + " server policy protocol.wire"));

  private static Map.Entry<String, Set<String>> room(String name, String others) {
    return Map.entry(name, Set.of(others.split(" ")));
  }

  /** The rooms that may not know everybody. */
  static Set<String> rooms() {
    return MAY_KNOW.keySet();
  }

  /** That this room knows no other than it may. */
  static ArchRule knowsOnlyWhomItMay(String room) {
    Set<String> others = MAY_KNOW.get(room);
    return noClasses()
        .that(inRooms(room))
        .should()
        .dependOnClassesThat(describe(
            "are ours outside of " + room + " and " + others,
            type -> isOurs(type)
                && !room(type).equals(room)
                && (!room(type).equals(BASICS) || room.equals(CONNECTOR))
                && !others.contains(room(type))));
  }

  /** Holds sends of the roles back on their way to the bus, as a task that is late would. */
  private static final String LATE_SENDS = "io.fencewire.app.devnet.SendDelayer";

  /** Implements interfaces of the JDK that name sockets, and never has one. */
  private static final String TLS_IDENTITY = "io.fencewire.protocol.identity.TlsIdentity";

  /** Looks whether another JVM's Hazelcast listens, and has nothing to do with peers. */
  private static final String REACHABLE_MEMBERS =
      "io.fencewire.app.launcher.ReachableClusterMembers";

  /** Packages that exist for I/O: the root and its assembly, the program around a node, sockets and configuration. */
  private static final Set<String> IMPURE_ROOMS = Set.of(
      "",
      "app.admin",
      "app.check",
      "app.cli",
      "app.devnet",
      "app.doctor",
      "app.launcher",
      "assembly",
      "spring",
      "server.net",
      "cli",
      "launcher",
      "options");

  /** Classes that use Vert.x types, threads or files. Unlike shells, they get no other rights. */
  private static final Map<String, Set<String>> ADAPTERS = Map.ofEntries(
      room(
          "api",
          "AnycastClient ApiAccessProvider AssignmentGuard Blocks Codec ConsumerOptions"
              + " CopyClient DeadLetter DialClient Discovery Envelope EventBusBridge"
              + " PublishedFile FilePublishOptions FilePublisher FileReference FileStatus FileTopic FileTransfer FileTransferException"
              + " FileFailureCodec FileTransferServer HostedTransfer"
              + " EventBusBridgeOptions GroupStatus HandlerRegistration HeldBackReport HeldBatch HubDrainClient"
              + " JobCaller JsonCommands JsonGateway Key Latest LenientJsonDecoder Membership"
              + " MessageRejectedException MessageStream NetworkAdapter OwnerOptions PathLister PeerDirectory PeerException PeerNetwork"
              + " PeerRequest PeerRequestOptions PeerStream Presence PublishClient PublishRouter PublishOptions"
              + " ReaderAdmin ReaderOptions RequestClient RoleOptions RttCache ServerDirectory"
              + " HealthCheckRegistration NotStoredException CodeOptions Enroller EnrolmentDecision EnrolmentRequest"
              + " SilentReplicaException StatusListener StreamClient Topic Topics"
              + " ValidatorRegistration Work DeadlineGuard DeviceListClient DevicePage DeviceQuery DeviceStatus DirectRequestOptions MemberRequestClient RequestDeadline"),
      room(
          CONNECTOR,
          "AcknowledgementQueue BridgeContext BridgeLease BridgePart BridgeStateFile BrokerConnection BrokerConnector DropMonitor InboundPublisher InboundSession"
              + " LossReporter MqttBridge MqttBridgeOptions MqttMessageMapper OutboundReader OutboundSession ProblemReporter"),
      room("service.presence", "PeerRecorder"),
      room(
          "service.devices",
          "AuthorCollector DeviceFile DeviceSettings DeviceFormatter DeviceListService DeviceQueryServer DeviceSelector DeviceSync HubFinder MemberLocator MessageTraceService StatusReporter TraceJudge"),
      room(
          "api.client",
          "ApiAccess EnvelopeCodec MessageTracer NetworkPort OpenTelemetryAdapter"
              + " PermissionCheck ReadGuard UndeliveredRequestException UndeployHook VerticleHandlers"),
      room(
          "api.file",
          "AccessCopier FileSource FileTarget LinkResolver PartFile PartSweeper PathSource PathTarget"
              + " ChunkSource ChunkTarget FileStoreClient RemoteDownload RemoteTransfer StreamSource StreamTarget"),
      room(
          "service.blob",
          "BlobAllocator BlobClient BlobContext BlobDownload BlobFetch BlobFetcher BlobForwarder BlobKeeper BlobReplicator BlobServer"
              + " BlobService BlobSweeper BlobUpload BlobVerifier ContentAdapter DamagedBlobException GroupCopyChecker"
              + " LedgerClient ReferenceTracker SiblingCopier"),
      room(
          "api.subscription",
          "BodySlice DeliverySequencer ExpiryReporter MessageSubscription QueuedMessage"
              + " ResumeRecorder SubscriptionClient SubscriptionFactory"),
      room(
          "api.reader",
          "AttemptRunner DeadLetterDecoder DeadLetterRetrier DurableReader FinalFailure GroupReaderRegistry OffsetCommitter"
              + " LateMessageWatcher ReaderClaimExchange ReaderClient ReaderHandler ReaderHealthCheck"
              + " ReaderRegistration ReaderSettings ReaderSource ReaderStallProbe"),
      room(
          "api.group",
          "GroupClient GroupCodec GroupDispatcher GroupExchange GroupInstance"
              + " GroupReplicator GroupRevocationReceiver GroupRevocationSender GroupServer GroupStandby HubConnector InstanceSettings"),
      room(
          "api.table",
          "ChangeListeners ConfiguredTableRunner DeferredMessageTimer KeyFieldProbe"
              + " MissingValueMonitor TableAuditor TableDecoder TableHandle TableHeapBudget TableKey"
              + " TableSession TableSubscription TableValues"),
      room(
          "api.bridge",
          "BridgeDeployment BridgeSettings BridgedAddress EventBusFormat EventBusInterceptor"
              + " EventBusReceiver EventBusSender EventBusSessions RecentReplies ReplyPoller"
              + " TransferFormat"),
      room(
          "api.json",
          "JsonCommandExecutor JsonCommandParser JsonCommandRouter JsonConsumerCommands"
              + " JsonDelivery JsonFileCommands JsonFormat JsonGroupCommands JsonGroupInstance JsonHandlerCommands JsonHubDrainCommands"
              + " JsonPage JsonPort JsonPresenceCommands JsonReaderCommands JsonSubscription"
              + " JsonSubscriptionCommands JsonTableCommands KeyedTaskQueue PresenceScope"
              + " JsonGatewayExchange JsonMemberCommands JsonDeviceCommands"),
      room("storage.table", "TablePolicyFilter TableProgress TableReplica TableServer"),
      room(
          "bus",
          "CompletionQueue DiskExecutor DownloadActivity FileService FutureLoops LimitedExecutor ShortWriteExecutor"
              + " BusCodec EventLoopRegistry JobRegistry JsonBus JsonCodec JsonMapper NodeBus PeerIssuerClient PendingRemoteCalls StreamBridge"
              + " ReaderOffsets RecordCodec BusRecordFilter BusRegistrationRepair RemoteReaderOffsets RequestForwarder JsonDeadlineInterceptor"
              + " RevocationRecorder RoleAnnouncer RuntimeEnvironment ServerClient ShutdownWaitTracker TableService"
              + " DialWaiter LanJoinWaiter EventBusInternals HealthRegistry LocalCall LocalCallRegistry"
              + " PolicyFollower PolicyRegistry ServiceRegistry SingleTimer TimerSet VertxInternals WorkerSelector"),
      room(
          "service.history",
          "DiscoveryAdapter HeldBatchServer PeerRightsClient PendingPeersClient ReplyWatchdog SyncClient SyncServer"),
      room(
          "service.reach",
          "CircuitRouter DirectPathFinder GatewayAnnouncer HubLocator HubReferral LanRouteClient LookupExchange NeighbourClient ProviderDiscovery ReachRequestCodec RelayService RouteFinder SiblingRelayClient"),
      room(
          "monitor",
          "CoalescingQuery DegradationProbe HealthProbe MeterSet MetricHelp MetricsCollector PartClient"),
      room(
          "service.members",
          "EnrolledNodeFinder FleetSession HubAnnouncer HubMonitor ManifestCollector ManifestFetcher MemberClient MemberQueryServer MembershipFile NetworkRecovery NetworkSurvey HeldBatchList PolicyWriter ValidityGuard LetterCollector RemovalCheckpoint OwnerNode ReplicaPoll OwnerSession PolicyPublisher"),
      room("service.enrol", "EnrollerService EnrolmentClient LedgerFile SingleJvmGuard"),
      room("service.history.store", "LocalStoreClient SyncException"),
      room(
          "service.reader",
          "AttemptWriter GroupMigrator LagCounter OffsetReporter ReaderCommands ReaderLease ReaderState ReaderStore ReaderSync"),
      room("service.table", "TableChangeFile TableRegistry TableSalvager TableStore"),
      room("service.work", "DispatcherRegistry JobDispatcher"));

  private static final Set<String> SOCKETS = Set.of(
      "io.vertx.core.net.NetClient",
      "io.vertx.core.net.NetServer",
      "io.vertx.core.net.NetSocket",
      "java.net.DatagramSocket",
      "java.net.ServerSocket",
      "java.net.Socket",
      "java.nio.channels.DatagramChannel",
      "java.nio.channels.ServerSocketChannel",
      "java.nio.channels.SocketChannel");

  static final DescribedPredicate<JavaClass> SHELLS =
      describe("are shells", type -> isShell(outermost(type)));

  /** Every class is pure unless it is listed here, also in a new package. */
  static final DescribedPredicate<JavaClass> DECISIONS = describe(
      "are decision classes",
      type -> !IMPURE_ROOMS.contains(room(type))
          && !isAdapter(outermost(type))
          && !isShell(outermost(type)));

  static final ArchRule DECISIONS_ARE_PURE = classes()
      .that(DECISIONS)
      .should(new DependOnlyOnWhatIsPure())
      .because("a decision must give the same answer in the simulator as behind a socket");

  static final ArchRule DECISIONS_ASK_NOBODY = noClasses()
      .that(DECISIONS)
      .should()
      .accessTargetWhere(describe(
          "reads a clock, a die, a name server or the process",
          access -> ForbiddenAccess.isForbidden(access, room(access.getOriginOwner()))))
      .because("the time and the random generator are arguments");

  static final ArchRule ADAPTERS_USE_THE_ENVIRONMENT = noClasses()
      .that()
      .resideInAnyPackage("io.fencewire.api..", "io.fencewire.service..")
      .should()
      .accessTargetWhere(describe(
          "reads the system's clock or randomness",
          access -> ForbiddenAccess.isForbidden(access, room(access.getOriginOwner()))))
      .because("the simulator runs them with its own Environment");

  static final ArchRule BUS_STAYS_WITH_SHELLS = noClasses()
      .that(not(SHELLS)
          .and(not(inRooms(
              "bus",
              "api",
              "api.subscription",
              "api.reader",
              "api.group",
              "api.bridge",
              "api.json")))
          .and(describe("are not the late sends", type -> !isNamed(type, LATE_SENDS))))
      .should()
      .dependOnClassesThat(describe("are of the event bus", HouseRules::isOfTheBus))
      .because("deliveries are turned into method calls in one place per role");

  static final ArchRule ALL_LISTEN_IN_ONE_PLACE = noClasses()
      .that(describe("are not the node's bus", type -> !isNamed(type, "io.fencewire.bus.NodeBus")))
      .should()
      .accessTargetWhere(describe("begins to listen on the event bus", HouseRules::isListening))
      .because("Vert.x 5.2 drops what a handler of its event bus throws, and that one reports it");

  static final ArchRule SOCKETS_STAY_WITH_THE_SERVER = noClasses()
      .that(not(SHELLS)
          .and(not(inRooms("server.net")))
          .or(not(inRooms("server", "server.net")))
          .and(describe("only name them", type -> !isNamed(type, TLS_IDENTITY)))
          .and(describe("have none to peers", type -> !isNamed(type, REACHABLE_MEMBERS))))
      .should()
      .dependOnClassesThat(describe("are sockets", HouseRules::isSocket))
      .because("the fence holds only if the server alone touches a socket");

  static final ArchRule VERTX_INTERNALS_ARE_CONFINED = noClasses()
      .that(describe(
          "are not VertxInternals or NettyChannels",
          type -> !isNamed(type, "io.fencewire.bus.VertxInternals")
              && !isNamed(type, "io.fencewire.server.net.NettyChannels")))
      .should()
      .dependOnClassesThat()
      .resideInAPackage("io.vertx.core.internal..")
      .because("that API may change in any Vert.x release");

  static final ArchRule LOGS_WORK_WITH_SLF4J_1 = noClasses()
      .that(describe("are not LogLine", type -> !isNamed(type, "io.fencewire.common.LogLine")))
      .and(not(inRooms("app.launcher")))
      .should()
      .accessTargetWhere(
          accessTo(
              "needs SLF4J 2",
              Pattern.compile(
                  "org\\.slf4j\\.(Logger\\.(at\\w+|isEnabledForLevel|makeLoggingEventBuilder)|spi\\..*)")))
      .because("Kafka Connect gives its plugins SLF4J 1.7");

  private static final Set<String> METRICS = Set.of(
      "io.fencewire.bus.message.RoleAnswer$RoleStats",
      "io.fencewire.bus.message.ServerAnswer$ServerStats");

  static final ArchRule METRICS_ARE_ONLY_REPORTED = noClasses()
      .that(not(inRooms("monitor", "app.admin", "app.devnet", "bus.message")))
      .should()
      .accessTargetWhere(describe("reads a metric, and returns no metrics", HouseRules::usesMetric))
      .because("a decision needs a typed query: a metric may be missing, or count something else");

  /** Whatever is below src/main. */
  static final DescribedPredicate<JavaClass> PRODUCT = describe(
      "are no tests",
      type -> type.getSource()
          .filter(source ->
              ImportOption.Predefined.DO_NOT_INCLUDE_TESTS.includes(Location.of(source.getUri())))
          .isPresent());

  static final ArchRule ATTACKERS_ARE_STRANGERS = classes()
      .that(inRooms("attack"))
      .should(ArchCondition.from(describe("have nothing of the product", HouseRules::isStranger)))
      .because("a mistake that both ends share would not be seen");

  static final ArchRule NO_CYCLES = slices()
      .assignedFrom(new Rooms())
      .should()
      .beFreeOfCycles()
      .because("a room can be read without the rooms that use it");

  static final ArchRule API_PARTS_HAVE_NO_CYCLES = slices()
      .matching("io.fencewire.api.(*)..")
      .should()
      .beFreeOfCycles()
      .because("a part can be read without the parts that use it");

  static final ArchRule API_PARTS_STAY_BEHIND_THE_API = noClasses()
      .that()
      .resideOutsideOfPackage("io.fencewire.api..")
      .should()
      .dependOnClassesThat(describe("are in a part of the API", HouseRules::isApiPart))
      .because("the node's other packages use the API as an application does");

  static final ArchRule REPLICAS_CHANGE_BY_EVENTS = fields()
      .that()
      .areDeclaredInClassesThat()
      .haveNameMatching(".*\\.(ReplicaState|CatalogProgress|LogIndex|LogResumeState)")
      .should()
      .bePrivate()
      .because("a state with one owner can be read in one file");

  private static final Pattern KIND_OF_NODE = Pattern.compile(
      ".*\\.(LinkView\\.\\w+|ReplicaState\\.(isEdgeLink|isMirrored)|ReplicaTopology(\\.(kind|relation)|\\$(Kind|Relation)\\.\\w+)"
          + "|TopicFilter\\.(isOfGateway|isOfSite|hubs))");

  static final ArchRule NODES_ARE_TOLD_APART_ONCE = noClasses()
      .that()
      .resideInAPackage("io.fencewire.storage..")
      .and()
      .haveNameNotMatching(".*\\.(ReplicaTopology(\\$.*)?|ReplicaState)")
      .should()
      .accessTargetWhere(accessTo("tests for an edge node, a hub or a gateway", KIND_OF_NODE))
      .because("other classes ask ReplicaTopology by purpose, so no combination is forgotten");

  private static final Pattern ROLE_OR_TOPOLOGY = Pattern.compile(
      ".*\\.(ReplicaTopology\\.(isCache|isUpstreamHub|isBehindCache|storesBehindCaches|copyHubs)|ReplicaSet\\.(isKnown|isConfigured)"
          + "|HubRole\\.(includes|hubs|otherReplicas)|GossipView\\.(hubs|otherHubs)|CopyDefaults\\.roleIn|StoreCopy(\\.route|\\$Route\\.\\w+))");

  /** The verdict class, its file, those that choose whom to send to or to ask, and a hub's own view of the other hubs. */
  private static final String KNOW_ROLES =
      "CopyPolicy|CopyFile|StoreCopy\\$Route|NamedReplicas|CopyReplicaSelector|StandbyHubTracker|MirrorMonitor|BlobForwarder"
          + "|AckServer|VouchServer|HubStateTracker|HubGroupTracker";

  static final ArchRule COPIES_ARE_JUDGED_ONCE = noClasses()
      .that()
      .resideInAnyPackage("io.fencewire.storage.copy", "io.fencewire.service.blob")
      .and()
      .haveNameNotMatching(".*\\.(" + KNOW_ROLES + ")(\\$.*)?")
      .should()
      .accessTargetWhere(accessTo("tests a role or the topology", ROLE_OR_TOPOLOGY)
          .and(describe(
              "is no first value",
              access -> !access.getOrigin().getFullName().contains("StoreCopy.<init>"))))
      .because("CopyPolicy alone says whose copy counts");

  static final ArchRule VERDICTS_ARE_NOT_STORED = noFields()
      .should()
      .haveNameMatching("wasHub|provisional|isOwed|isRetained")
      .because("the ledger stores facts; only the decoders of released files know these verdicts");

  static final ArchRule WAITS_ARE_DECIDED_ONCE = noClasses()
      .that()
      .haveNameNotMatching(".*\\.(CompletenessPolicy|CursorWait)")
      .should()
      .accessTargetWhere(accessTo(
          "creates or combines waits",
          Pattern.compile(".*\\.CursorWait\\.(<init>|of|when|on|withDeadline|then)")))
      .because("one file says whom a stalled cursor waits for");

  /** A node closes also if its event loops are blocked, and a connector has only the public API. */
  static final ArchRule TIMEOUTS_HAVE_A_CONTEXT = noClasses()
      .that()
      .haveNameNotMatching(
          "io\\.fencewire\\.(Node|bus\\.(FutureLoops|NodeBus)|" + CONNECTOR + "\\..*)")
      .should()
      .accessTargetWhere(
          accessTo("calls Future.timeout", Pattern.compile("io\\.vertx\\.core\\.Future\\.timeout")))
      .because(
          "a future without a context times out on a thread of Netty; use FutureLoops.withTimeout");

  static final ArchRule NOBODY_SLEEPS = noClasses()
      .should()
      .accessTargetWhere(describe("sleeps", HouseRules::isSleep))
      .because("an event loop has no time to lose, and a test that sleeps is slow or wrong");

  /** What module-info exports; the root has an empty name. */
  private static final Set<String> EXPORTED = Set.of("", "api", CONNECTOR, "peer");

  /** The program starts nodes with it, and its constructor takes what only the program can make. */
  private static final String NODE_VERTICLE = "io.fencewire.NodeVerticle";

  static final ArchRule APPLICATIONS_CAN_NAME_WHAT_THEY_GET = codeUnits()
      .that()
      .arePublic()
      .and()
      .areDeclaredInClassesThat(describe("are for applications", HouseRules::isForApplications))
      .should(ArchCondition.from(describe("name exported types alone", HouseRules::isExported)))
      .because("a type of another package is none that an application of modules can use");

  private HouseRules() {}

  /** The part of the package below ours: "server" for io.fencewire.server, "" outside. */
  static String room(JavaClass type) {
    String prefix = "io.fencewire.";
    String name = type.getBaseComponentType().getPackageName();
    return name.startsWith(prefix) ? name.substring(prefix.length()) : "";
  }

  private static DescribedPredicate<JavaClass> inRooms(String... rooms) {
    return describe("are in " + List.of(rooms), type -> isIn(type, rooms));
  }

  private static boolean isIn(JavaClass type, String... rooms) {
    return List.of(rooms).contains(room(type));
  }

  /** Nor has anything of ours that it uses. */
  private static boolean isStranger(JavaClass attacker) {
    Set<JavaClass> seen = new HashSet<>(Set.of(attacker));
    Deque<JavaClass> next = new ArrayDeque<>(seen);
    while (!next.isEmpty()) {
      next.remove().getDirectDependenciesFromSelf().stream()
          .map(Dependency::getTargetClass)
          .filter(type -> isOurs(type) && seen.add(type))
          .forEach(next::add);
    }
    return seen.stream().noneMatch(PRODUCT);
  }

  private static boolean isOurs(JavaClass type) {
    String name = type.getPackageName();
    return name.equals("io.fencewire") || name.startsWith("io.fencewire.");
  }

  private static boolean isApiPart(JavaClass type) {
    return room(type).startsWith("api.");
  }

  private static boolean isForApplications(JavaClass type) {
    return isOurs(type)
        && EXPORTED.contains(room(type))
        && type.getModifiers().contains(JavaModifier.PUBLIC)
        && !isNamed(type, NODE_VERTICLE);
  }

  private static boolean isExported(JavaCodeUnit unit) {
    return Stream.concat(Stream.of(unit.getReturnType()), unit.getParameterTypes().stream())
        .flatMap(type -> type.getAllInvolvedRawTypes().stream())
        .allMatch(type -> !isOurs(type) || EXPORTED.contains(room(type)));
  }

  private static boolean isAdapter(JavaClass type) {
    return ADAPTERS.getOrDefault(room(type), Set.of()).contains(type.getSimpleName());
  }

  /** The full names of the classes that are listed as impure. */
  static Stream<String> exceptions() {
    return Stream.concat(
        NAMED_SHELLS.stream(),
        ADAPTERS.entrySet().stream()
            .flatMap(room -> room.getValue().stream()
                .map(name -> "io.fencewire." + room.getKey() + "." + name)));
  }

  private static boolean isShell(JavaClass type) {
    return type.isAssignableTo(VerticleBase.class) || NAMED_SHELLS.contains(type.getName());
  }

  private static boolean isSocket(JavaClass type) {
    return SOCKETS.contains(type.getName());
  }

  private static boolean usesMetric(JavaAccess<?> access) {
    return METRICS.contains(access.getTargetOwner().getName())
        && Set.of("gauges", "counters").contains(access.getName())
        && !METRICS.contains(access.getOrigin().getRawReturnType().getName());
  }

  private static boolean isSleep(JavaAccess<?> access) {
    String owner = access.getTargetOwner().getName();
    return access.getTarget().getName().equals("sleep")
        && Set.of("java.lang.Thread", "java.util.concurrent.TimeUnit").contains(owner);
  }

  /** The pattern matches the full name of a class, a dot, and a member. */
  private static DescribedPredicate<JavaAccess<?>> accessTo(String description, Pattern members) {
    return describe(
        description,
        access -> members
            .matcher(access.getTargetOwner().getName() + "." + access.getName())
            .matches());
  }

  private static boolean isListening(JavaAccess<?> access) {
    String owner = access.getTargetOwner().getName();
    return (owner.equals("io.vertx.core.eventbus.EventBus")
            && Set.of("consumer", "localConsumer").contains(access.getName()))
        || (owner.equals("io.vertx.core.eventbus.MessageConsumer")
            && Set.of("handler", "bodyStream").contains(access.getName()));
  }

  /** How the bus is set up is no delivery: the launcher checks it. */
  private static boolean isOfTheBus(JavaClass type) {
    return type.getPackageName().startsWith("io.vertx.core.eventbus")
        && !isNamed(type, "io.vertx.core.eventbus.EventBusOptions");
  }

  private static boolean isNamed(JavaClass type, String name) {
    return outermost(type).getName().equals(name);
  }

  /** The class whose file this one is written in. */
  static JavaClass outermost(JavaClass type) {
    JavaClass outer = type;
    while (outer.getEnclosingClass().isPresent()) {
      outer = outer.getEnclosingClass().get();
    }
    return outer;
  }

  /** Every package is a slice, but the API and its parts are one: each needs the other. */
  private static final class Rooms implements SliceAssignment {
    @Override
    public SliceIdentifier getIdentifierOf(JavaClass type) {
      return SliceIdentifier.of(isApiPart(type) ? "io.fencewire.api" : type.getPackageName());
    }

    @Override
    public String getDescription() {
      return "packages";
    }
  }
}
