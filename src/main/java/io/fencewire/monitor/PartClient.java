package io.fencewire.monitor;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.RoleAnswer.RoleStats;
import io.fencewire.bus.message.RoleAnswer.ServersAnswer;
import io.fencewire.bus.message.RoleQuestion;
import io.fencewire.peer.Role;
import io.fencewire.peer.ServerId;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Queries the roles and servers of a node, in whichever JVM they run. */
public final class PartClient {
  /** The reply timeout for each part of the node. */
  public static final long ANSWER_MILLIS = 2_000;

  /** All roles except the server. */
  public static final List<Role> ROLES = List.of(Role.HEARTBEAT, Role.GOSSIP, Role.REFRESH);

  private final NodeBus bus;

  /** For the node of this bus. */
  public PartClient(NodeBus bus) {
    this.bus = bus;
  }

  /** The addresses at which a JVM's services report their metrics, by name. */
  public static Map<String, String> services(NodeBus bus, String jvm) {
    return Map.of(
        "reach",
        bus.addresses().reach(jvm),
        "work",
        bus.addresses().work(jvm),
        "history",
        bus.addresses().history(jvm),
        "files",
        bus.addresses().files(jvm),
        "devices",
        bus.addresses().deviceList(jvm));
  }

  /** Queries any instance of a role. A failure names the role and the node. */
  public <T extends BusRecord> Future<T> ask(Role role, BusRecord question, Class<T> answer) {
    return bus.ask(bus.addresses().role(role), question, ANSWER_MILLIS, answer)
        .recover(problem -> Future.failedFuture(new IllegalStateException(
            "the " + role.word() + " of node '" + bus.addresses().node() + "' did not answer",
            problem)));
  }

  /** Queries a role's metrics. Fails if no JVM runs the role. */
  public Future<PartStats> role(Role role) {
    return ask(role, new RoleQuestion.AskStats(), RoleStats.class)
        .map(stats -> new PartStats(role.word(), "", stats));
  }

  /** Queries each server that gossip knows. Fails if gossip does not reply. */
  public <T extends BusRecord> Future<Map<ServerId, T>> servers(
      BusRecord question, Class<T> answer) {
    return ask(Role.GOSSIP, new RoleQuestion.AskServers(), ServersAnswer.class)
        .compose(known -> each(known.servers(), question, answer));
  }

  /** Queries these servers. One that does not reply is omitted. */
  public <T extends BusRecord> Future<Map<ServerId, T>> each(
      List<ServerId> servers, BusRecord question, Class<T> answer) {
    Map<ServerId, T> answers = new ConcurrentHashMap<>();
    return Future.join(servers.stream()
            .map(server -> bus.ask(bus.addresses().server(server), question, ANSWER_MILLIS, answer)
                .onSuccess(given -> answers.put(server, given)))
            .toList())
        .transform(all -> Future.succeededFuture(answers));
  }

  /** Queries those of these servers that still run. It fails if one of them does not reply. */
  public <T extends BusRecord> Future<Map<ServerId, T>> eachRunning(
      List<ServerId> servers, BusRecord question, Class<T> answer) {
    Map<ServerId, T> answers = new ConcurrentHashMap<>();
    return Future.all(servers.stream()
            .map(server -> bus.ask(bus.addresses().server(server), question, ANSWER_MILLIS, answer)
                .andThen(given -> {
                  if (given.succeeded()) {
                    answers.put(server, given.result());
                  }
                })
                .recover(problem -> NodeBus.isAbsence(problem)
                    ? Future.succeededFuture()
                    : Future.failedFuture(new IllegalStateException(
                        "a server of node '" + bus.addresses().node() + "' did not answer",
                        problem))))
            .toList())
        .map(answers);
  }
}
