package io.fencewire.api;

import io.fencewire.api.client.ArgumentCheck;
import io.vertx.core.json.JsonObject;

/** What a callback of an {@link Enroller} says of a device. */
public final class EnrolmentDecision {
  private final String outcome;
  private final String text;

  private EnrolmentDecision(String outcome, String text) {
    this.outcome = outcome;
    this.text = text;
  }

  /** Gives the device this whole name. If the name is in use, the device is refused. */
  public static EnrolmentDecision approve(String name) {
    return new EnrolmentDecision("approved", ArgumentCheck.given(name, "name"));
  }

  /** Gives the device this name, also if it is in use. The earlier device keeps its rights until the owner suspends it. */
  public static EnrolmentDecision replace(String name) {
    return new EnrolmentDecision("replacing", ArgumentCheck.given(name, "name"));
  }

  /** Refuses the device, which gets this reason. Its {@link Membership#enrolled} fails, and it still applies again. */
  public static EnrolmentDecision refuse(String reason) {
    return new EnrolmentDecision("refused", ArgumentCheck.given(reason, "reason"));
  }

  /** Decides later, for example after a person has looked at it. The device gets this reason, and applies again. */
  public static EnrolmentDecision defer(String reason) {
    return new EnrolmentDecision("deferred", ArgumentCheck.given(reason, "reason"));
  }

  JsonObject toJson() {
    return JsonObject.of("outcome", outcome, "text", text);
  }

  @Override
  public String toString() {
    return outcome + ": " + text;
  }
}
