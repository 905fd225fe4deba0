package io.fencewire.house;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Holds the plan of the house: every rule against our classes, and against a class that breaks it.
 */
@Tag("slow")
class ArchitectureTest {
  private static final JavaClasses ALL =
      new ClassFileImporter().importPaths("target/classes", "target/test-classes");
  private static final JavaClasses MAIN = ALL.that(HouseRules.PRODUCT);

  static final List<ArchRule> RULES = List.of(
      HouseRules.DECISIONS_ARE_PURE,
      HouseRules.DECISIONS_ASK_NOBODY,
      HouseRules.ADAPTERS_USE_THE_ENVIRONMENT,
      HouseRules.BUS_STAYS_WITH_SHELLS,
      HouseRules.ALL_LISTEN_IN_ONE_PLACE,
      HouseRules.SOCKETS_STAY_WITH_THE_SERVER,
      HouseRules.VERTX_INTERNALS_ARE_CONFINED,
      HouseRules.LOGS_WORK_WITH_SLF4J_1,
      HouseRules.METRICS_ARE_ONLY_REPORTED,
      HouseRules.REPLICAS_CHANGE_BY_EVENTS,
      HouseRules.NODES_ARE_TOLD_APART_ONCE,
      HouseRules.COPIES_ARE_JUDGED_ONCE,
      HouseRules.VERDICTS_ARE_NOT_STORED,
      HouseRules.WAITS_ARE_DECIDED_ONCE,
      HouseRules.NO_CYCLES,
      HouseRules.API_PARTS_HAVE_NO_CYCLES,
      HouseRules.API_PARTS_STAY_BEHIND_THE_API,
      HouseRules.TIMEOUTS_HAVE_A_CONTEXT,
      HouseRules.NOBODY_SLEEPS,
      HouseRules.APPLICATIONS_CAN_NAME_WHAT_THEY_GET);

  private static final AtomicInteger PLANTS = new AtomicInteger();
  private static final List<Breach> BREACHES = Stream.of(
          foreignImports(), otherBreaches(), impureParts(), forbiddenQuestions())
      .flatMap(breaches -> breaches)
      .toList();
  private static final List<String> INNOCENT = innocentCode().toList();

  private static PlantedCode planted;

  @BeforeAll
  static void plant(@TempDir Path directory) throws IOException {
    Stream<String> wrong = BREACHES.stream().flatMap(breach -> breach.sources().stream());
    planted = new PlantedCode(directory, Stream.concat(wrong, INNOCENT.stream()).toList());
  }

  @ParameterizedTest
  @FieldSource("RULES")
  void ourClassesKeepTheRule(ArchRule rule) {
    rule.check(MAIN);
  }

  static Set<String> rooms() {
    return HouseRules.rooms();
  }

  @ParameterizedTest
  @MethodSource("rooms")
  void aRoomKnowsNoOtherThanItMay(String room) {
    HouseRules.knowsOnlyWhomItMay(room).check(MAIN);
  }

  @Test
  void everyListedExceptionExists() {
    assertThat(HouseRules.exceptions().filter(name -> !MAIN.contain(name))).isEmpty();
  }

  @Test
  void noTestSleepsEither() {
    assertThat(ALL.contain(ArchitectureTest.class)).isTrue();
    assertThat(MAIN.contain(ArchitectureTest.class)).isFalse();
    HouseRules.NOBODY_SLEEPS.check(ALL);
  }

  @Test
  void whoAttacksTheNodeSharesNoCodeWithIt() {
    HouseRules.ATTACKERS_ARE_STRANGERS.check(ALL);
  }

  @ParameterizedTest
  @FieldSource("BREACHES")
  void codeThatBreaksARuleIsFound(Breach breach) {
    JavaClasses classes = planted.from(breach.sources());
    assertThat(classes).hasSizeGreaterThanOrEqualTo(breach.sources().size());
    assertThat(breach.rule().evaluate(classes).hasViolation())
        .as(breach.toString())
        .isTrue();
  }

  @ParameterizedTest
  @FieldSource("INNOCENT")
  void codeThatKeepsThemIsLeftAlone(String source) {
    JavaClasses classes = planted.from(List.of(source));
    assertThat(classes).isNotEmpty();
    for (ArchRule rule : RULES) {
      rule.allowEmptyShould(true).check(classes);
    }
  }

