package io.fencewire.service.devices;

import io.fencewire.api.DeviceQuery;
import io.fencewire.api.DeviceQuery.Order;
import io.fencewire.common.EnumNames;
import io.fencewire.common.InvisibleCharacters;
import io.fencewire.peer.DeviceState;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.MemberPatterns;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Filters, sorts and pages the list for one query. docs/reference/devices.md has the fields. */
final class DeviceSelector {
  private final Set<DeviceState> states;
  private final @Nullable MemberPatterns members;
  private final @Nullable MemberPatterns scope;
  private final String role;
  private final String device;
  private final List<String> words;
  private final boolean isProblemsOnly;
  private final Order order;
  private final Comparator<Key> comparator;
  private final @Nullable Key after;
  private final int most;

  /** The position of a device in one order. A page begins after such a key, so changes between pages repeat or skip no other row. */
  private record Key(long rank, String text, PeerId device) {
    private static final Comparator<Key> ASCENDING =
        Comparator.comparingLong(Key::rank).thenComparing(Key::text).thenComparing(Key::device);

    private String cursor() {
      return rank + "." + device + "."
          + HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8));
    }

    private static Key parse(String cursor) {
      String[] parts = cursor.split("\\.", -1);
      if (!cursor.matches("-?[0-9]{1,19}\\.[0-9a-f]{64}\\.([0-9a-f]{2}){0,512}+")) {
        throw new IllegalArgumentException(
            "after must be the cursor of a device in an earlier page, not "
                + InvisibleCharacters.quoted(cursor));
      }
      return new Key(
          Long.parseLong(parts[0]),
          new String(HexFormat.of().parseHex(parts[2]), StandardCharsets.UTF_8),
          PeerId.parse(parts[1]));
    }
  }

  /** Reads what {@link DeviceQuery#toJson} has written. It throws if a peer has sent anything else. */
  DeviceSelector(JsonObject query) {
    this.states = texts(query, "states").stream()
        .map(name -> DeviceState.valueOf(name.toUpperCase(Locale.ROOT)))
        .collect(Collectors.toSet());
    this.members =
        query.containsKey("members") ? new MemberPatterns(texts(query, "members")) : null;
    this.scope = scopeOf(query);
    this.role = query.getString("role", "");
    this.device = query.getString("device", "");
    this.words = Pattern.compile("\\s+")
        .splitAsStream(query.getString("search", "").toLowerCase(Locale.ROOT))
        .filter(word -> !word.isEmpty())
        .distinct()
        .limit(16)
        .toList();
    this.isProblemsOnly = query.getBoolean("problems", false);
    this.order = Order.valueOf(query.getString("sort", "worst").toUpperCase(Locale.ROOT));
    this.comparator =
        query.getBoolean("descending", false) ? Key.ASCENDING.reversed() : Key.ASCENDING;
    this.after = query.containsKey("after") ? Key.parse(query.getString("after")) : null;
    this.most = Math.max(1, Math.min(DeviceQuery.PAGE_MAX, query.getInteger("most", 1)));
  }

  /** The members that the reader of a query may see; null for all. */
  static @Nullable MemberPatterns scopeOf(JsonObject query) {
    return query.containsKey("scope") ? new MemberPatterns(texts(query, "scope")) : null;
  }

  private static List<String> texts(JsonObject query, String field) {
    return query.getJsonArray(field, new JsonArray()).stream()
        .map(String.class::cast)
        .toList();
  }

  /** The members that the reader may see; null for all. */
  @Nullable
  MemberPatterns scope() {
    return scope;
  }

  /** The reply, with as many devices as fit into so many bytes. Its counts cover all that the reader may see. */
  JsonObject page(List<DeviceVerdict> all, DeviceFormatter formatter, int bytesMax) {
    List<DeviceVerdict> visible = scope == null
        ? all
        : all.stream().filter(one -> scope.matches(one.member().name())).toList();
    TreeMap<Key, DeviceVerdict> first = new TreeMap<>(comparator);
    int matching = 0;
    int remaining = 0;
    for (DeviceVerdict one : visible) {
      Key key = matches(one) ? key(one) : null;
      matching += key == null ? 0 : 1;
      if (key != null && (after == null || comparator.compare(key, after) > 0)) {
        remaining++;
        if (first.size() < most || comparator.compare(key, first.lastKey()) < 0) {
          first.put(key, one);
        }
        if (first.size() > most) {
          first.pollLastEntry();
        }
      }
    }
    JsonArray devices = new JsonArray();
    long bytes = 0;
    for (Map.Entry<Key, DeviceVerdict> one : first.entrySet()) {
      JsonObject json =
          formatter.json(one.getValue()).put("cursor", one.getKey().cursor());
      bytes += json.toBuffer().length() + 1;
      if (bytes > bytesMax) {
        break;
      }
      devices.add(json);
    }
    return JsonObject.of(
            "devices", devices, "isAll", devices.size() == remaining, "matching", matching)
        .put("counts", new JsonObject(new LinkedHashMap<>(counts(visible))))
        .put("hubs", formatter.hubs());
  }

  /** How many devices have each state, a filling outbox, degraded health, and a name conflict. */
  static Map<String, Long> counts(List<DeviceVerdict> devices) {
    Map<DeviceState, Long> byState = devices.stream()
        .collect(Collectors.groupingBy(DeviceVerdict::state, Collectors.counting()));
    Map<String, Long> counts = new LinkedHashMap<>();
    Stream.of(DeviceState.values())
        .forEach(state -> counts.put(EnumNames.of(state), byState.getOrDefault(state, 0L)));
    counts.put(
        "outbox_filling",
        devices.stream().filter(DeviceVerdict::isOutboxFilling).count());
    counts.put("degraded", devices.stream().filter(DeviceVerdict::isDegraded).count());
    counts.put(
        "name_conflict", devices.stream().filter(DeviceVerdict::hasNameConflict).count());
    return counts;
  }

  private boolean matches(DeviceVerdict one) {
    String name = one.member().name();
    return (states.isEmpty() || states.contains(one.state()))
        && (members == null || members.matches(name))
        && (role.isEmpty() || role.equals(one.member().role()))
        && (!isProblemsOnly || one.isUrgent() || one.isOutboxFilling() || one.isDegraded())
        && (device.isEmpty()
            || device.equals(name)
            || hasIdentity(one, device.toLowerCase(Locale.ROOT)))
        && (words.isEmpty() || hasWords(one));
  }

  /** Fewer digits would also find other devices by a short name such as "a1". */
  private static boolean hasIdentity(DeviceVerdict one, String digits) {
    return digits.length() >= 8
        && one.seenAt() != DeviceVerdict.NEVER
        && digits.startsWith(one.device().brief())
        && one.device().toString().startsWith(digits);
  }

  private boolean hasWords(DeviceVerdict one) {
    DeviceReport report = one.report();
    String text = (one.member().name() + " " + one.member().role() + " " + EnumNames.of(one.state())
            + (report == null
                ? ""
                : " " + report.version() + " " + String.join(" ", report.causes())))
        .toLowerCase(Locale.ROOT);
    return words.stream().allMatch(word -> text.contains(word) || hasIdentity(one, word));
  }

  private Key key(DeviceVerdict one) {
    DeviceReport report = one.report();
    DeviceObservation message = one.message();
    String name = one.member().name();
    int outbox = report == null || !report.hasOutbox() ? -1 : report.outboxPercent();
    return switch (order) {
      case WORST ->
        new Key(one.rank() * 1_000L - (one.isOutboxFilling() ? outbox : 0), name, one.device());
      case NAME -> new Key(0, name, one.device());
      case ROLE -> new Key(0, one.member().role() + " " + name, one.device());
      case VERSION ->
        new Key(0, (report == null ? "" : report.version()) + " " + name, one.device());
      case OUTBOX -> new Key(-outbox, name, one.device());
      // The time of a connected device moves on between two pages.
      case LAST_SEEN ->
        new Key(
            one.state() == DeviceState.ONLINE ? Long.MAX_VALUE : one.seenAt(), name, one.device());
      case LAST_MESSAGE ->
        new Key(message == null ? DeviceVerdict.NEVER : message.at(), name, one.device());
    };
  }
}
