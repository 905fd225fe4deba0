package io.fencewire.app.launcher;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Tells the commands and options that help shows from their released forms, which only keep working. */
public final class OldSpellings {
  /** These names are hidden where the option also has a clearer one. */
  private static final Set<String> OPTIONS = Set.of("--folder", "--key");

  private OldSpellings() {}

  /** The options that help shows, without their old names. */
  public static List<OptionSpec> shownOptions(CommandSpec command) {
    return command.options().stream()
        .filter(option -> !option.hidden())
        .map(option -> {
          String[] names = Stream.of(option.names())
              .filter(name -> !OPTIONS.contains(name))
              .toArray(String[]::new);
          return names.length == 0 || names.length == option.names().length
              ? option
              : OptionSpec.builder(option).names(names).build();
        })
        .toList();
  }
}
