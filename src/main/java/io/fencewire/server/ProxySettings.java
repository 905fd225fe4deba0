package io.fencewire.server;

import java.util.List;

/** The values of the {@code proxy} keys. Without credentials, the user name is empty. */
public record ProxySettings(String url, String username, String password, List<String> bypass) {
  /** Leaves out the credentials. */
  @Override
  public String toString() {
    return url;
  }
}
