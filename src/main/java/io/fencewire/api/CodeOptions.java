package io.fencewire.api;

import io.fencewire.api.client.ArgumentCheck;
import io.vertx.core.json.JsonObject;
import java.time.Duration;

/** Options of {@link Enroller#createCodes}. */
public final class CodeOptions {
  private static final Duration LIFETIME_MAX = Duration.ofDays(36_500);

  private Duration lifetime = Duration.ofDays(90);
  private boolean isReplacement;

  /** Creates the defaults: a code lasts 90 days, and its name must be new. */
  public CodeOptions() {}

  /** Sets how long a code can be used, by the enroller's clock: from a second to 100 years. A grant never expires. */
  public CodeOptions setLifetime(Duration lifetime) {
    if (ArgumentCheck.given(lifetime, "lifetime").toSeconds() < 1
        || lifetime.compareTo(LIFETIME_MAX) > 0) {
      throw new IllegalArgumentException(
          "a code's lifetime must be from a second to 100 years, not " + lifetime);
    }
    this.lifetime = lifetime;
    return this;
  }

  /** Lets a code give a name that is in use to another device. The earlier device keeps its rights until the owner suspends it. */
  public CodeOptions setReplacement(boolean isReplacement) {
    this.isReplacement = isReplacement;
    return this;
  }

  JsonObject toJson() {
    return JsonObject.of("lifetimeMillis", lifetime.toMillis(), "replaces", isReplacement);
  }
}
