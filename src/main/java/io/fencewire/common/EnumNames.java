package io.fencewire.common;

import java.util.Locale;

/** The names of enum constants in logs, JSON, metrics and configuration. */
public final class EnumNames {
  private EnumNames() {}

  /** Its name in lower case, such as {@code tie_break}. */
  public static String of(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
