package io.fencewire.monitor;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.ReaderMessage.KnownReaders;
import io.fencewire.bus.message.RoleAnswer.Here;
import io.fencewire.bus.message.RoleAnswer.RoleStats;
import io.fencewire.bus.message.RoleAnswer.ServersAnswer;
import io.fencewire.bus.message.RoleQuestion.AskInstance;
import io.fencewire.bus.message.RoleQuestion.AskServers;
import io.fencewire.bus.message.RoleQuestion.AskStats;
import io.fencewire.bus.message.ServerAnswer.ServerStats;
import io.fencewire.bus.message.ServerCommand;
import io.fencewire.bus.message.SyncMessage.AskStatus;
import io.fencewire.bus.message.SyncMessage.NodeStatus;
import io.fencewire.peer.Role;
import io.fencewire.peer.ServerId;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * One collection of a node's metrics in this JVM. Other JVMs are not queried: one may hang, and
 * each exports its own values.
 */
public final class MetricsCollector {
  private final NodeBus bus;
  private final SampleList samples;
  private final Set<ServerId> servers = new HashSet<>();

  private MetricsCollector(NodeBus bus) {
    this.bus = bus;
    this.samples = new SampleList(Map.of("node", bus.addresses().node()));
  }

  /**
   * Queries all parts. One that does not reply in time is omitted, and the result is marked as
   * incomplete. Call it on a Vert.x context.
   */
  public static Future<SampleList> collect(NodeBus bus) {
    return new MetricsCollector(bus).askAll();
  }

  private Future<SampleList> askAll() {
    String jvm = bus.jvm();
    List<Future<?>> asked = new ArrayList<>();
    PartClient.ROLES.forEach(role -> asked.add(role(role)));
    asked.add(servers(bus.addresses().role(Role.SERVER)));
    asked.add(servers(bus.addresses().reach(jvm)));
    PartClient.services(bus, jvm).forEach((name, address) -> asked.add(part(name, jvm, address)));
    if (bus.policy() != null) {
      asked.add(take(
          ask(bus.addresses().policies(jvm), new ServerCommand.AskStats(), RoleStats.class),
          stats -> samples.addPart(new PartStats("membership", jvm, stats))));
    }
    asked.add(take(
        ask(bus.addresses().readers(jvm), new AskStats(), KnownReaders.class),
        known -> samples.addReaders(jvm, known.readers())));
    asked.add(take(
        ask(bus.addresses().groupMetrics(), new AskStats(), RoleStats.class),
        stats -> samples.addGroups(jvm, stats)));
    asked.add(take(
        ask(bus.addresses().role(Role.GOSSIP), new AskStatus(), NodeStatus.class),
        answer -> samples.addSyncStatus(jvm, answer.status())));
    DegradationProbe.checks(bus)
        .forEach((cause, check) -> asked.add(take(
            check,
            found -> samples.addPart(new PartStats(
                "health",
                jvm,
                new RoleStats(
                    Map.of("degraded." + cause, found.isEmpty() ? 0L : 1L), Map.of()))))));
    return Future.join(asked).transform(all -> Future.succeededFuture(samples));
  }

  private Future<?> role(Role role) {
    return ask(bus.addresses().role(role), new AskInstance(), Here.class)
        .compose(here -> part(
            role.word(),
            bus.isClustered() ? here.instance().toString() : "",
            bus.addresses().instance(here.instance())));
  }

  private Future<?> part(String name, String instance, String address) {
    return take(
        ask(address, new AskStats(), RoleStats.class),
        stats -> samples.addPart(new PartStats(name, instance, stats)));
  }

  /** Queries the servers that the consumer of this address knows. */
  private Future<?> servers(String address) {
    return ask(address, new AskServers(), ServersAnswer.class).compose(known -> {
      List<Future<?>> asked = new ArrayList<>();
      for (ServerId server : known.servers()) {
        if (servers.add(server)) {
          asked.add(take(
              ask(bus.addresses().server(server), new ServerCommand.AskStats(), ServerStats.class),
              stats -> samples.addServer(server, stats)));
        }
      }
      return Future.join(asked);
    });
  }

  private static <T> Future<?> take(Future<T> answer, Consumer<T> taker) {
    return answer.andThen(given -> {
      if (given.succeeded()) {
        taker.accept(given.result());
      }
    });
  }

  /** An address without a consumer belongs to a part that this JVM does not run. */
  private <T extends BusRecord> Future<T> ask(String address, BusRecord question, Class<T> answer) {
    return bus.askHere(address, question, PartClient.ANSWER_MILLIS, answer).andThen(given -> {
      if (given.failed() && !NodeBus.isAbsence(given.cause())) {
        samples.markIncomplete();
      }
    });
  }
}
