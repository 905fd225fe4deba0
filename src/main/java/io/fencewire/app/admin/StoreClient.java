package io.fencewire.app.admin;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.RoleAnswer;
import io.fencewire.bus.message.RoleQuestion;
import io.fencewire.bus.message.RuleStatus;
import io.fencewire.bus.message.StoreMessage;
import io.fencewire.bus.message.StoreMessage.ListTables;
import io.fencewire.bus.message.StoreMessage.ListTopics;
import io.fencewire.bus.message.StoreMessage.TableList;
import io.fencewire.bus.message.StoreMessage.TableSummary;
import io.fencewire.bus.message.StoreMessage.TopicPage;
import io.fencewire.bus.message.StoreMessage.TopicRetention;
import io.fencewire.bus.message.StoreMessage.TopicSize;
import io.fencewire.bus.message.StoreMessage.TopicSummary;
import io.fencewire.bus.message.StoreMessage.WaitSummary;
import io.fencewire.bus.message.SyncMessage.AskStatus;
import io.fencewire.bus.message.SyncMessage.NodeStatus;
import io.fencewire.common.EnumNames;
import io.fencewire.peer.Role;
import io.fencewire.peer.SyncStatus;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Queries the topics, rules and tables of a node, as JSON. In a cluster it prefers this JVM's store. */
final class StoreClient {
  /** The first query after a start reads index files, or table files. */
  private static final long TIMEOUT_MILLIS = 10_000;

  private final NodeBus bus;
  private final String gossip;

  StoreClient(Vertx vertx, String node) {
    this.bus = new NodeBus(vertx, node);
    this.gossip = bus.addresses().role(Role.GOSSIP);
  }

  /** A page of the topics whose names follow this one. */
  Future<JsonObject> topics(String after, int most) {
    return bus.askNear(gossip, new ListTopics(after, most), TIMEOUT_MILLIS, TopicPage.class)
        .recover(problem -> unavailable("gossip", problem))
        .map(page -> new JsonObject()
            .put(
                "topics",
                new JsonArray(page.topics().stream().map(StoreClient::json).toList()))
            .put("others", page.others())
            .put("sync", json(page.sync()))
            .put(
                "waits",
                new JsonArray(page.waits().stream().map(StoreClient::json).toList()))
            .put("isAll", page.isAll()));
  }

  /** Whether the node is a hub with a device list. One that is too busy to answer has a list. */
  Future<Boolean> keepsDeviceList() {
    return bus.askNear(
            bus.addresses().deviceList(),
            new RoleQuestion.AskStats(),
            NodeClient.ANSWER_MILLIS,
            RoleAnswer.RoleStats.class)
        .transform(end -> Future.succeededFuture(!NodeBus.isAbsence(end.cause())));
  }

  /** The refusing rules, and what each waits for. */
  Future<JsonObject> rules() {
    return bus.askNear(
            gossip, new StoreMessage.ListWaits(), TIMEOUT_MILLIS, StoreMessage.WaitList.class)
        .recover(problem -> unavailable("gossip", problem))
        .map(list -> JsonObject.of(
            "rules", new JsonArray(list.rules().stream().map(StoreClient::json).toList())));
  }

  /** The open, configured and stored tables. */
  Future<JsonObject> tables() {
    return bus.askNear(gossip, new AskStatus(), NodeClient.ANSWER_MILLIS, NodeStatus.class)
        .compose(store -> bus.ask(
                new NodeBus.RemoteListener(store.jvm(), bus.addresses().history(store.jvm())),
                new ListTables(),
                TIMEOUT_MILLIS,
                TableList.class)
            .map(list -> new JsonObject()
                .put(
                    "tables",
                    new JsonArray(list.tables().stream().map(StoreClient::json).toList()))
                .put("sync", json(store.status()))))
        .recover(problem -> unavailable("store", problem));
  }

  private <T> Future<T> unavailable(String part, Throwable problem) {
    return Future.failedFuture(new IllegalStateException(
        "the " + part + " of node '" + bus.addresses().node() + "' did not answer"
            + (NodeBus.isAbsence(problem) ? "" : ": " + problem.getMessage()),
        problem));
  }

  private static JsonObject json(TopicSummary topic) {
    TopicSize size = topic.size();
    TopicRetention retention = topic.retention();
    return new JsonObject()
        .put("topic", topic.topic())
        .put("delivered", topic.delivered())
        .put("messages", size.messages())
        .put("bytes", size.bytes())
        .put("oldest", time(size, size.oldestMillis()))
        .put("newest", time(size, size.newestMillis()))
        .put(
            "retention",
            new JsonObject()
                .put("rule", retention.rule())
                .put("keepBytes", retention.keepBytes())
                .put("keepForSeconds", seconds(retention.keepMillis())))
        .put("sync", json(topic.sync()));
  }

  private static @Nullable String time(TopicSize size, long millis) {
    return size.messages() == 0 ? null : Instant.ofEpochMilli(millis).toString();
  }

  private static @Nullable Long seconds(long millis) {
    return millis == Long.MAX_VALUE ? null : (millis + 999) / 1_000;
  }

  private static JsonObject json(SyncStatus status) {
    return new JsonObject()
        .put("state", EnumNames.of(status.state()))
        .put("replicas", status.replicas())
        .put("missingBatches", status.missingBatches());
  }

  private static JsonObject json(TableSummary table) {
    return new JsonObject()
        .put("topic", table.topic())
        .put("table", table.name())
        .put("keys", table.keys())
        .put("bytes", table.bytes())
        .put("isOpen", table.isOpen())
        .put("isComplete", table.isOpen() ? table.isComplete() : null)
        .put("isConfigured", table.isConfigured());
  }

  private static JsonObject json(WaitSummary wait) {
    return new JsonObject()
        .put("topic", wait.topic())
        .put("reason", EnumNames.of(wait.reason()))
        .put("replica", wait.replica() == null ? null : wait.replica().toString())
        .put("seconds", wait.millis() / 1_000)
        .put("timeoutSeconds", seconds(wait.timeoutMillis()));
  }

  private static JsonObject json(RuleStatus rule) {
    return new JsonObject()
        .put("rule", rule.rule())
        .put("percent", rule.percent())
        .put("bytes", rule.bytes())
        .put("isStuck", rule.isStuck())
        .put("summary", rule.summary())
        .put("waits", new JsonArray(rule.waits().stream().map(StoreClient::json).toList()))
        .put("others", rule.others());
  }

  private static JsonObject json(RuleStatus.RuleWait wait) {
    return new JsonObject()
        .put("reason", EnumNames.of(wait.reason()))
        .put("topic", wait.topic())
        .put("reader", wait.reader())
        .put("messages", wait.messages())
        .put("seconds", wait.millis() / 1_000)
        .put("text", wait.text());
  }
}