  private static Stream<Breach> foreignImports() {
    return Stream.of(
        imports("common", "peer.PeerId"),
        imports("peer", "protocol.wire.Bytes"),
        imports("protocol.wire", "bus.NodeBus"),
        imports("protocol.identity", "bus.NodeBus"),
        imports("protocol.identity.aleo", "server.ServerOptions"),
        imports("protocol.identity.ed25519", "protocol.wire.Bytes"),
        imports("protocol.handshake", "server.ServerOptions"),
        imports("bus", "api.PeerNetwork"),
        imports("api", "server.ServerOptions"),
        imports("api.client", "api.reader.ReaderClient"),
        imports("api.reader", "api.group.GroupServer"),
        imports("api.table", "api.json.JsonFormat"),
        imports("server", "gossip.GossipOptions"),
        imports("server.flight", "bus.NodeBus"),
        imports("heartbeat", "server.ServerOptions"),
        imports("gossip", "options.NodeOptions"),
        imports("refresh", "heartbeat.HeartbeatOptions"),
        imports("app.crawl", "server.ServerOptions"),
        imports("app.admin", "server.ServerOptions"),
        imports("options", "bus.NodeBus"),
        imports("mqtt", "bus.NodeBus"),
        imports("mqtt", "api.client.LogText"),
        imports("mqtt", "common.OutageTimer"),
        imports("bus.message", "bus.NodeBus"),
        imports("protocol.aleo", "server.ServerOptions"),
        imports("server.net", "server.ServerOptions"));
  }

  private static Stream<Breach> otherBreaches() {
    return Stream.of(
        breach(
            HouseRules.LOGS_WORK_WITH_SLF4J_1,
            "server",
            "void f(org.slf4j.Logger log) { log.atInfo().log(); }"),
        new Breach(
            HouseRules.NO_CYCLES,
            List.of(
                "package io.fencewire.app.cli; public class Up { io.fencewire.app.devnet.Down x; }",
                "package io.fencewire.app.devnet; public class Down { io.fencewire.app.cli.Up x; }")),
        new Breach(
            HouseRules.NO_CYCLES,
            List.of(
                "package io.fencewire; public class Above { io.fencewire.app.cli.Below x; }",
                "package io.fencewire.app.cli; public class Below { io.fencewire.Above x; }")),
        new Breach(
            HouseRules.NO_CYCLES,
            List.of(
                "package io.fencewire.api.table; public class Part { io.fencewire.bus.Under x; }",
                "package io.fencewire.bus; public class Under { io.fencewire.api.table.Part x; }")),
        new Breach(
            HouseRules.API_PARTS_HAVE_NO_CYCLES,
            List.of(
                "package io.fencewire.api.reader; public class Left { io.fencewire.api.group.Right x; }",
                "package io.fencewire.api.group; public class Right { io.fencewire.api.reader.Left x; }")),
        breach(
            HouseRules.API_PARTS_STAY_BEHIND_THE_API,
            "app.cli",
            "io.fencewire.api.client.ApiAccess x;"),
        new Breach(
            HouseRules.REPLICAS_CHANGE_BY_EVENTS,
            List.of("package io.fencewire.gossip; public class ReplicaState { boolean x; }")),
        breach(
            HouseRules.NODES_ARE_TOLD_APART_ONCE,
            "storage.replica",
            "boolean f(LinkView links) { return links.filter() != null; }"),
        breach(
            HouseRules.NODES_ARE_TOLD_APART_ONCE,
            "storage.replica",
            "boolean f(io.fencewire.protocol.wire.TopicFilter x) { return x.isOfGateway(); }"),
        breach(
            HouseRules.WAITS_ARE_DECIDED_ONCE,
            "storage.replica",
            "Object x = CursorWait.of(io.fencewire.bus.message.WaitReason.DISK);"),
        breach(
            HouseRules.COPIES_ARE_JUDGED_ONCE,
            "service.blob",
            "Object x = io.fencewire.policy.HubRole.otherReplicas(null);"),
        breach(
            HouseRules.COPIES_ARE_JUDGED_ONCE,
            "storage.copy",
            "Object f(io.fencewire.storage.replica.ReplicaTopology t) { return t.copyHubs(); }"),
        breach(HouseRules.VERDICTS_ARE_NOT_STORED, "service.blob", "boolean isOwed;"),
        breach(HouseRules.DECISIONS_ARE_PURE, "unlisted", "io.vertx.core.Vertx x;"),
        breach(HouseRules.DECISIONS_ARE_PURE, "service.history", "io.vertx.core.Vertx x;"),
        breach(HouseRules.ADAPTERS_USE_THE_ENVIRONMENT, "api", "long x = System.nanoTime();"),
        breach(
            HouseRules.BUS_STAYS_WITH_SHELLS, "app.devnet", "io.vertx.core.eventbus.EventBus x;"),
        breach(
            HouseRules.ALL_LISTEN_IN_ONE_PLACE,
            "api",
            "void f(io.vertx.core.eventbus.EventBus bus) { bus.consumer(\"x\", heard -> {}); }"),
        breach(
            HouseRules.ALL_LISTEN_IN_ONE_PLACE,
            "bus",
            "Object f(io.vertx.core.eventbus.EventBus bus) { return bus.localConsumer(\"x\"); }"),
        breach(HouseRules.SOCKETS_STAY_WITH_THE_SERVER, "server", "io.vertx.core.net.NetSocket x;"),
        new Breach(
            HouseRules.SOCKETS_STAY_WITH_THE_SERVER,
            List.of("package io.fencewire.gossip; class A extends io.vertx.core.VerticleBase {"
                + " io.vertx.core.net.NetSocket s; }")),
        new Breach(
            HouseRules.APPLICATIONS_CAN_NAME_WHAT_THEY_GET,
            List.of("package io.fencewire.api; public class Told { public"
                + " java.util.List<io.fencewire.bus.message.BusRecord> all() { return null; } }")),
        breach(
            HouseRules.VERTX_INTERNALS_ARE_CONFINED,
            "api",
            "boolean f(Object c) { return ((io.vertx.core.internal.ContextInternal) c).inThread(); }"),
        breach(
            HouseRules.METRICS_ARE_ONLY_REPORTED,
            "service.history",
            "int f(io.fencewire.bus.message.RoleAnswer.RoleStats s) { return s.gauges().size(); }"),
        breach(
            HouseRules.METRICS_ARE_ONLY_REPORTED,
            "api",
            "Object f(io.fencewire.bus.message.ServerAnswer.ServerStats s) { return s.counters(); }"),
        breach(HouseRules.ATTACKERS_ARE_STRANGERS, "attack", "io.fencewire.peer.PeerId x;"),
        breach(
            HouseRules.TIMEOUTS_HAVE_A_CONTEXT,
            "api",
            "Object f(io.vertx.core.Future<?> a) { return a.timeout(1, null); }"),
        breach(
            HouseRules.NOBODY_SLEEPS, "app.cli", "void f() throws Exception { Thread.sleep(1); }"),
        breach(
            HouseRules.NOBODY_SLEEPS,
            "app.cli",
            "void f() throws Exception { java.util.concurrent.TimeUnit.DAYS.sleep(1); }"));
  }

