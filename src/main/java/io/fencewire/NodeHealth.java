package io.fencewire;

import io.fencewire.monitor.PartHealth;
import io.vertx.core.json.JsonObject;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/** The result of {@link Node#health}: up or down, with details for an operator. */
public final class NodeHealth {
  private final boolean isUp;
  private final Map<String, String> causes;
  private final Map<String, Object> details;

  NodeHealth(Map<String, PartHealth> parts, Map<String, String> causes) {
    this.causes = Collections.unmodifiableMap(causes);
    this.isUp = parts.values().stream().allMatch(PartHealth::isUp);
    Map<String, Object> all = new LinkedHashMap<>();
    parts.forEach((name, part) -> {
      Map<String, Object> one = new LinkedHashMap<>();
      one.put("status", status(part.isUp()));
      one.putAll(part.data());
      all.put(name, Collections.unmodifiableMap(one));
    });
    if (!causes.isEmpty()) {
      all.put("node", Map.of("status", status(isUp), "degraded", true, "causes", this.causes));
    }
    this.details = Collections.unmodifiableMap(all);
  }

  /** Whether the node runs, and a server and the roles reply. A node without peers is up. */
  public boolean isUp() {
    return isUp;
  }

  /** Whether the node needs an operator, for one of the {@link #causes}. That does not change {@link #isUp}. */
  public boolean isDegraded() {
    return !causes.isEmpty();
  }

  /** Why it is degraded: a description under {@code disk}, {@code damage}, {@code certificate}, {@code backlog}, {@code bridge}, {@code reader}, {@code redundancy}, {@code loss} or {@code membership}. Later versions may add keys, and so may {@linkplain io.fencewire.api.PeerNetwork#addHealthCheck applications}. */
  public Map<String, String> causes() {
    return causes;
  }

  /** {@code UP} or {@code DOWN}, as Spring Boot and Vert.x name them. */
  public String status() {
    return status(isUp);
  }

  private static String status(boolean isUp) {
    return isUp ? "UP" : "DOWN";
  }

  /**
   * A map for each part, by its name. It has the part's {@code status}, and a {@code reason} if
   * that is {@code DOWN}. A degraded node also has the part {@code node}, with {@code degraded} and
   * {@code causes}. All values are maps, strings, numbers or booleans.
   */
  public Map<String, Object> details() {
    return details;
  }

  /** A copy of the {@link #details} in JSON. */
  public JsonObject toJson() {
    return new JsonObject(details).copy();
  }

  @Override
  public String toString() {
    return status() + " " + details;
  }
}
