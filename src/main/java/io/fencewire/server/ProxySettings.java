package io.fencewire.server;

import java.util.List;

/** The values of the {@code proxy} keys. What is not set is empty. */
public record ProxySettings(
    String url,
    String username,
    String password,
    String authorization,
    String caFile,
    List<String> bypass) {
  /** Leaves out the credentials. */
  @Override
  public String toString() {
    return url;
  }
}
