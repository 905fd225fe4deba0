package io.fencewire.api;

import io.fencewire.api.client.ArgumentCheck;
import io.fencewire.peer.RoleRights;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A role of a private network, with its right to read. A pattern is a topic, or a prefix and {@code *}. In it,
 * {@code {id}} stands for a node's identity, and {@code {name}} for its member name. What no pattern matches is denied.
 * Read lists and templates need policy format 2.
 *
 * <p>With this role, each till publishes on a topic of its own, and reads only the prices:
 *
 * <pre>{@code
 * RoleOptions till = new RoleOptions("till").addPublish("orders/{id}").addRead("prices");
 * owner.setRole(till).onFailure(problem -> log("failed: " + problem));
 * }</pre>
 */
public final class RoleOptions {
  private final String name;
  private final List<String> publish = new ArrayList<>();
  private final List<String> handle = new ArrayList<>();
  private final List<String> request = new ArrayList<>();
  private @Nullable List<String> read;

  /** A role without a read list, and without other rights. */
  public RoleOptions(String name) {
    this.name = ArgumentCheck.given(name, "name");
  }

  /** A role with these rights, and without a read list. */
  public static RoleOptions of(RoleRights rights) {
    RoleOptions role = new RoleOptions(ArgumentCheck.given(rights, "rights").name());
    role.publish.addAll(rights.publish());
    role.handle.addAll(rights.handle());
    role.request.addAll(rights.request());
    return role;
  }

  /** Adds topics on which its members may publish. */
  public RoleOptions addPublish(String... patterns) {
    publish.addAll(List.of(ArgumentCheck.given(patterns, "patterns")));
    return this;
  }

  /** Adds topics whose requests and streams they may receive. */
  public RoleOptions addHandle(String... patterns) {
    handle.addAll(List.of(ArgumentCheck.given(patterns, "patterns")));
    return this;
  }

  /** Adds topics on which they may send requests and open streams. */
  public RoleOptions addRequest(String... patterns) {
    request.addAll(List.of(ArgumentCheck.given(patterns, "patterns")));
    return this;
  }

  /** Adds topics that they may read. */
  public RoleOptions addRead(String... patterns) {
    List<String> all = new ArrayList<>(read == null ? List.of() : read);
    all.addAll(List.of(ArgumentCheck.given(patterns, "patterns")));
    return setRead(all);
  }

  /** Replaces the read list. With an empty one they may read nothing. */
  public RoleOptions setRead(List<String> patterns) {
    read = List.copyOf(ArgumentCheck.given(patterns, "patterns"));
    return this;
  }

  /** The read list. Without one, a new role reads everything, and an existing role keeps its list. */
  public Optional<List<String>> getRead() {
    return Optional.ofNullable(read);
  }

  /** Its name and its other rights. */
  public RoleRights getRights() {
    return new RoleRights(name, publish, handle, request);
  }
}
