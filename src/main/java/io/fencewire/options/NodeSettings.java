package io.fencewire.options;

import io.fencewire.common.InvisibleCharacters;
import io.fencewire.common.QuantityParser;
import io.fencewire.peer.ListenAddress;
import io.fencewire.policy.Invitation;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The values of all configuration keys, with the source of each.
 *
 * <p>Parsing is strict. An unknown key, a wrong type or a value out of range throws an {@link
 * IllegalArgumentException} that names the key (or environment variable), the value and the
 * expected form.
 */
public final class NodeSettings {
  /** The origin of a value that was not given. */
  private static final String DEFAULT = "default";

  private static final String CONFIGURATION = "configuration";

  /** Variables that Kubernetes sets in every container if a service is named fencewire. */
  private static final Pattern SERVICE_LINK =
      Pattern.compile(OptionKey.VARIABLES + "(.+_)?(SERVICE_(HOST|PORT.*)|PORT_[0-9]+_[A-Z]+.*)");

  private static final Pattern SERVICE_URL = Pattern.compile("(tcp|udp|sctp)://.*");

  private final Map<String, Object> given = new HashMap<>();
  private final Map<String, String> variables = new HashMap<>();
  private final Map<String, Object> values = new LinkedHashMap<>();

  private NodeSettings() {}

  /** Reads a configuration without an environment. */
  public static NodeSettings read(JsonObject json) {
    return read(json, Map.of());
  }

  /** Reads a configuration and an environment; where both name a key, the environment wins. */
  public static NodeSettings read(JsonObject json, Map<String, String> environment) {
    NodeSettings settings = new NodeSettings();
    settings.take(json, "");
    new TreeMap<>(environment).forEach(settings::takeVariable);
    OptionKeys.all().forEach(settings::get);
    return settings;
  }

  /** One line for each value that is valid, but may not mean what its author thinks. */
  List<String> warnings() {
    List<String> lines = new ArrayList<>();

    for (OptionKey<?> key : OptionKeys.all()) {
      if (given.get(key.name()) instanceof String text) {
        String setting = variables.getOrDefault(key.name(), key.name()) + " = "
            + InvisibleCharacters.shown(text);
        key.kind().warning().apply(text).ifPresent(why -> lines.add(setting + ": " + why));
      } else if (given.get(key.name()) instanceof JsonArray
          || given.get(key.name()) instanceof JsonObject) {
        key.kind()
            .warning()
            .apply(String.valueOf(given.get(key.name())))
            .ifPresent(why -> lines.add(key.name() + ": " + why));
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
      known = read(key);
      values.put(key.name(), known);
    }
    return (T) known;
  }

  /** Whether the configuration or the environment sets this key. */
  boolean isGiven(OptionKey<?> key) {
    return given.containsKey(key.name());
  }

  /** All values, with secrets masked. */
  public JsonObject toJson() {
    return toJson(key -> shown(key));
  }

  /** All values but the timeouts that follow the link, so that reading them gives these settings. */
  public JsonObject toConfiguration() {
    JsonObject json = toJson(key -> written(key));
    OptionKeys.SERVER_TIMES.stream()
        .filter(key -> !isGiven(key))
        .forEach(
            key -> json.getJsonObject("server").remove(key.name().substring("server.".length())));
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
      String group =
          fields(name + ".").isEmpty() ? name.substring(0, name.lastIndexOf('.') + 1) : name + ".";
      return wrong(name, null, "there is no such key; known are " + group + fields(group));
    });
    return String.join(
        System.lineSeparator(),
        key.name() + ": " + key.meaning(),
        "  takes     " + key.kind().form(),
        "  default   " + (key.standard().isEmpty() ? "\"\"" : key.standard()),
        "  variable  " + key.variable(),
        "  here      " + shown(key) + ", from " + origin(name));
  }

  private static Optional<OptionKey<?>> keys(String name) {
    return OptionKeys.all().stream().filter(key -> key.name().equals(name)).findAny();
  }

  private void take(JsonObject json, String group) {
    for (String field : new TreeSet<>(json.fieldNames())) {
      String path = group + field;
      Object value = json.getValue(field);
      if (!field.contains(".") && keys(path).isPresent()) {
        if (value != null) {
          given.put(path, value);
        }
      } else if (keys(path).isPresent()) {
        throw wrong(path, value, nested(field) + " would be right");
      } else if (fields(path + ".").isEmpty() || field.contains(".")) {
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
        .orElseThrow(() -> wrong(variable, text, "there is no key of this name"));
    // An invitation is ASCII: what was lost around it, such as curly quotes, does not count.
    if (InvisibleCharacters.areLost(text) && !isInvitation(key)) {
      throw new IllegalArgumentException(
          variable + " = " + InvitationMasker.mask(text) + " " + InvisibleCharacters.LOST);
    }
    if (isInvitation(key) && text.isBlank()) {
      throw wrong(variable, text, "set it to an invitation; for an open network, unset it");
    }
    given.put(key.name(), text);
    variables.put(key.name(), variable);
  }

  /** By name: the first call of a record's {@code equals} generates dozens of classes. */
  private static boolean isInvitation(OptionKey<?> key) {
    return key.name().equals(NetworkKeys.INVITATION.name());
  }

  private <T> T read(OptionKey<T> key) {
    Object raw = given.get(key.name());
    if (raw == null) {
      return key.otherwise().apply(this);
    }
    if (!isInvitation(key) && InvitationMasker.isIn(String.valueOf(raw))) {
      // As a name or a path it would be logged.
      throw wrong(
          key, raw, "this is a secret; an invitation belongs in " + NetworkKeys.INVITATION.name());
    }
    OptionType<T> kind = key.kind();
    try {
      Object value = raw instanceof String text ? kind.fromText().apply(text) : raw;
      return kind.read().apply(value);
    } catch (OptionType.WrongItem | QuantityParser.FormatException cause) {
      throw wrong(key, raw, kind.form() + "; " + cause.getMessage());
    } catch (IllegalArgumentException | ArithmeticException e) {
      throw wrong(key, raw, kind.form());
    }
  }

  /** The exception for an invalid value. It names the variable if the value came from one. */
  IllegalArgumentException wrong(OptionKey<?> key, Object value, String right) {
    return wrong(variables.getOrDefault(key.name(), key.name()), value, right);
  }

  private Object shown(OptionKey<?> key) {
    return isInvitation(key) && !get(NetworkKeys.INVITATION).isEmpty()
        ? InvitationMasker.MASK
        : written(key);
  }

  private <T> Object written(OptionKey<T> key) {
    return key.kind().write().apply(get(key));
  }

  private String origin(String name) {
    return variables.getOrDefault(name, given.containsKey(name) ? CONFIGURATION : DEFAULT);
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
        && (name.toLowerCase(Locale.ROOT).contains("invit") || Invitation.mayBeIn(given));
    String text = isSecret ? InvitationMasker.MASK : given;
    String hint = InvisibleCharacters.hint(name);
    return new IllegalArgumentException(InvitationMasker.mask(InvisibleCharacters.shown(name))
        + (value == null ? "" : " = " + (text.isEmpty() ? "\"\"" : InvisibleCharacters.shown(text)))
        + " is wrong: " + right
        + (hint.isEmpty() ? InvisibleCharacters.hint(text) : hint));
  }
}
