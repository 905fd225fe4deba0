package io.fencewire.options;

import io.fencewire.common.EnumNames;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.ProxyOptions;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Turns the proxy options of Vert.x into configuration keys. What has no key is refused, and never dropped. */
public final class ProxyOptionsConverter {
  private ProxyOptionsConverter() {}

  /** The keys below {@code proxy}. */
  public static JsonObject keys(ProxyOptions proxy) {
    String host = proxy.getHost();
    String scheme = EnumNames.of(proxy.getType());
    return JsonObject.of(
        "url",
        scheme + "://" + (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host)
            + ":" + proxy.getPort(),
        "username",
        proxy.getUsername(),
        "password",
        proxy.getPassword(),
        "authorization",
        scheme.startsWith("http") ? authorization(proxy) : null,
        "caFile",
        scheme.equals("https") ? caFile(proxy.getSslOptions()) : null);
  }

  private static @Nullable String authorization(ProxyOptions proxy) {
    try {
      return proxy.getProxyAuthorization();
    } catch (NoSuchMethodError olderVertx) {
      return null;
    }
  }

  /** Null if it has the default. */
  public static @Nullable Duration connectTimeout(ProxyOptions proxy) {
    try {
      Duration timeout = proxy.getConnectTimeout();
      return timeout.isZero() || timeout.equals(new ProxyOptions().getConnectTimeout())
          ? null
          : timeout;
    } catch (NoSuchMethodError olderVertx) {
      return null;
    }
  }

  private static @Nullable String caFile(@Nullable ClientSSLOptions tls) {
    if (tls == null) {
      return null;
    }
    boolean hasOnlyTrust = tls.getKeyCertOptions() == null
        && tls.copy()
            .setHostnameVerificationAlgorithm("HTTPS")
            .toJson()
            .equals(
                new ClientSSLOptions().setHostnameVerificationAlgorithm("HTTPS").toJson())
        && !tls.isTrustAll();
    if (hasOnlyTrust && tls.getTrustOptions() == null) {
      return null;
    }
    if (hasOnlyTrust
        && tls.getTrustOptions() instanceof PemTrustOptions pem
        && pem.getCertPaths().size() == 1
        && pem.getCertValues().isEmpty()) {
      return pem.getCertPaths().get(0);
    }
    throw new IllegalArgumentException(
        "the proxy's SSL options may only have PemTrustOptions with one path, which becomes proxy.caFile");
  }
}
