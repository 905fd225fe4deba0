package io.fencewire.app.cli;

import io.fencewire.app.launcher.AddressArgument;
import io.fencewire.app.launcher.InvitationArgument;
import io.fencewire.common.EnumNames;
import io.fencewire.common.QuantityParser;
import io.fencewire.options.InvitationMasker;
import io.fencewire.options.NetworkProfile;
import io.fencewire.options.PathParser;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.Transport;
import io.fencewire.policy.Invitation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converters for command-line arguments. The type of an option's field selects the converter. */
final class ArgumentConverters {
  private static final Pattern PERCENTAGE = Pattern.compile("[0-9]{1,9}(\\.[0-9]{1,9})?%");

  private ArgumentConverters() {}

  /** Registers the converters with this command line and its subcommands. */
  static void register(CommandLine line) {
    NetworkProfile[] networks = NetworkProfile.values();
    // The launcher's own options are Integer and Long, and keep the default converters.
    line.registerConverter(int.class, or("is not a whole number such as 5", Integer::valueOf))
        .registerConverter(long.class, or("is not a whole number of 64 bits", Long::valueOf))
        .registerConverter(
            double.class, or("is not a percentage such as 1% or 0.5%", ArgumentConverters::share))
        .registerConverter(
            Duration.class, or("is not a duration such as 500ms, 30s or 2m", text -> {
              Duration duration = QuantityParser.duration(text);
              QuantityParser.durationWarning(text).ifPresent(why -> warn(line, text, why));
              return duration;
            }))
        .registerConverter(Path.class, text -> path(line, text))
        .registerConverter(
            Transport.class,
            or("is neither tls nor plain", text -> constant(Transport.values(), text)))
        .registerConverter(
            NetworkProfile.class,
            or(
                "is not a network protocol; one of " + Arrays.toString(networks) + " is expected",
                text -> constant(networks, text)))
        .registerConverter(DialTarget.class, ArgumentConverters::target)
        .registerConverter(Invitation.class, ArgumentConverters::invitation);
  }

  private static Path path(CommandLine line, String text) {
    PathParser.local().warning(text).ifPresent(why -> warn(line, text, why));
    try {
      return PathParser.local().parse(text);
    } catch (IllegalArgumentException wrong) {
      throw new TypeConversionException(String.valueOf(wrong.getMessage()));
    }
  }

  private static void warn(CommandLine line, String text, String why) {
    line.getErr().println("warning: '" + InvitationMasker.mask(text) + "': " + why);
  }

  /** Wraps a converter so that a failure has this message. */
  private static <T> ITypeConverter<T> or(String otherwise, ITypeConverter<T> reader) {
    return text -> {
      try {
        return reader.convert(text);
      } catch (QuantityParser.FormatException wrong) {
        throw new TypeConversionException(
            "'" + text + "' " + otherwise + "; " + wrong.getMessage());
      } catch (IllegalArgumentException | ArithmeticException wrong) {
        throw new TypeConversionException("'" + text + "' " + otherwise);
      }
    };
  }

  private static double share(String text) {
    if (!PERCENTAGE.matcher(text).matches()) {
      throw new IllegalArgumentException(text);
    }
    return Double.parseDouble(text.substring(0, text.length() - 1)) / 100;
  }

  /** The constant with this name, in lower case and with hyphens. */
  private static <E extends Enum<E>> E constant(E[] all, String text) {
    return Arrays.stream(all)
        .filter(one -> EnumNames.of(one).replace('_', '-').equals(text))
        .findAny()
        .orElseThrow(() -> new IllegalArgumentException(text));
  }

  private static Invitation invitation(String text) {
    try {
      return InvitationArgument.read(text);
    } catch (IllegalArgumentException wrong) {
      throw new TypeConversionException(String.valueOf(wrong.getMessage()));
    }
  }

  private static DialTarget target(String text) {
    try {
      return AddressArgument.target(text);
    } catch (IllegalArgumentException wrong) {
      throw new TypeConversionException(String.valueOf(wrong.getMessage()));
    }
  }
}
