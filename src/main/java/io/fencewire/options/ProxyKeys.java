package io.fencewire.options;

import io.fencewire.server.ProxySettings;
import io.fencewire.server.net.ProxyRules;
import io.vertx.core.net.ProxyType;
import java.net.URL;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The keys of the proxy for dials; listed by {@link OptionKeys}. */
final class ProxyKeys {
  static final OptionKey<String> URL = new OptionKey<>(
      "proxy.url",
      OptionType.checked(
          "a URL such as http://proxy.example.org:3128 or socks5://10.0.0.1:1080",
          ProxyRules::parseUrl),
      all -> "",
      "none",
      "the proxy for dials: `http://host:port`, `https://host:port`, `socks5://host:port` or `socks4://host:port`");

  static final OptionKey<String> USERNAME = new OptionKey<>(
      "proxy.username",
      OptionType.text("one line of text", ".*"),
      all -> "",
      "none",
      "the user name at the proxy");

  static final OptionKey<String> PASSWORD = new OptionKey<>(
      "proxy.password",
      OptionType.text(
          "one line of text, and not the mask that 'fencewire config list' prints",
          "(?!\\*{3}$).*"),
      all -> "",
      "none",
      "the password at the proxy. `config` and errors show `***`");

  static final OptionKey<String> AUTHORIZATION = new OptionKey<>(
      "proxy.authorization",
      OptionType.text("one line of ASCII text, such as 'Bearer TOKEN'", "(?!\\*{3}$)[ -~]*"),
      all -> "",
      "none",
      "the `Proxy-Authorization` header, such as `Bearer TOKEN`, in place of a user name. It is masked too");
  static final OptionKey<String> CA_FILE = new OptionKey<>(
      "proxy.caFile",
      OptionType.fileOrNone(),
      all -> "",
      "none",
      "the PEM certificates that an `https` proxy is checked against, in place of the JVM's. It is read at the start");
  static final OptionKey<List<String>> BYPASS = OptionKey.of(
      "proxy.bypass",
      OptionType.list(
          "a list such as [\"local\", \"10.1.0.0/16\", \"shop.example.org\"]", entry -> {
            var _ = ProxyRules.parseBypass(entry);
            return entry;
          }),
      List.of(ProxyRules.LOCAL),
      "what the node dials without the proxy; `local` means loopback, private and link-local IP addresses");

  private ProxyKeys() {}

  static List<OptionKey<?>> all() {
    return List.of(URL, USERNAME, PASSWORD, AUTHORIZATION, CA_FILE, BYPASS);
  }

  static boolean isSecret(OptionKey<?> key) {
    return List.of(PASSWORD.name(), AUTHORIZATION.name()).contains(key.name());
  }

  static @Nullable ProxySettings settings(NodeSettings all) {
    if (!all.get(PASSWORD).isEmpty() && all.get(USERNAME).isEmpty()) {
      throw all.wrong(PASSWORD, "it needs proxy.username");
    }
    String url = all.get(URL);
    if (url.isEmpty()) {
      return null;
    }
    if (!all.get(AUTHORIZATION).isEmpty() && ProxyRules.parseUrl(url).getType() != ProxyType.HTTP) {
      throw all.wrong(AUTHORIZATION, "a SOCKS proxy takes proxy.username and proxy.password");
    }
    if (!all.get(CA_FILE).isEmpty() && !ProxyRules.hasTls(url)) {
      throw all.wrong(CA_FILE, "it needs a proxy.url with https://");
    }
    return new ProxySettings(
        url,
        all.get(USERNAME),
        all.get(PASSWORD),
        all.get(AUTHORIZATION),
        all.get(CA_FILE),
        all.get(BYPASS));
  }

  /** Whether an error must not quote this value. The key or variable may be misspelled. */
  static boolean maySpillPassword(String name, String value) {
    String key = name.toLowerCase(Locale.ROOT);
    return (key + value).contains("password")
        || (key + value).contains("authorization")
        || (key.contains("mqtt") && value.contains("@"))
        || (key.contains("proxy")
            && (ProxyRules.hasCredentials(value) || !key.matches(".*(url|bypass|username|file)")));
  }
}
