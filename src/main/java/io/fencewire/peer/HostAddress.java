package io.fencewire.peer;

import java.util.Locale;
import java.util.regex.Pattern;

/**
 * A host name and a port. The name is resolved at each dial.
 *
 * @param name lower-case letters, digits, hyphens and dots; international names in their xn-- form
 * @param port 1 to 65535
 */
public record HostAddress(String name, int port) implements DialTarget {
  private static final int NAME_MAX = 253;
  private static final String LABEL = "[a-z0-9_](?:[a-z0-9_-]{0,61}[a-z0-9_])?";

  /** Numbers alone, which a system would take for an IP address, as it takes 0x7f.1 for 127.0.0.1. */
  private static final String NUMBERS = "(?:(?:0x[0-9a-f]*|[0-9]+)(?:\\.|$))+$";

  private static final Pattern NAME =
      Pattern.compile("(?!" + NUMBERS + ")(?:" + LABEL + "\\.)*" + LABEL + "\\.?");

  /**
   * Converts the name to lower case.
   *
   * @throws IllegalArgumentException if it is not a valid host name, or the port is out of range
   */
  public HostAddress {
    name = name.toLowerCase(Locale.ROOT);
    if (name.length() > NAME_MAX || !NAME.matcher(name).matches()) {
      throw new IllegalArgumentException("'"
          + name
          + "' is neither an IP address nor a host name; expected letters, digits, hyphens and dots,"
          + " as in peer.example.org");
    }
    if (port < 1 || port > 65535) {
      throw new IllegalArgumentException("a port is 1 to 65535, not " + port);
    }
  }

  @Override
  public String toString() {
    return name + ":" + port;
  }
}
