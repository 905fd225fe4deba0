package io.fencewire.server.net;

import io.fencewire.peer.AddressKind;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.HostAddress;
import io.fencewire.peer.ListenAddress;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The reverse proxies whose {@code X-Forwarded-For} header is believed. */
public final class TrustedProxies {

  private static final Pattern WITH_PORT = Pattern.compile("(?:\\[(.+)]|([\\d.]+))(?::\\d+)?");

  private final List<Predicate<DialTarget>> blocks;

  /** Each entry is an IP address or a CIDR block. */
  public TrustedProxies(List<String> entries) {
    blocks = entries.stream().map(TrustedProxies::parse).toList();
  }

  /** Parses an IP address or a CIDR block. */
  public static Predicate<DialTarget> parse(String entry) {
    if (entry.isEmpty() || !DialTarget.LITERAL.matcher(entry.split("/", 2)[0]).matches()) {
      throw new IllegalArgumentException(
          "'" + entry + "' is no IP address and no CIDR block, such as 10.0.0.0/8");
    }
    return ProxyRules.parseBypass(entry);
  }

  boolean contains(ListenAddress address) {
    return blocks.stream().anyMatch(block -> block.test(address));
  }

  /**
   * The client of a request. Each proxy appends the address that it sees, so the header is read from
   * its end, up to the first address that is no listed proxy. All before that may be forged.
   *
   * <p>Loopback has no attempt limit, and behind a proxy anybody may appear there. So such a client
   * gets a placeholder, which has the limits of any other address.
   */
  ListenAddress client(ListenAddress remote, String forwardedFor) {
    ListenAddress client = remote;
    String[] hops = forwardedFor.split(",", -1);
    for (int i = hops.length - 1; i >= 0 && contains(client); i--) {
      ListenAddress hop = hop(hops[i].strip(), remote.port());
      if (hop == null) {
        break;
      }
      client = hop;
    }
    return AddressKind.of(client) == AddressKind.LOOPBACK
        ? ListenAddress.proxied(new HostAddress("localhost", remote.port()))
        : client;
  }

  /** Some proxies add the client's port. Null for {@code unknown} and other text. */
  private static @Nullable ListenAddress hop(String text, int port) {
    Matcher parts = WITH_PORT.matcher(text);
    String ip = parts.matches() ? Objects.requireNonNullElse(parts.group(1), parts.group(2)) : text;
    try {
      return ip.contains("%") ? null : new ListenAddress(ip, port);
    } catch (IllegalArgumentException noAddress) {
      return null;
    }
  }
}
