package io.fencewire.api;

import io.fencewire.api.client.ArgumentCheck;
import io.fencewire.common.EnumNames;
import io.fencewire.peer.DeviceState;
import io.fencewire.policy.MemberPatterns;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.text.Normalizer;
import java.util.stream.Stream;

/**
 * Selects a page of the device list. A device must match all filters.
 *
 * <pre>{@code
 * network.devices(new DeviceQuery().setStates(DeviceState.SILENT))
 *     .onSuccess(page -> page.devices().forEach(device -> log(device.name() + ": " + device.summary())));
 * }</pre>
 */
public final class DeviceQuery {
  /** The largest page. */
  public static final int PAGE_MAX = 1_000;

  private static final int TEXT_MAX = 256;

  private final JsonObject json = JsonObject.of("do", "devices", "most", 100);

  /** The order of the list. Devices that are equal in it are ordered by name. */
  public enum Order {
    /** Silent devices, then filling outboxes, degraded health, unknown states, and the rest. */
    WORST,
    /** By member name. Only in this order does no device move between two pages. */
    NAME,
    /** By role. */
    ROLE,
    /** By the reported version, as text. */
    VERSION,
    /** The fullest outbox first. */
    OUTBOX,
    /** The device that was seen longest ago first. */
    LAST_SEEN,
    /** The device whose last message is oldest first. */
    LAST_MESSAGE
  }

  /** Selects the first 100 devices, the worst first. */
  public DeviceQuery() {}

  /** Selects the devices in one of these states; without any, all. */
  public DeviceQuery setStates(DeviceState... states) {
    json.put(
        "states",
        new JsonArray(Stream.of(ArgumentCheck.given(states, "states"))
            .map(state -> EnumNames.of(ArgumentCheck.given(state, "state")))
            .distinct()
            .toList()));
    return this;
  }

  /** Selects the devices of these members. Each is a name, or a prefix followed by {@code *}. */
  public DeviceQuery setMembers(String... patterns) {
    json.put(
        "members",
        new JsonArray(new MemberPatterns(Stream.of(ArgumentCheck.given(patterns, "members"))
                .map(one -> ArgumentCheck.given(one, "member"))
                .toList())
            .patterns()));
    return this;
  }

  /** Selects the devices of one role. */
  public DeviceQuery setRole(String role) {
    return setText("role", role);
  }

  /** Selects the nodes of one member by its name, or one node by its identity or the first 8 or more digits of that. */
  public DeviceQuery setDevice(String nameOrIdentity) {
    return setText("device", nameOrIdentity);
  }

  /** Selects the devices that have each of these words in their name, role, state, version or causes. Case does not matter. */
  public DeviceQuery setSearch(String words) {
    return setText("search", words);
  }

  private DeviceQuery setText(String field, String text) {
    String normal =
        Normalizer.normalize(ArgumentCheck.given(text, field).strip(), Normalizer.Form.NFC);
    if (normal.length() > TEXT_MAX || (normal.isEmpty() && !field.equals("search"))) {
      throw new IllegalArgumentException(
          field + " must have 1 to " + TEXT_MAX + " characters, not " + normal.length());
    }
    json.put(field, normal);
    return this;
  }

  /** Selects only the devices that are silent, have a filling outbox or a name conflict, or are degraded. */
  public DeviceQuery setProblemsOnly(boolean isProblemsOnly) {
    json.put("problems", isProblemsOnly);
    return this;
  }

  /** Sets the order, or its reverse. */
  public DeviceQuery setOrder(Order order, boolean isReversed) {
    json.put("sort", EnumNames.of(ArgumentCheck.given(order, "order")))
        .put("descending", isReversed);
    return this;
  }

  /** Sets the size of the page, from 1 to {@link #PAGE_MAX}. A page from another node may be shorter. */
  public DeviceQuery setPageSize(int size) {
    if (size < 1 || size > PAGE_MAX) {
      throw new IllegalArgumentException("a page has 1 to " + PAGE_MAX + " devices, not " + size);
    }
    json.put("most", size);
    return this;
  }

  /** Begins after a device of an earlier page in the same order. See {@link DevicePage#next}. */
  public DeviceQuery setAfter(String cursor) {
    json.put("after", ArgumentCheck.given(cursor, "cursor"));
    return this;
  }

  JsonObject toJson() {
    return json.copy();
  }

  @Override
  public String toString() {
    return json.encode();
  }
}
