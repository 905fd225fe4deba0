package io.fencewire.options;

import io.fencewire.common.InvisibleCharacters;
import io.fencewire.common.QuantityParser;
import io.fencewire.common.UrlMasker;
import io.fencewire.peer.ListenAddress;
import io.fencewire.policy.Invitation;
import io.fencewire.server.ServerOptions.Time;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The values of all configuration keys, with the source of each.
 *
 * <p>Parsing is strict. An unknown key, a wrong type or a value out of range throws an {@link
 * IllegalArgumentException} that names the key (or environment variable), the value and the
 * expected form. For a renamed key, it names the new one.
 */
public final class NodeSettings {
  /** The origin of a value that was not given. */
  private static final String DEFAULT = "default";

  private static final String CONFIGURATION = "configuration";

  /** Variables that Kubernetes sets in every container if a service is named fencewire. */
  private static final Pattern SERVICE_LINK =
      Pattern.compile(OptionKey.VARIABLES + "(.+_)?(SERVICE_(HOST|PORT.*)|PORT_[0-9]+_[A-Z]+.*)");

  private static final Pattern SERVICE_URL = Pattern.compile("(tcp|udp|sctp)://.*");

  /**
   * A value as the user wrote it.
   *
   * @param variable where it came from; null for the configuration
   */
  private record Input(OptionKey<?> key, @Nullable String variable, Object raw) {
    String label() {
      return variable == null ? key.name() : variable;
    }
  }

  private final Map<String, Input> given = new HashMap<>();
  private final Map<String, Object> values = new LinkedHashMap<>();

  // For each default that the preset or the data directory has chosen, which of them it was.
  private final Map<String, String> chosenBy = new HashMap<>();
  private boolean hasStoredMembership;

  private NodeSettings() {}

  /** Reads a configuration without an environment. */
  public static NodeSettings read(JsonObject json) {
    return read(json, Map.of());
  }

  /** Reads a configuration and an environment; where both name a key, the environment wins. */
  public static NodeSettings read(JsonObject json, Map<String, String> environment) {
    RenamedKeys.refuse(json, environment);
    NodeSettings settings = new NodeSettings();
    settings.take(json, "");
    new TreeMap<>(environment).forEach(settings::takeVariable);
    OptionKeys.all().forEach(settings::get);
    return settings;
  }

  /** The object that holds this key's field, or an empty one. */
  private static JsonObject group(JsonObject json, String name) {
    int dot = name.indexOf('.');
    if (dot < 0) {
      return json;
    }
    return json.getValue(name.substring(0, dot)) instanceof JsonObject inner
        ? group(inner, name.substring(dot + 1))
        : new JsonObject();
  }

  private static String field(String name) {
    return name.substring(name.lastIndexOf('.') + 1);
  }

  /** A copy in which a command-line flag sets a key. Errors then name the flag. */
  public NodeSettings withFlag(String flag, String name, String text) {
    NodeSettings copy = new NodeSettings();
    copy.given.putAll(given);
    copy.hasStoredMembership = hasStoredMembership;
    copy.given.put(name, new Input(keys(name).orElseThrow(), flag, text));
    OptionKeys.all().forEach(copy::get);
    return copy;
  }

  /** A copy that knows whether a membership is stored beside the key. A member needs its invitation only once. Blocks. */
  public NodeSettings withStoredMembership() {
    if (!hasPreset() && !isSet(OptionKeys.DATA.name())) {
      return this; // no default depends on it
    }
    NodeSettings copy = new NodeSettings();
    copy.given.putAll(given);
    copy.hasStoredMembership =
        Files.exists(MemberOptions.NONE.folderOf(Path.of(get(OptionKeys.KEY))));
    OptionKeys.all().forEach(copy::get);
    return copy;
  }

  /** Whether the node starts as a member of a private network, or not at all. See {@link #withStoredMembership}. */
  public boolean isMember() {
    return hasStoredMembership
        || isSet(NetworkKeys.INVITATION.name())
        || isSet(NetworkKeys.FOLDER.name());
  }

  public boolean hasPreset() {
    return isGiven(OptionKeys.PRESET) && get(OptionKeys.PRESET) != PresetTable.Name.NONE;
  }

