package io.fencewire.api;

import io.fencewire.peer.DeviceState;
import io.fencewire.peer.PeerId;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

/** What the hubs know of one device. Its version, outbox and health are from its own last report, and are not verified. */
public final class DeviceStatus {
  private final JsonObject json;

  DeviceStatus(JsonObject json) {
    this.json = json;
  }

  /** Its identity; empty if no hub has seen it. */
  public Optional<PeerId> identity() {
    return Optional.ofNullable(json.getString("peer")).map(PeerId::parse);
  }

  /** Its member name; empty in an open network. */
  public String name() {
    return Objects.requireNonNullElse(json.getString("name"), "");
  }

  /** Its role; empty in an open network. */
  public String role() {
    return Objects.requireNonNullElse(json.getString("role"), "");
  }

  /** Its state. */
  public DeviceState state() {
    return DeviceState.valueOf(json.getString("state").toUpperCase(Locale.ROOT));
  }

  /** Whether another enrolled device has its name too. The owner should remove one of them by its identity. */
  public boolean hasNameConflict() {
    return json.getBoolean("hasNameConflict");
  }

  /** Its route, or why it has left, in a sentence or two for people. */
  public String summary() {
    return json.getString("summary");
  }

  /** The hub of its present or last route. */
  public Optional<PeerId> hub() {
    return part("route")
        .map(route -> route.getJsonObject("hub").getString("peer"))
        .map(PeerId::parse);
  }

  /** The gateway or relay of that route; empty if it is direct. */
  public Optional<PeerId> via() {
    return part("route")
        .map(route -> route.getJsonObject("via"))
        .map(via -> via.getString("peer"))
        .map(PeerId::parse);
  }

  /** How long ago a hub last had its connection, its report or a new message of it. */
  public Optional<Duration> sinceLastSeen() {
    return age("lastSeen");
  }

  /** How long ago it published the last message that a hub has got. */
  public Optional<Duration> sinceLastMessage() {
    return age("lastMessage");
  }

  /** The age of its report; empty if it has sent none. */
  public Optional<Duration> sinceReport() {
    return age("report");
  }

  /** Its version of Fencewire. */
  public Optional<String> version() {
    return part("report").map(report -> report.getString("version"));
  }

  /** How full its outbox is, from 0 to 100. It reports again when that reaches another tenth. */
  public Optional<Integer> outboxPercent() {
    return part("report").map(report -> report.getInteger("outboxPercent"));
  }

  /** The names of the causes for which its health is degraded. */
  public List<String> causes() {
    return part("report").stream()
        .flatMap(report -> report.getJsonArray("causes").stream())
        .map(String.class::cast)
        .toList();
  }

  /** The device as REST returns it, with some more fields. */
  public JsonObject toJson() {
    return json.copy();
  }

  private Optional<JsonObject> part(String field) {
    return Optional.ofNullable(json.getJsonObject(field));
  }

  private Optional<Duration> age(String field) {
    return part(field).map(time -> Duration.ofSeconds(time.getLong("seconds")));
  }

  @Override
  public String toString() {
    return (name().isEmpty() ? identity().map(PeerId::brief).orElse("") : name()) + " " + state()
        + ": " + summary();
  }
}
