package io.fencewire.bus;

import io.fencewire.peer.PeerId;
import io.fencewire.peer.Role;
import io.fencewire.peer.RoleInstance;
import io.fencewire.peer.ServerId;
import io.fencewire.protocol.wire.TopicSelector;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The event-bus addresses of one logical node. All start with {@code fencewire.<node>.}, so that
 * nodes in one Vert.x never collide. Every ordered stream has one address.
 *
 * @param node the logical node's name
 */
public record BusAddresses(String node) {
  /** A regular expression for all addresses of all nodes, and those that a cluster adds. */
  public static final String PATTERN = "(?s)(io\\.)?fencewire\\..*";

  /** What stands for them in Vert.x's metrics, because they contain random ids and topics. */
  public static final String METRICS_ALIAS = "fencewire";

  /** Commands to one server. */
  public String server(ServerId server) {
    return prefix() + "server." + server;
  }

  /** Broadcasts to all servers: the instances of roles, and the other servers' connections. */
  public String servers() {
    return prefix() + "servers";
  }

  /** Requests that any instance of a role can handle. */
  public String role(Role role) {
    return prefix() + role.word();
  }

  /** The ordered stream from the servers to one instance of a role. */
  public String instance(RoleInstance instance) {
    return prefix() + instance;
  }

  /** Messages between the node's refreshers. */
  public String refreshers() {
    return prefix() + "refreshers";
  }

  /** Broadcasts to the senders of LAN beacons, one in each JVM with a server. */
  public String beacons() {
    return prefix() + "beacons";
  }

  /** Requests for the identity of a JVM of the node. */
  public String identity() {
    return prefix() + "identity";
  }

  /** Where connections and disconnections are announced. */
  public String events() {
    return prefix() + "events";
  }

  /** Route lookups for peers that are not connected. */
  public String reach() {
    return prefix() + "reach";
  }

  /** One JVM's metrics and servers for those routes. */
  public String reach(String jvm) {
    return reach() + "." + jvm;
  }

  /** Where changes of the node's own services are published. */
  public String services() {
    return prefix() + "services";
  }

  /** Worker selection for load-balanced requests. */
  public String work() {
    return prefix() + "work";
  }

  /** One JVM's metrics of worker selection. */
  public String work(String jvm) {
    return work() + "." + jvm;
  }

  /** One JVM's history service. */
  public String history(String jvm) {
    return prefix() + "history." + jvm;
  }

  /** Where one JVM's admin port exchanges the tokens that are valid at all ports. */
  public String tokens(String jvm) {
    return prefix() + "tokens." + jvm;
  }

  /** One JVM's file service. */
  public String files(String jvm) {
    return prefix() + "files." + jvm;
  }

  /** Where one JVM runs the transfers of files for callers on the event bus. */
  public String fileTransfers(String jvm) {
    return prefix() + "transfers." + jvm;
  }

  /** One JVM's updates about the named readers of the others. */
  public String readers(String jvm) {
    return prefix() + "readers." + jvm;
  }

  /** Where the JVMs that run or await one reader publish their claims. */
  public String readerClaims(String topic, String name) {
    return prefix() + "claims." + topic.length() + "." + topic + "." + name;
  }

  /** Where servers publish which peers are unresponsive. */
  public String responsiveness() {
    return prefix() + "responsiveness";
  }

  /** Where the sync status of each JVM is published. */
  public String syncStatus() {
    return prefix() + "sync-status";
  }

  /** Where the JVMs of a member announce their policies. */
  public String policies() {
    return prefix() + "policies";
  }

  /** Where one JVM serves its policy and manifests. */
  public String policies(String jvm) {
    return policies() + "." + jvm;
  }

  /** Where policy changes and void messages are announced to applications. */
  public String membership() {
    return prefix() + "membership";
  }

  /** Peers' requests that only an application can serve. */
  public String requests() {
    return prefix() + "requests";
  }

  /** Deliveries to one subscriber. */
  public String subscriber(long id) {
    return prefix() + "subscriber." + Long.toHexString(id);
  }

  /** Where the validator of a topic answers. */
  public String validator(String topic) {
    return prefix() + "validate." + topic;
  }

  /** Where peers' requests on a topic are answered. */
  public String handler(String topic) {
    return prefix() + "handle." + topic;
  }

