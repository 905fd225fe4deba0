package io.fencewire.api;

import io.fencewire.api.client.ArgumentCheck;
import io.fencewire.peer.DialTarget;
import io.vertx.core.Handler;
import io.vertx.core.net.ProxyOptions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How the commands of a private network's owner run. */
public final class OwnerOptions {
  private static final Logger LOG = LoggerFactory.getLogger(OwnerOptions.class);

  private Handler<String> warningHandler = warning -> LOG.warn("{}", warning);
  private List<String> peers = List.of();
  private boolean isForced;
  private boolean isPurging;
  private boolean isOffline;
  private boolean usesLan;
  private String approval = "";
  private @Nullable ProxyOptions proxy;
  private final Map<String, Object> dialKeys = new LinkedHashMap<>();

  /** The defaults: online, not forced, and earlier messages stay valid. */
  public OwnerOptions() {}

  /** Sets further addresses to dial, besides the network's bootstrap addresses. */
  public OwnerOptions setPeers(String... addresses) {
    peers = List.of(ArgumentCheck.given(addresses, "addresses"));
    peers.forEach(DialTarget::parse);
    return this;
  }

  /** The further addresses. */
  public List<String> getPeers() {
    return peers;
  }

  /** Sets the proxy through which the members are dialled, as {@code FencewireOptions.setProxy} does for a node. */
  public OwnerOptions setProxy(ProxyOptions options) {
    proxy = new ProxyOptions(ArgumentCheck.given(options, "options"));
    return this;
  }

  /** A copy of the proxy's options, if they were set. */
  public Optional<ProxyOptions> getProxy() {
    return Optional.ofNullable(proxy).map(ProxyOptions::new);
  }

  /**
   * Sets a configuration key that says how a node dials, which is {@code webSocket.caFile} or a {@code proxy} key. It wins over
   * {@link #setProxy}. Any other key, or a wrong value, fails the owner's calls.
   */
  public OwnerOptions setDialKey(String key, Object value) {
    dialKeys.put(ArgumentCheck.given(key, "key"), ArgumentCheck.given(value, "value"));
    return this;
  }

  /** The keys that were set with {@link #setDialKey}. */
  public Map<String, Object> getDialKeys() {
    return Map.copyOf(dialKeys);
  }

  /** Also dials the members that LAN discovery finds, for example when all bootstrap addresses are gone. */
  public OwnerOptions setLanDiscovery(boolean isEnabled) {
    usesLan = isEnabled;
    return this;
  }

  /** Whether members are searched on the LAN. */
  public boolean isLanDiscovery() {
    return usesLan;
  }

  /**
   * Lets a change succeed although a replica is unreachable, or although it revives revoked messages.
   * It also lets {@code resume} bring back a removed member, with all its messages, and
   * a recovery start from the directory's policy although the network has a newer one.
   */
  public OwnerOptions setForce(boolean force) {
    isForced = force;
    return this;
  }

  /** Whether unreachable replicas are passed over. */
  public boolean isForce() {
    return isForced;
  }

  /** Revokes all messages that lose their permission, also the earlier ones. */
  public OwnerOptions setPurge(boolean purge) {
    isPurging = purge;
    return this;
  }

  /** Whether earlier messages become void. */
  public boolean isPurge() {
    return isPurging;
  }

  /**
   * Adds a member or a role without the network. An invitation then carries the policy, and is
   * longer. Its node takes the policy to the others.
   */
  public OwnerOptions setOffline(boolean offline) {
    isOffline = offline;
    return this;
  }

  /** Whether the network is not dialled. */
  public boolean isOffline() {
    return isOffline;
  }

  /** Lets a recovery start from the network's policy, whose fingerprint an earlier attempt has shown. */
  public OwnerOptions setApproval(String fingerprint) {
    approval = ArgumentCheck.given(fingerprint, "fingerprint").strip();
    return this;
  }

  /** The approved fingerprint; empty if there is none. */
  public String getApproval() {
    return approval;
  }

  /** Sets the handler for effects of a command that its caller may not expect. By default they are logged. */
  public OwnerOptions setWarningHandler(Handler<String> handler) {
    warningHandler = ArgumentCheck.given(handler, "handler");
    return this;
  }

  /** The handler for warnings. */
  public Handler<String> getWarningHandler() {
    return warningHandler;
  }
}
