package io.fencewire.options;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The keys that say how a node dials. The short-lived nodes of commands take these, too. */
public final class DialKeys {
  private DialKeys() {}

  private static List<OptionKey<?>> all() {
    return Stream.concat(ProxyKeys.all().stream(), Stream.of(WebSocketKeys.CA_FILE))
        .toList();
  }

  /** Their names. */
  public static List<String> names() {
    return all().stream().map(OptionKey::name).toList();
  }

  /** Whether a variable is one of theirs. A misspelled one of the proxy counts, so that it is reported. */
  public static boolean hasVariable(String variable) {
    return variable.startsWith(OptionKey.VARIABLES + "PROXY_")
        || all().stream().anyMatch(key -> key.variable().equals(variable));
  }

  /**
   * Those that are given, by name, with their values as a configuration has them. Some are secrets.
   *
   * @throws IllegalArgumentException if they don't go together
   */
  public static Map<String, Object> given(NodeSettings settings) {
    var _ = ProxyKeys.settings(settings);
    return all().stream()
        .filter(settings::isGiven)
        .collect(Collectors.toMap(OptionKey::name, key -> written(key, settings)));
  }

  private static <T> Object written(OptionKey<T> key, NodeSettings settings) {
    return key.kind().write().apply(settings.get(key));
  }
}
