package io.fencewire.api;

import io.fencewire.api.reader.ReaderSettings;
import io.fencewire.api.reader.RetryPolicy;
import io.fencewire.options.GroupSpec;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.GroupHubList;
import java.time.Duration;
import java.util.List;

/** Makes entries of the key {@code groups} from the options that a test also gives its readers. */
public final class GroupSpecs {
  private GroupSpecs() {}

  /** A group that one hub has alone. */
  public static GroupSpec of(
      String name, String selector, List<PeerId> instances, ReaderOptions options) {
    return of(name, selector, instances, options, GroupHubList.NONE);
  }

  /** A group that these hubs share. The options must have no handler, because a configuration can't name one. */
  public static GroupSpec of(
      String name,
      String selector,
      List<PeerId> instances,
      ReaderOptions options,
      GroupHubList hubs) {
    ReaderSettings settings = options.toSettings();
    if (settings.gaps() != null || settings.exceptionHandler() != null) {
      throw new IllegalArgumentException("a configured group has no handlers");
    }
    RetryPolicy retries = options.retryPolicy();
    return new GroupSpec(
        name,
        selector,
        instances,
        retries.maxAttempts(),
        Duration.ofMillis(retries.firstBackoffMillis()),
        Duration.ofMillis(retries.maxBackoffMillis()),
        Duration.ofMillis(retries.timeoutMillis()),
        settings.isFromNow(),
        hubs);
  }
}
