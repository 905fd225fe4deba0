package io.fencewire.server.net;

import io.fencewire.common.BoundedMap;
import io.fencewire.common.TextFileDecoder;
import io.fencewire.peer.AddressKind;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.HostAddress;
import io.fencewire.peer.ListenAddress;
import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.ConnectOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.ProxyOptions;
import io.vertx.core.net.ProxyType;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A proxy for dials, and the targets that are dialled without it. Confined to one server. */
public final class ProxyRules {
  /** The bypass entry for loopback, private and link-local IP addresses. */
  public static final String LOCAL = "local";

  private static final Set<AddressKind> LOCAL_KINDS =
      EnumSet.of(AddressKind.LOOPBACK, AddressKind.PRIVATE, AddressKind.LINK_LOCAL);
  private static final int RESOLVED_MAX = 4_096;
  private static final Pattern URL = Pattern.compile("(?:(\\w+)://)?([^/]+)/?");

  private final String url;
  private final ProxyOptions options;
  private final String authorization;
  private final String caFile;
  private final List<Predicate<DialTarget>> bypass;

  private final Map<DialTarget, Boolean> resolved = new BoundedMap<>(RESOLVED_MAX, true);
  private @Nullable PemTrustOptions trust;

  /** What is not set is empty. */
  public ProxyRules(
      String url,
      String username,
      String password,
      String authorization,
      String caFile,
      List<String> bypass) {
    this.url = url;
    this.options = parseUrl(url);
    this.bypass = bypass.stream().map(ProxyRules::parseBypass).toList();
    this.caFile = caFile;
    this.authorization = authorization.isEmpty() && !username.isEmpty()
        ? "Basic "
            + Base64.getEncoder()
                .encodeToString((username + ":" + password).getBytes(StandardCharsets.UTF_8))
        : authorization;
    if (!username.isEmpty()) {
      options.setUsername(asUtf8(username)).setPassword(asUtf8(password));
    }
  }

  /** Netty writes each character of SOCKS credentials as one byte. */
  private static String asUtf8(String text) {
    return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
  }

  /** Whether the connection to the proxy at this URL has TLS. */
  public static boolean hasTls(String url) {
    return url.strip().toLowerCase(Locale.ROOT).startsWith("https:");
  }

  /** Parses a URL such as {@code socks5://host:1080}. Without a scheme it means HTTP. */
  public static ProxyOptions parseUrl(String url) {
    Matcher parts = URL.matcher(url.strip());
    if (hasCredentials(url)) {
      throw new IllegalArgumentException("credentials belong in proxy.username and proxy.password");
    } else if (!parts.matches()) {
      throw new IllegalArgumentException("it needs a host and a port, and has no path");
    }
    ProxyType type = switch (Objects.requireNonNullElse(parts.group(1), "http")
        .toLowerCase(Locale.ROOT)) {
      case "http", "https" -> ProxyType.HTTP;
      case "socks", "socks5", "socks5h" -> ProxyType.SOCKS5;
      case "socks4", "socks4a" -> ProxyType.SOCKS4;
      default -> throw new IllegalArgumentException("the scheme is http, https, socks5 or socks4");
    };
    DialTarget proxy = DialTarget.parse(parts.group(2));
    String host = proxy instanceof HostAddress named ? named.name() : ((ListenAddress) proxy).ip();
    // That name is parsed as an IP address, but a certificate is checked against the name.
    boolean isLocalhost =
        hasTls(url) && parts.group(2).toLowerCase(Locale.ROOT).startsWith("localhost:");
    return new ProxyOptions()
        .setType(type)
        .setPort(proxy.port())
        .setHost(isLocalhost ? "localhost" : host);
  }

  /** Whether it looks like {@code user:password@host} or {@code host:port:user:password}. */
  public static boolean hasCredentials(String url) {
    return url.contains("@") || url.matches("[^\\[]*[^:]:\\d+:[^:]+:.+");
  }

  /** Parses {@link #LOCAL}, an IP address, a CIDR block, or a name that also covers its subdomains. */
  public static Predicate<DialTarget> parseBypass(String entry) {
    if (entry.equalsIgnoreCase(LOCAL)) {
      return target ->
          target instanceof ListenAddress address && LOCAL_KINDS.contains(AddressKind.of(address));
    }
    if (entry.matches("([^:]+|\\[.*]):\\d+|.*://.*")) {
      throw new IllegalArgumentException("'" + entry + "' must have no scheme and no port");
    } else if (entry.matches("[\\d.]+\\*.*|.*/(?!\\d{1,3}$).*")) {
      throw new IllegalArgumentException("'" + entry + "' is no CIDR block, such as 10.0.0.0/8");
    }
    String[] parts = entry.split("/", 2);
    if (DialTarget.LITERAL.matcher(parts[0]).matches()) {
      InetAddress ip = ListenAddress.parse(parts[0] + ":0").inetAddress();
      int bits =
          parts.length == 2 ? Integer.parseInt(parts[1]) : Byte.SIZE * ip.getAddress().length;
      IpSubnetFilterRule block = new IpSubnetFilterRule(ip, bits, IpFilterRuleType.ACCEPT);
      return target -> target instanceof ListenAddress address
          && block.matches(new InetSocketAddress(address.inetAddress(), 0));
    }
    String suffix = "." + new HostAddress(entry.replaceFirst("^\\*?\\.", ""), 1).name();
    return target -> target instanceof HostAddress host && ("." + host.name()).endsWith(suffix);
  }

  /** Whether this target is dialled through the proxy. */
  public boolean covers(DialTarget target) {
    return !resolved.containsKey(target) && bypass.stream().noneMatch(rule -> rule.test(target));
  }

  /** The addresses of a name that bypasses the proxy do so too. */
  void exempt(List<ListenAddress> addresses) {
    addresses.forEach(address -> resolved.put(address, true));
  }

  ProxyOptions options() {
    return new ProxyOptions(options);
  }

  /** The value of {@code Proxy-Authorization}; empty for none. */
  String authorization() {
    return authorization;
  }

  /** Reads the certificates for the proxy's TLS, so that a wrong file fails the start. */
  public Future<?> prepare(Vertx vertx) {
    return caFile.isEmpty()
        ? Future.succeededFuture()
        : vertx
            .executeBlocking(() -> {
              PemTrustOptions read = new PemTrustOptions()
                  .addCertValue(
                      Buffer.buffer(TextFileDecoder.loosely(Files.readAllBytes(Path.of(caFile)))));
              read.loadKeyStore(vertx);
              return read;
            })
            .andThen(read -> trust = read.result())
            .recover(problem -> Future.failedFuture(new IllegalArgumentException(
                "proxy.caFile = " + caFile + " is wrong: no PEM certificate can be read from it: "
                    + problem,
                problem)));
  }

  /** How to reach an HTTP proxy itself. */
  ConnectOptions endpoint() {
    ConnectOptions endpoint =
        new ConnectOptions().setHost(options.getHost()).setPort(options.getPort());
    return hasTls(url)
        ? endpoint
            .setSsl(true)
            .setSslOptions(new ClientSSLOptions()
                .setHostnameVerificationAlgorithm("HTTPS")
                .setTrustOptions(trust))
        : endpoint;
  }

  /** The URL, which has no credentials. */
  @Override
  public String toString() {
    return url;
  }
}