  /** The value of the key of this name, as a configuration has it. A secret is masked. */
  public String text(String name) {
    return String.valueOf(shown(keys(name).orElseThrow()));
  }

  /** Whether the key of this name is set, and not to an empty text. */
  public boolean isSet(String name) {
    Input input = given.get(name);
    return input != null && !"".equals(input.raw);
  }

  /** Like {@link #toJson()}, without the unset timeouts that follow the link: a saved value would fix them. */
  public JsonObject toSavedJson() {
    JsonObject json = toJson();
    Stream.of(Time.HANDSHAKE, Time.PROBE, Time.STALL)
        .map(OptionKeys::of)
        .filter(key -> !isGiven(key))
        .map(OptionKey::name)
        .forEach(name -> group(json, name).remove(field(name)));
    return json;
  }

  /** One line for each value that is valid, but may not mean what its author thinks. */
  List<String> warnings() {
    List<String> lines = new ArrayList<>();

    for (OptionKey<?> key : OptionKeys.all()) {
      Input input = given.get(key.name());
      if (input == null) {
        continue;
      }
      if (input.raw instanceof String text) {
        String setting = input.label() + " = " + InvisibleCharacters.shown(text);
        key.kind().warning().apply(text).ifPresent(why -> lines.add(setting + ": " + why));
      } else if (input.raw instanceof JsonArray || input.raw instanceof JsonObject) {
        key.kind()
            .warning()
            .apply(String.valueOf(input.raw))
            .ifPresent(why -> lines.add(input.label() + ": " + why));
      }
    }
    return lines;
  }

  /** Whether a cluster's event bus may leave loopback without TLS and client authentication. */
  public boolean clusterInsecure() {
    return get(OptionKeys.CLUSTER_INSECURE);
  }

  /** The same for a main verticle that is not a node: only the environment can set it. */
  public static boolean clusterInsecure(Map<String, String> environment) {
    return of(environment, OptionKeys.CLUSTER_INSECURE).clusterInsecure();
  }

  /**
   * The options of the admin port, which only the program has.
   *
   * @throws IllegalArgumentException if it would be exposed by accident
   */
  public AdminOptions admin() {
    return AdminKeys.options(this);
  }

  /** Whether the admin port is enabled. */
  public boolean wantsAdminPort() {
    return get(AdminKeys.ENABLED);
  }

  /** The admin address from the environment; other variables are ignored. */
  public static ListenAddress admin(Map<String, String> environment) {
    NodeSettings settings = of(environment, AdminKeys.HOST, AdminKeys.PORT);
    return new ListenAddress(settings.get(AdminKeys.HOST), settings.get(AdminKeys.PORT));
  }

  /** Reads only these keys from the environment. */
  private static NodeSettings of(Map<String, String> environment, OptionKey<?>... keys) {
    Map<String, String> alone = new HashMap<>(environment);
    alone.keySet().retainAll(Arrays.stream(keys).map(OptionKey::variable).toList());
    NodeSettings settings = new NodeSettings();
    new TreeMap<>(alone).forEach(settings::takeVariable);
    return settings;
  }

  /** The value of a key. */
  @SuppressWarnings("unchecked") // a key's name is unique, and its value was read by the key itself
  <T> T get(OptionKey<T> key) {
    Object known = values.get(key.name());
    if (known == null) {
      Input input = given.get(key.name());
      known = input == null ? defaultOf(key) : parse(input);
      values.put(key.name(), known);
    }
    return (T) known;
  }

  private Object defaultOf(OptionKey<?> key) {
    Object inData = isSet(OptionKeys.DATA.name()) ? DataDirectory.value(key, this) : null;
    if (inData != null) {
      chosenBy.put(key.name(), OptionKeys.DATA.name());
      return inData;
    }
    Object ofPreset = hasPreset() ? PresetTable.value(key, this) : null;
    if (ofPreset != null) {
      chosenBy.put(key.name(), "preset " + text(OptionKeys.PRESET.name()));
      return ofPreset;
    }
    return key.otherwise().apply(this);
  }

  /** Whether the configuration or the environment sets this key. */
  boolean isGiven(OptionKey<?> key) {
    return given.containsKey(key.name());
  }

