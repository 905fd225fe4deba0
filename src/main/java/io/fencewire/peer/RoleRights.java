package io.fencewire.peer;

import java.util.List;

/**
 * A role of a private network. Each right is a list of patterns: a topic, or a prefix and {@code *}.
 * What no pattern matches is denied.
 *
 * @param publish the topics on which its members may publish
 * @param handle the topics whose requests and streams they may receive
 * @param request the topics on which they may send requests and open streams
 */
public record RoleRights(
    String name, List<String> publish, List<String> handle, List<String> request) {
  /** Keeps copies. */
  public RoleRights {
    publish = List.copyOf(publish);
    handle = List.copyOf(handle);
    request = List.copyOf(request);
  }
}
