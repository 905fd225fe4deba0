package io.fencewire.bus;

import io.fencewire.peer.Role;
import io.fencewire.peer.RoleInstance;
import io.fencewire.peer.ServerId;
import io.fencewire.protocol.wire.TopicMessage;

/**
 * The addresses of one logical node on the event bus. All begin with {@code fencewire.<node>.}, so
 * that several nodes in one Vert.x never meet by accident. Every ordered stream has one address.
 *
 * @param node the logical node's name
 */
public record BusAddresses(String node) {
  /** Commands to one server. */
  public String server(ServerId server) {
    return prefix() + "server." + server;
  }

  /**
   * What every server of the node hears: which instances of roles there are, what the other servers
   * hold.
   */
  public String servers() {
    return prefix() + "servers";
  }

  /** Questions and orders that any instance of a role can answer. */
  public String role(Role role) {
    return prefix() + role.word();
  }

  /** What servers say to one instance of a role: an ordered stream. */
  public String instance(RoleInstance instance) {
    return prefix() + instance;
  }

  /** What the refreshers of the node tell each other. */
  public String refreshers() {
    return prefix() + "refreshers";
  }

  /** Where a JVM of the node says which key it has. */
  public String identity() {
    return prefix() + "identity";
  }

  /** Where connections and disconnections are announced. */
  public String events() {
    return prefix() + "events";
  }

  /** Where a way to a peer is looked for that is not connected. */
  public String reach() {
    return prefix() + "reach";
  }

  /** Where one JVM says what it has counted about that, and which servers it has for it. */
  public String reach(String jvm) {
    return reach() + "." + jvm;
  }

  /** Where it is chosen who gets a request that any node may answer. */
  public String work() {
    return prefix() + "work";
  }

  /** Where one JVM says what it has counted about that. */
  public String work(String jvm) {
    return work() + "." + jvm;
  }

  /** Where one JVM brings old messages from its disk and from other nodes. */
  public String history(String jvm) {
    return prefix() + "history." + jvm;
  }

  /** Where one JVM hears of the named readers of the others. */
  public String readers(String jvm) {
    return prefix() + "readers." + jvm;
  }

  /** Where the sync status of each JVM is published. */
  public String syncStatus() {
    return prefix() + "sync-status";
  }

  /** Where an application hears what peers ask for that it alone can have. */
  public String requests() {
    return prefix() + "requests";
  }

  /** Where one subscriber gets his messages. */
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
    // One listener serves the history of all topics.
    return prefix() + "streams."
        + (topic.startsWith(TopicMessage.OF_KEEPERS) ? TopicMessage.OF_KEEPERS : topic);
  }

  /** Where an application's end of one stream listens. */
  public String stream(long end) {
    return prefix() + "stream." + Long.toHexString(end);
  }

  /** Where commands in JSON are answered. */
  public String json() {
    return prefix() + "json";
  }

  /** Where connections and disconnections are announced in JSON. */
  public String jsonEvents() {
    return json() + ".events";
  }

  /** Where messages of a topic are announced in JSON, if somebody has asked for that. */
  public String jsonTopic(String topic) {
    return json() + ".topic." + topic;
  }

  /** Where a validator of a topic that speaks JSON answers. */
  public String jsonValidator(String topic) {
    return json() + ".validate." + topic;
  }

  /** Where a handler of a topic that speaks JSON answers peers' requests. */
  public String jsonHandler(String topic) {
    return json() + ".handle." + topic;
  }

  /** Where a reader with a name listens that speaks JSON. */
  public String jsonReader(String topic, String name) {
    return json() + ".continue." + topic + "." + name;
  }

  private String prefix() {
    return "fencewire." + node + ".";
  }
}
