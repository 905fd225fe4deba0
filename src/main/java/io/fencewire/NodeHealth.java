package io.fencewire;

import io.fencewire.monitor.PartHealth;
import io.vertx.core.json.JsonObject;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/** The result of {@link Node#health}: up or down, with details for an operator. */
public final class NodeHealth {
  private final boolean isUp;
  private final Map<String, Object> details;

  NodeHealth(Map<String, PartHealth> parts) {
    this.isUp = parts.values().stream().allMatch(PartHealth::isUp);
    Map<String, Object> all = new LinkedHashMap<>();
    parts.forEach((name, part) -> {
      Map<String, Object> one = new LinkedHashMap<>();
      one.put("status", status(part.isUp()));
      one.putAll(part.data());
      all.put(name, Collections.unmodifiableMap(one));
    });
    this.details = Collections.unmodifiableMap(all);
  }

  /** Whether the node runs, and a server and the roles reply. A node without peers is up. */
  public boolean isUp() {
    return isUp;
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
   * that is {@code DOWN}. All values are maps, strings or numbers.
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
