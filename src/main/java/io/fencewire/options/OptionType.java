package io.fencewire.options;

import io.fencewire.common.EnumNames;
import io.fencewire.common.InvisibleCharacters;
import io.fencewire.common.QuantityParser;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.TrustedPeer;
import io.fencewire.policy.Invitation;
import io.vertx.core.json.JsonArray;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The type of a key's values.
 *
 * @param form the expected form, for error messages
 * @param fromText converts an environment variable to a JSON value
 * @param read parses a JSON value; throws {@link IllegalArgumentException} or {@link
 *     ArithmeticException} if it is invalid
 * @param write the inverse of {@code read}
 * @param warning reports a valid string that is probably a mistake
 */
record OptionType<T>(
    String form,
    Function<String, Object> fromText,
    Function<Object, T> read,
    Function<T, Object> write,
    Function<String, Optional<String>> warning) {
  private static final Duration DURATION_MAX = Duration.ofDays(365);
  private static final double SHARE_MAX = 0.5;
  private static final String FILE = "the name of a file";
  private static final Pattern JSON_LIST =
      Pattern.compile("\\s*\\[\\s*(\".*)?]\\s*", Pattern.DOTALL);

  /** A type without warnings. */
  OptionType(
      String form,
      Function<String, Object> fromText,
      Function<Object, T> read,
      Function<T, Object> write) {
    this(form, fromText, read, write, text -> Optional.empty());
  }

  private OptionType<T> withWarning(Function<String, Optional<String>> check) {
    return new OptionType<>(form, fromText, read, write, check);
  }

  /** A string that matches a pattern. */
  static OptionType<String> text(String form, String pattern) {
    Pattern right = Pattern.compile(pattern);
    return asGiven(form, text -> require(right.matcher(text).matches(), text));
  }

  /** A string that this parser accepts, or an empty one. The parser's message is shown. */
  static OptionType<String> checked(String form, Function<String, ?> parser) {
    return asGiven(form, text -> {
      if (!text.isEmpty()) {
        item(parser, text);
      }
      return text.strip();
    });
  }

  /** An invitation, or an empty string for none. */
  static OptionType<String> invitation() {
    return secret(
        "an invitation, as 'member invite' prints it",
        text ->
            Invitation.parse(text, Invitation.Kind.INVITATION).encode(Invitation.Kind.INVITATION));
  }

  /** A secret in its usual form, which {@link InvitationMasker} knows, or an empty string for none. */
  static OptionType<String> secret(String form, UnaryOperator<String> normalizer) {
    return asGiven(form, text -> {
      if (text.equals(InvitationMasker.MASK)) {
        throw new WrongItem(
            "this is the mask that 'fencewire config list' prints in its place", null);
      }
      try {
        return text.isEmpty() ? text : normalizer.apply(text);
      } catch (IllegalArgumentException wrong) {
        throw new WrongItem(String.valueOf(wrong.getMessage()), wrong);
      }
    });
  }

  /** A file name, validated by the file system. */
  static OptionType<String> file() {
    return asGiven(FILE, text -> named(require(!text.isBlank(), text)))
        .withWarning(text -> PathParser.local().warning(text));
  }

  /** A file name, or an empty string for none. */
  static OptionType<String> fileOrNone() {
    return asGiven(FILE + ", or an empty string", text -> text.isEmpty() ? text : named(text))
        .withWarning(text -> PathParser.local().warning(text));
  }

  /** A line end or quotes at the ends of a name are a mistake, unless there is such a file. */
  private static String named(String text) {
    Path file = PathParser.local().parse(text);
    String ends = text.charAt(0) + text.substring(text.length() - 1);
    boolean isUsual = InvisibleCharacters.unmeant(ends).isEmpty()
        && StandardCharsets.UTF_8.newEncoder().canEncode(text);
    return require(isUsual || Files.exists(file), file.toString());
  }

  /** An enum constant, by its lower-case name. */
  static <E extends Enum<E>> OptionType<E> choice(Class<E> type) {
    Map<String, E> words = new LinkedHashMap<>();
    for (E constant : type.getEnumConstants()) {
      words.put(word(constant), constant);
    }
    return ofText(
        "one of " + words.keySet(),
        text -> {
          E constant = words.get(text.toLowerCase(Locale.ROOT));
          if (constant == null) {
            throw new IllegalArgumentException("not " + text);
          }
          return constant;
        },
        OptionType::word);
  }

  /** One or more distinct enum constants, by name. */
  static <E extends Enum<E>> OptionType<Set<E>> choices(Class<E> type) {
    OptionType<E> one = choice(type);
    OptionType<List<E>> list =
        list("a list of one or more distinct values: " + one.form, text -> one.read.apply(text));
    return new OptionType<>(
        list.form,
        list.fromText,
        value -> {
          List<E> chosen = list.read.apply(value);
          Set<E> different = chosen.isEmpty() ? Set.of() : EnumSet.copyOf(chosen);
          return require(!chosen.isEmpty() && different.size() == chosen.size(), different);
        },
        chosen -> new JsonArray(chosen.stream().map(OptionType::word).toList()));
  }

  /** A boolean. */
  static OptionType<Boolean> flag() {
    return new OptionType<>(
        "true or false",
        text -> switch (text.strip().toLowerCase(Locale.ROOT)) {
          case "true" -> true;
          case "false" -> false;
          default -> text;
        },
        value -> typed(value, Boolean.class),
        value -> value);
  }

  /** A boolean that selects one of two values. */
  static <T> OptionType<T> flag(T ifTrue, T ifFalse) {
    OptionType<Boolean> flag = flag();
    return new OptionType<>(
        flag.form,
        flag.fromText,
        value -> flag.read.apply(value) ? ifTrue : ifFalse,
        ifTrue::equals);
  }

  /** A whole number from {@code min} to {@code max}. */
  static OptionType<Integer> integer(int min, int max) {
    return new OptionType<>(
        "a whole number from " + min + " to " + max,
        text -> Integer.valueOf(text.strip()),
        value -> {
          int number = typed(value, Integer.class);
          return require(number >= min && number <= max, number);
        },
        value -> value);
  }

  /** A fraction from 0 to 0.5. */
  static OptionType<Double> share() {
    return new OptionType<>(
        "a number from 0 to " + SHARE_MAX,
        Double::valueOf,
        value -> {
          double number = typed(value, Number.class).doubleValue();
          return require(number >= 0 && number <= SHARE_MAX, number);
        },
        value -> value);
  }

  /** A duration from a millisecond to a year, such as {@code 20s}. */
  static OptionType<Duration> duration() {
    return OptionType.<Duration>ofText(
            "a duration from 1ms to 8760h, such as 500ms, 20s or 2m",
            text -> {
              Duration duration = QuantityParser.duration(text);
              return require(!duration.isZero() && duration.compareTo(DURATION_MAX) <= 0, duration);
            },
            QuantityFormatter::text)
        .withWarning(QuantityParser::durationWarning);
  }

  /** A wait that may be turned off. */
  static OptionType<Duration> durationOrZero() {
    return OptionType.<Duration>ofText(
            "a duration from 0s to 1h, such as 500ms or 20s",
            text -> {
              Duration duration =
                  text.strip().equals("0") ? Duration.ZERO : QuantityParser.duration(text);
              return require(duration.compareTo(Duration.ofHours(1)) <= 0, duration);
            },
            duration -> duration.isZero() ? "0s" : QuantityFormatter.text(duration))
        .withWarning(QuantityParser::durationWarning);
  }

  /** A size of at least a byte, such as {@code 256KiB}. */
  static OptionType<Integer> size() {
    return size(1);
  }

  /** A size of at least {@code least} bytes. A plain number means bytes. */
  static OptionType<Integer> size(int least) {
    return new OptionType<>(
        "a size from " + QuantityFormatter.text(least) + " to below 2 GiB, such as 2MiB or 64MiB",
        String::strip,
        value -> {
          long bytes = bytes(value);
          return (int)
              require(bytes >= least && bytes <= Integer.MAX_VALUE, bytes).longValue();
        },
        QuantityFormatter::text);
  }

  /** A size that may be larger than memory, of at least so many bytes, such as {@code 1GiB}. */
  static OptionType<Long> largeSize(long least) {
    return new OptionType<>(
        "a size of at least " + QuantityFormatter.text(least) + ", such as 500MiB or 20GiB",
        String::strip,
        value -> {
          long bytes = bytes(value);
          return require(bytes >= least, bytes);
        },
        QuantityFormatter::text);
  }

  /** Templates write large numbers as {@code 1e9}. */
  private static long bytes(Object value) {
    return value instanceof Number
        ? new BigDecimal(value.toString()).longValueExact()
        : QuantityParser.bytes(typed(value, String.class));
  }

  /** A duration such as {@code 30d}. An empty string means no limit, and is read as zero. */
  static OptionType<Duration> durationOrNone() {
    return OptionType.<Duration>ofText(
            "a duration of at least 1m, such as 12h or 30d, or an empty string for no limit",
            text -> {
              Duration duration = text.isEmpty() ? Duration.ZERO : QuantityParser.duration(text);
              return require(text.isEmpty() || duration.toMinutes() > 0, duration);
            },
            duration -> duration.isZero() ? "" : QuantityFormatter.text(duration))
        .withWarning(QuantityParser::durationWarning);
  }

  /** An IP address. */
  static OptionType<String> ip() {
    return ofText(
        "an IP address such as 127.0.0.1 or ::1",
        text -> new ListenAddress(text, 0).ip(),
        text -> text);
  }

  /** A list of addresses and host names to dial, such as {@code ["127.0.0.1:4131"]}. */
  static OptionType<List<DialTarget>> targets() {
    return list(
        "a list of addresses such as [\"127.0.0.1:4131\", \"[::1]:4131\", \"peer.example.org:4130\"]",
        DialTarget::parse);
  }

  /** A list of peers, such as {@code ["<64 hexadecimal digits>@127.0.0.1:4131"]}. */
  static OptionType<List<TrustedPeer>> trusted() {
    return list(
        "a list of addresses such as \"127.0.0.1:4131\", each with an optional "
            + "identity in front, as in \"<64 hexadecimal digits>@127.0.0.1:4131\"",
        TrustedPeer::parse);
  }

  /** A list; in the environment its items are separated by commas. */
  static <E> OptionType<List<E>> list(String form, Function<String, E> item) {
    return new OptionType<>(
        form,
        text -> JSON_LIST.matcher(text).matches()
            ? new JsonArray(text)
            : new JsonArray(Arrays.stream(text.split(",", -1))
                .map(String::strip)
                .filter(OptionType::hasText)
                .toList()),
        value -> typed(value, JsonArray.class).stream()
            .map(element -> item(item, typed(element, String.class)))
            .toList(),
        values -> new JsonArray(values.stream().map(String::valueOf).toList()));
  }

  private static <E> E item(Function<String, E> read, String text) {
    try {
      return read.apply(text.strip());
    } catch (IllegalArgumentException wrong) {
      throw new WrongItem(String.valueOf(wrong.getMessage()), wrong);
    }
  }

  /** A list element is invalid. The message says which one, and why. */
  static final class WrongItem extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    WrongItem(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  /** A string that is not trimmed. */
  private static OptionType<String> asGiven(String form, Function<String, String> read) {
    return new OptionType<>(
        form, text -> text, value -> read.apply(typed(value, String.class)), text -> text);
  }

  private static <T> OptionType<T> ofText(
      String form, Function<String, T> read, Function<T, Object> write) {
    return new OptionType<>(
        form, String::strip, value -> read.apply(typed(value, String.class)), write);
  }

  private static String word(Enum<?> constant) {
    return EnumNames.of(constant).replace('_', '-');
  }

  private static boolean hasText(String text) {
    return !text.isEmpty();
  }

  private static <T> T typed(Object value, Class<T> type) {
    require(type.isInstance(value), value);
    return type.cast(value);
  }

  private static <T> T require(boolean right, T value) {
    if (!right) {
      throw new IllegalArgumentException("not " + value);
    }
    return value;
  }
}
