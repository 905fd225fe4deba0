package io.fencewire.options;

import java.util.Locale;
import java.util.function.Function;

/**
 * One configuration key. Parsing, printing, help and the environment all use this definition, so
 * they can't disagree.
 *
 * @param name the dotted name, such as {@code peers.inbound}
 * @param kind the type of its values
 * @param otherwise computes the default, which may depend on other keys
 * @param documented the default as documented
 * @param meaning the description, for {@code config explain} and the reference page. Code stands in backticks
 */
record OptionKey<T>(
    String name,
    OptionType<T> kind,
    Function<NodeSettings, T> otherwise,
    Object documented,
    String meaning) {
  static final String VARIABLES = "FENCEWIRE_";

  /** A key that depends on no other. */
  static <T> OptionKey<T> of(String name, OptionType<T> kind, T otherwise, String meaning) {
    Object standard = kind.write().apply(otherwise);
    return new OptionKey<>(name, kind, all -> otherwise, standard, meaning);
  }

  /** The documented default as text. Made late, because a list's text loads the JSON codec. */
  String standard() {
    return String.valueOf(documented);
  }

  /** The environment variable that stands for it, such as {@code FENCEWIRE_PEERS_INBOUND}. */
  String variable() {
    return variable(name);
  }

  /** The environment variable for the key of this name. */
  static String variable(String name) {
    String words = name.replaceAll("([a-z])([A-Z])", "$1_$2").replace('.', '_');
    return VARIABLES + words.toUpperCase(Locale.ROOT);
  }
}
