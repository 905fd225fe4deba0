package io.fencewire.options;

import io.fencewire.server.ProxySettings;
import io.fencewire.server.net.ProxyRules;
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
      "the HTTP CONNECT or SOCKS proxy through which the node dials");

  static final OptionKey<String> USERNAME = new OptionKey<>(
      "proxy.username",
      OptionType.text("one line of text", ".*"),
      all -> "",
      "none",
      "the user name at the proxy");

  static final OptionKey<String> PASSWORD = new OptionKey<>(
      "proxy.password",
      OptionType.text(
          "one line of text, and not the mask that 'fencewire config' prints", "(?!\\*{3}$).*"),
      all -> "",
      "none",
      "the password at the proxy; it is a secret");

  static final OptionKey<List<String>> BYPASS = OptionKey.of(
      "proxy.bypass",
      OptionType.list(
          "a list such as [\"local\", \"10.1.0.0/16\", \"shop.example.org\"]", entry -> {
            var unused = ProxyRules.parseBypass(entry);
            return entry;
          }),
      List.of(ProxyRules.LOCAL),
      "what the node dials without the proxy; local means loopback, private and link-local IP addresses");

  private ProxyKeys() {}

  static List<OptionKey<?>> all() {
    return List.of(URL, USERNAME, PASSWORD, BYPASS);
  }

  static @Nullable ProxySettings settings(NodeSettings all) {
    if (!all.get(PASSWORD).isEmpty() && all.get(USERNAME).isEmpty()) {
      throw all.wrong(PASSWORD, "it needs proxy.username");
    }
    return all.get(URL).isEmpty()
        ? null
        : new ProxySettings(all.get(URL), all.get(USERNAME), all.get(PASSWORD), all.get(BYPASS));
  }

  /** Whether an error must not quote this value. The key or variable may be misspelled. */
  static boolean maySpillPassword(String name, String value) {
    String key = name.toLowerCase(Locale.ROOT);
    return (key + value).contains("password")
        || (key.contains("proxy")
            && (ProxyRules.hasCredentials(value) || !key.matches(".*(url|bypass|username)")));
  }
}