  private static Stream<Breach> impureParts() {
    return Stream.of(
            "io.vertx.core.Vertx x;",
            "io.vertx.core.buffer.Buffer x;",
            "io.fencewire.bus.NodeBus x;",
            "java.time.Clock x;",
            "java.util.Timer x;",
            "java.net.Socket x;",
            "java.io.File x;",
            "java.nio.file.Path x;",
            "java.util.concurrent.ExecutorService x;",
            "java.util.concurrent.locks.ReentrantLock x;",
            "java.util.concurrent.ThreadLocalRandom x;",
            "Thread[] x;",
            "Runnable x = () -> new Thread().start();",
            "static class Shell extends io.vertx.core.VerticleBase {} Shell x;")
        .map(body -> breach(HouseRules.DECISIONS_ARE_PURE, "server", body));
  }

  private static Stream<Breach> forbiddenQuestions() {
    return Stream.of(
            "long x = System.nanoTime();",
            "long x = System.currentTimeMillis();",
            "java.util.function.LongSupplier x = System::nanoTime;",
            "void f() { System.out.println(); }",
            "Object x = java.time.Instant.now();",
            "Object x = java.time.LocalDateTime.now();",
            "double x = Math.random();",
            "Object x = new java.util.Random();",
            "java.util.function.Supplier<Object> x = java.util.Random::new;",
            "Object x = new java.security.SecureRandom();",
            "Object x = java.util.random.RandomGenerator.getDefault();",
            "Object x = java.util.UUID.randomUUID();",
            "void f(java.util.List<String> list) { java.util.Collections.shuffle(list); }",
            "Object f() throws Exception { return java.net.InetAddress.getByName(\"x\"); }")
        .map(body -> breach(HouseRules.DECISIONS_ASK_NOBODY, "refresh", body));
  }

  private static Stream<String> innocentCode() {
    return Stream.of(
        type("server", "Object x = new java.util.Random(7); byte[][] bytes = new byte[1][];"),
        type(
            "gossip",
            "enum State { NEW } int f(State s) { return switch (s) { case NEW -> 1; }; }"),
        type("server", "int f(java.security.SecureRandom r) { return r.nextInt(); }"),
        type("refresh", "record Entry(String name, java.time.Duration age) {}"),
        type("heartbeat", "Object f(Object a) { assert a != null; return \"x\" + a.hashCode(); }"),
        type(
            "peer", "Object f() throws Exception { return java.net.InetAddress.getByName(\"\"); }"),
        type("app.devnet", "java.nio.channels.FileChannel file;"),
        type("app.devnet", "long now = System.nanoTime(); io.fencewire.NodeVerticle node;"),
        "package io.fencewire.server; record AnyOptions(java.nio.file.Path file) {}",
        "package io.fencewire.gossip; class AVerticle extends io.vertx.core.VerticleBase {"
            + " long now = System.nanoTime(); io.vertx.core.eventbus.EventBus bus;"
            + " Runnable r = () -> vertx.eventBus().publish(\"\", now); }");
  }

  private static Breach imports(String room, String type) {
    return breach(HouseRules.knowsOnlyWhomItMay(room), room, "io.fencewire." + type + " x;");
  }

  private static String type(String room, String body) {
    String name = "Planted" + PLANTS.incrementAndGet();
    return "package io.fencewire." + room + "; class " + name + " { " + body + " }";
  }

  private static Breach breach(ArchRule rule, String room, String body) {
    return new Breach(rule, List.of(type(room, body)));
  }

  /** Code, one type per source, and the rule it breaks. */
  record Breach(ArchRule rule, List<String> sources) {}
}