  /** All values, with secrets masked. */
  public JsonObject toJson() {
    return toJson(this::shown);
  }

  /** All values but the timeouts that follow the link, so that reading them gives these settings. */
  public JsonObject toConfiguration() {
    JsonObject json = toJson(this::written);
    OptionKeys.SERVER_TIMES.stream()
        .filter(key -> !isGiven(key))
        .forEach(key -> group(json, key.name()).remove(field(key.name())));
    return json;
  }

  /** All values, each with where it came from. */
  public JsonObject toJsonWithOrigins() {
    return toJson(key -> new JsonObject().put("value", shown(key)).put("from", origin(key.name())));
  }

  /**
   * Describes one key: purpose, format, default, variable and current value.
   *
   * @throws IllegalArgumentException if there is no such key
   */
  public String explain(String name) {
    OptionKey<?> key = keys(name).orElseThrow(() -> {
      Optional<String> renamed = RenamedKeys.newName(name);
      if (renamed.isPresent()) {
        return wrong(name, null, "this key is now " + renamed.get());
      }
      String group =
          isGroup(name + ".") ? name + "." : name.substring(0, name.lastIndexOf('.') + 1);
      return wrong(
          name,
          null,
          "there is no such key; known are "
              + (isGroup(group) ? group + fields(group) : fields("")));
    });
    return String.join(
        System.lineSeparator(),
        name + ": " + key.meaning().replace("`", ""),
        "  takes     " + key.kind().form(),
        "  default   " + (key.standard().isEmpty() ? "\"\"" : key.standard()),
        "  variable  " + key.variable(),
        "  here      " + shown(key) + ", from " + origin(key.name()));
  }

  /** The key of this name. */
  private static Optional<OptionKey<?>> keys(String name) {
    return OptionKeys.all().stream().filter(key -> key.name().equals(name)).findAny();
  }

  private void take(JsonObject json, String group) {
    for (String field : new TreeSet<>(json.fieldNames())) {
      String path = group + field;
      Object value = json.getValue(field);
      if (!field.contains(".") && keys(path).isPresent()) {
        if (value != null) {
          given.put(path, new Input(keys(path).orElseThrow(), null, value));
        }
      } else if (keys(path).isPresent()) {
        throw wrong(path, value, nested(field) + " would be right");
      } else if (!isGroup(path + ".") || field.contains(".")) {
        throw wrong(path, value, "there is no such key; known are " + fields(group));
      } else if (value instanceof JsonObject object) {
        take(object, path + ".");
      } else if (value != null) {
        throw wrong(path, value, "this is a group: { … }");
      }
    }
  }

  private static String nested(String field) {
    String[] path = field.split("\\.");
    return "{\"" + String.join("\": {\"", path) + "\": …" + "}".repeat(path.length);
  }

  private void takeVariable(String variable, String text) {
    if (!variable.startsWith(OptionKey.VARIABLES)
        || SERVICE_LINK.matcher(variable).matches()
        || SERVICE_URL.matcher(text).matches()) {
      return;
    }
    OptionKey<?> key = OptionKeys.all().stream()
        .filter(candidate -> candidate.variable().equals(variable))
        .findAny()
        .orElseThrow(() ->
            wrong(variable, text, "there is no key of this name" + similarVariable(variable)));
    // An invitation is ASCII: what was lost around it, such as curly quotes, does not count.
    if (InvisibleCharacters.areLost(text) && !isSecret(key)) {
      throw new IllegalArgumentException(variable + " = "
          + (ProxyKeys.maySpillPassword(variable, text)
              ? InvitationMasker.MASK
              : InvitationMasker.mask(text))
          + " " + InvisibleCharacters.LOST);
    }
    if (isInvitation(key) && text.isBlank()) {
      throw wrong(variable, text, "set it to an invitation; for an open network, unset it");
    }
    given.put(key.name(), new Input(key, variable, text));
  }

  /** Names the variable that differs only in its underscores, if there is one. */
  private static String similarVariable(String variable) {
    return OptionKeys.all().stream()
        .map(OptionKey::variable)
        .filter(known -> known.replace("_", "").equals(variable.replace("_", "")))
        .map(known -> "; did you mean " + known + "?")
        .findFirst()
        .orElse("");
  }

