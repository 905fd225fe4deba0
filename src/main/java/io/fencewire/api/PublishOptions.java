package io.fencewire.api;

import io.fencewire.api.client.ArgumentCheck;
import io.fencewire.bus.message.SyncMessage.AwaitCopies;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.HubRole;
import io.fencewire.policy.PolicyEditor;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How many other nodes must have fsynced a message before {@code publish} or {@code flush}
 * completes. By default one, within 20 s.
 *
 * <p>A copy counts at a node with a storage directory that uses the topic or has retention configured for it,
 * or at one that is named. In an open network anybody can claim a copy, so name the nodes. In a private
 * network, name their role.
 *
 * <p>The keys {@code publish.copies}, {@code publish.replicaRole} and {@code publish.acceptLoss} change what is not set here.
 * With the preset {@code device}, new options wait for two nodes with the role {@code hub}. One hub is enough if no second
 * can be reached, or if no node has that role.
 *
 * <pre>{@code
 * PublishOptions options =
 *     new PublishOptions().setReplicaRole("hub").setCopies(2).setMinCopies(1);
 * network
 *     .publish("orders", Buffer.buffer("tea"), options)
 *     .onFailure(problem -> log("not confirmed: " + problem));
 * }</pre>
 */
public final class PublishOptions {
  /** The maximum number of copies, and of named replicas. */
  public static final int COPIES_MAX = 16;

  /** The default timeout. */
  public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(20);

  private static final Duration TIMEOUT_MAX = Duration.ofHours(1);

  private @Nullable Integer copies;
  private @Nullable Integer minCopies;
  private List<PeerId> replicas = List.of();
  private @Nullable HubRole role;
  private Duration timeout = DEFAULT_TIMEOUT;
  private @Nullable Boolean acceptsLoss;

  /** Creates options that have the node's defaults. */
  public PublishOptions() {}

  /** Sets the number of copies, 0 to 16. With 0 nothing waits. */
  public PublishOptions setCopies(int count) {
    if (count < 0 || count > COPIES_MAX) {
      throw new IllegalArgumentException("copies must be 0 to " + COPIES_MAX + ", not " + count);
    }
    copies = count;
    return this;
  }

  /**
   * Accepts so few copies while a replica is down, 1 to {@link #getCopies}. A replica is down if it
   * has stored nothing for 3 s after these copies exist. Publishes that follow at once don't wait for it
   * again. {@link PeerNetwork#publishAndCount} and {@link PeerNetwork#flushAndCount} say how many copies
   * exist. The replicas make the others when they are connected again.
   */
  public PublishOptions setMinCopies(int count) {
    if (count < 1 || count > COPIES_MAX) {
      throw new IllegalArgumentException("minCopies must be 1 to " + COPIES_MAX + ", not " + count);
    }
    minCopies = count;
    return this;
  }

  /**
   * Counts the copies at the nodes that have this role in a private network, also at those that join
   * later. A publish fails if the network is open, or if its policy lacks the role.
   *
   * @throws IllegalArgumentException for {@code member} and {@code relay}, which other nodes have too
   */
  public PublishOptions setReplicaRole(String name) {
    role = new HubRole(PolicyEditor.name("the replica role", ArgumentCheck.given(name, "role")));
    return this;
  }

  /** Names the nodes whose copies count. With none, all count that retain the topic. */
  public PublishOptions setReplicas(PeerId... nodes) {
    return setReplicas(Arrays.asList(ArgumentCheck.given(nodes, "replicas")));
  }

  /** See {@link #setReplicas(PeerId...)}. */
  public PublishOptions setReplicas(Collection<PeerId> nodes) {
    List<PeerId> distinct = ArgumentCheck.given(nodes, "replicas").stream()
        .map(node -> ArgumentCheck.given(node, "replica"))
        .distinct()
        .toList();
    if (distinct.size() > COPIES_MAX) {
      throw new IllegalArgumentException(
          "at most " + COPIES_MAX + " replicas can be named, not " + distinct.size());
    }
    replicas = distinct;
    return this;
  }

  /** Sets the timeout for the copies, 1 ms to 1 h. Replication continues after it. */
  public PublishOptions setTimeout(Duration limit) {
    if (ArgumentCheck.given(limit, "timeout").compareTo(Duration.ofMillis(1)) < 0
        || limit.compareTo(TIMEOUT_MAX) > 0) {
      throw new IllegalArgumentException("the timeout for copies must be 1ms to 1h, not " + limit);
    }
    timeout = limit;
    return this;
  }

  /**
   * Sets whether a flush accepts the loss of {@linkplain NotReplicatedException#abandoned abandoned}
   * messages, once a flush has reported them. The default is true, and false with a preset. With false, every retry fails too,
   * until a flush with true has accepted the loss. It also counts no named replica that is offline,
   * since that may come back from a backup.
   */
  public PublishOptions setAcceptLoss(boolean accept) {
    acceptsLoss = accept;
    return this;
  }

  /** Whether a flush accepts a reported loss. If it was not set, this is true, and the node applies its own default. */
  public boolean isAcceptLoss() {
    return acceptsLoss == null || acceptsLoss;
  }

  /** The number of copies. If it was not set, this is the minimum or 1, and the node applies its own default. */
  public int getCopies() {
    return copies != null ? copies : minCopies != null ? minCopies : 1;
  }

  /** The fewest copies that are accepted. By default it is the number of copies. */
  public int getMinCopies() {
    return minCopies == null ? getCopies() : minCopies;
  }

  /** The role of the nodes whose copies count. */
  public Optional<String> getReplicaRole() {
    return Optional.ofNullable(role).map(HubRole::name);
  }

  /** The nodes whose copies count; empty for all that retain the topic. */
  public List<PeerId> getReplicas() {
    return replicas;
  }

  /** The timeout for the copies. */
  public Duration getTimeout() {
    return timeout;
  }

  /** The present values as a command for all messages of a topic, or of all; null if nothing waits. */
  @Nullable
  AwaitCopies toCommand(@Nullable String topic) {
    int count = getCopies();
    if (!replicas.isEmpty() && count > replicas.size()) {
      throw new IllegalArgumentException(
          count + " copies need as many named replicas, not " + replicas.size());
    }
    if (role != null && !replicas.isEmpty()) {
      throw new IllegalArgumentException("replicas and replicaRole can't be combined; give one");
    }
    if (getMinCopies() > count) {
      throw new IllegalArgumentException(
          "minCopies is " + minCopies + ", and must not exceed copies, which is " + count);
    }
    return count == 0
        ? null
        : new AwaitCopies(
            null,
            topic,
            count,
            replicas,
            timeout.toMillis(),
            isAcceptLoss(),
            getReplicaRole().orElse(""),
            count - getMinCopies(),
            copies == null,
            acceptsLoss == null);
  }
}