  /** Where the streams that peers open on a topic are taken. */
  public String streams(String topic) {
    return prefix() + "streams." + topic;
  }

  /** Where an application's end of one stream listens. */
  public String stream(long end) {
    return prefix() + "stream." + Long.toHexString(end);
  }

  /** Where a witness answers the watchers of its own node. */
  public String presence() {
    return prefix() + "presence";
  }

  /** Where applications ask about devices, in JSON. */
  public String devices() {
    return prefix() + "devices";
  }

  /** Where any JVM that keeps the device list answers the other parts. */
  public String deviceList() {
    return prefix() + "device-list";
  }

  /** The same for one JVM. */
  public String deviceList(String jvm) {
    return deviceList() + ".of." + jvm;
  }

  /** Where the state of the node's own enrolment is asked for. */
  public String enrolment() {
    return prefix() + "enrolment";
  }

  /** Where the servers of one JVM pass on the steps of enrolments. */
  public String enrolment(String jvm) {
    return enrolment() + ".of." + jvm;
  }

  /** Where the node's enroller makes codes. */
  public String enroller() {
    return prefix() + "enroller";
  }

  /** Where the node's enroller says how many grants it has made. */
  public String enrollerUsage() {
    return enroller() + ".usage";
  }

  /** Where an application decides on the devices that apply without a code. */
  public String enrolmentApprover() {
    return enroller() + ".approver";
  }

  /** Where a request with a deadline is checked before a JSON consumer gets it. */
  public String deadlines() {
    return prefix() + "deadlines";
  }

  /** Where a hub lists its consumer groups. */
  public String groups() {
    return prefix() + "groups";
  }

  /** Where a hub with this identity answers its own instances. */
  public String groups(PeerId hub) {
    return groups() + "." + hub;
  }

  /** The JVM in which a consumer group is active. */
  public String group(String name) {
    return prefix() + "group." + name;
  }

  /** The JVM that exchanges a consumer group's state with the other hubs. */
  public String groupReplicator(String name) {
    return prefix() + "group-replicator." + name;
  }

  /** Where commands in JSON are answered. */
  public String json() {
    return prefix() + "json";
  }

  /** A pattern's addresses differ from those of a topic with the same text. */
  private String json(String kind, String selector) {
    return json() + (TopicSelector.isPattern(selector) ? ".pattern." : ".") + kind + ".";
  }

  /** The selector's name in an address of {@link #jsonTopic}; null for any other address. */
  public @Nullable String selectorOf(String address) {
    for (String mark : List.of("", TopicSelector.MARK)) {
      String prefix = jsonTopic(mark);
      if (address.startsWith(prefix) && address.length() > prefix.length()) {
        return mark + address.substring(prefix.length());
      }
    }
    return null;
  }

  /** Where connections and disconnections are announced in JSON. */
  public String jsonEvents() {
    return json() + ".events";
  }

  /** The messages of a topic in JSON, if they were requested. */
  public String jsonTopic(String topic) {
    return json("topic", topic) + TopicSelector.text(topic);
  }

  /** The JSON validator of a topic. */
  public String jsonValidator(String topic) {
    return json() + ".validate." + topic;
  }

  /** The JSON handler of a topic. */
  public String jsonHandler(String topic) {
    return json() + ".handle." + topic;
  }

  /** The JSON consumer of a named reader. */
  public String jsonReader(String topic, String name) {
    return json("continue", topic) + TopicSelector.text(topic) + "." + name;
  }

  /** The same without ambiguity, for a reader whose usual address belongs to another one. */
  public String jsonReaderEscaped(String topic, String name) {
    return json("reader", topic) + escaped(TopicSelector.text(topic)) + "." + escaped(name);
  }

  /** The JSON consumer of a named subscription. */
  public String jsonSubscription(String topic, String name) {
    return json("subscription", topic) + escaped(TopicSelector.text(topic)) + "." + escaped(name);
  }

  /** Where a hub reports the metrics of its consumer groups. */
  public String groupMetrics() {
    return prefix() + "group-metrics";
  }

  /** The start of the addresses of JSON clients that are instances of consumer groups. */
  public String jsonInstancePrefix() {
    return json() + ".consume.";
  }

  private static String escaped(String part) {
    return part.replace("%", "%25").replace(".", "%2E");
  }

  private String prefix() {
    return "fencewire." + node + ".";
  }
}