  /** By name: the first call of a record's {@code equals} generates dozens of classes. */
  private static boolean isInvitation(OptionKey<?> key) {
    return key.name().equals(NetworkKeys.INVITATION.name());
  }

  private static boolean isSecret(OptionKey<?> key) {
    return isInvitation(key)
        || key.name().equals(NetworkKeys.ENROL_CODE.name())
        || key.name().equals(NetworkKeys.ENROLLER_KEY.name());
  }

  private static Object parse(Input input) {
    OptionKey<?> key = input.key;
    Object raw = input.raw;
    if (!isSecret(key) && InvitationMasker.isIn(String.valueOf(raw))) {
      // As a name or a path it would be logged.
      throw wrong(
          input.label(),
          raw,
          "this is a secret; an invitation belongs in " + NetworkKeys.INVITATION.name());
    }
    OptionType<?> kind = key.kind();
    try {
      Object value = raw instanceof String text ? kind.fromText().apply(text) : raw;
      return kind.read().apply(value);
    } catch (OptionType.WrongItem | QuantityParser.FormatException cause) {
      throw wrong(input.label(), raw, kind.form() + "; " + cause.getMessage());
    } catch (IllegalArgumentException | ArithmeticException e) {
      throw wrong(input.label(), raw, kind.form());
    }
  }

  /** The exception for an invalid value. It names the key or variable as the user did. */
  IllegalArgumentException wrong(OptionKey<?> key, Object value, String right) {
    Input input = given.get(key.name());
    return wrong(input == null ? key.name() : input.label(), value, right);
  }

  /** The same for the whole value of a key that is given. */
  IllegalArgumentException wrong(OptionKey<?> key, String right) {
    return wrong(key, Objects.requireNonNull(given.get(key.name())).raw, right);
  }

  private Object shown(OptionKey<?> key) {
    return (isSecret(key) || ProxyKeys.isSecret(key)) && !"".equals(get(key))
        ? InvitationMasker.MASK
        : written(key);
  }

  private <T> Object written(OptionKey<T> key) {
    return key.kind().write().apply(get(key));
  }

  private String origin(String name) {
    Input input = given.get(name);
    return input == null
        ? chosenBy.getOrDefault(name, DEFAULT)
        : Objects.requireNonNullElse(input.variable, CONFIGURATION);
  }

  private static JsonObject toJson(Function<OptionKey<?>, Object> entry) {
    JsonObject json = new JsonObject();
    for (OptionKey<?> key : OptionKeys.all()) {
      JsonObject group = json;
      String[] path = key.name().split("\\.");
      for (int i = 0; i < path.length - 1; i++) {
        JsonObject inner = group.getJsonObject(path[i], new JsonObject());
        group.put(path[i], inner);
        group = inner;
      }
      group.put(path[path.length - 1], entry.apply(key));
    }
    return json;
  }

  private static boolean isGroup(String group) {
    return !fields(group).isEmpty();
  }

  /** The names of a group's keys and subgroups. */
  private static Set<String> fields(String group) {
    return OptionKeys.all().stream()
        .map(OptionKey::name)
        .filter(name -> name.startsWith(group))
        .map(name -> name.substring(group.length()).split("\\.")[0])
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static IllegalArgumentException wrong(String name, @Nullable Object value, String right) {
    String given = value == null ? "" : String.valueOf(value);
    boolean isSecret = !given.isEmpty()
        && (name.toLowerCase(Locale.ROOT).contains("invit")
            || Invitation.mayBeIn(given)
            || ProxyKeys.maySpillPassword(name, given));
    String text = isSecret ? InvitationMasker.MASK : UrlMasker.mask(given);
    String hint = InvisibleCharacters.hint(name);
    return new IllegalArgumentException(InvitationMasker.mask(InvisibleCharacters.shown(name))
        + (value == null ? "" : " = " + (text.isEmpty() ? "\"\"" : InvisibleCharacters.shown(text)))
        + " is wrong: " + UrlMasker.mask(right)
        + (hint.isEmpty() ? InvisibleCharacters.hint(text) : hint));
  }
}
