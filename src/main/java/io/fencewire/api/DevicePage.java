package io.fencewire.api;

import io.fencewire.api.client.ArgumentCheck;
import io.fencewire.common.EnumNames;
import io.fencewire.peer.DeviceState;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** One page of the device list. See {@link DeviceQuery}. */
public final class DevicePage {
  private final JsonObject json;

  DevicePage(JsonObject json) {
    this.json = json;
  }

  /** Its devices, in the order of the query. */
  public List<DeviceStatus> devices() {
    return objects("devices").map(DeviceStatus::new).toList();
  }

  /** The cursor for {@link DeviceQuery#setAfter}; empty on the last page. */
  public Optional<String> next() {
    return json.getBoolean("isAll")
        ? Optional.empty()
        : objects("devices").reduce((earlier, last) -> last).map(last -> last.getString("cursor"));
  }

  /** How many devices match the query, on all pages. */
  public int matching() {
    return json.getInteger("matching");
  }

  /** How many devices of the whole list have this state. */
  public int count(DeviceState state) {
    return json.getJsonObject("counts")
        .getInteger(EnumNames.of(ArgumentCheck.given(state, "state")));
  }

  /** Whether the hub has the present observations of all other hubs. If not, a silent device may be connected to one of those. */
  public boolean isComplete() {
    return objects("hubs").allMatch(hub -> hub.getBoolean("isCurrent"));
  }

  /** The page as REST returns it. */
  public JsonObject toJson() {
    return json.copy();
  }

  private Stream<JsonObject> objects(String field) {
    JsonArray all = json.getJsonArray(field);
    return IntStream.range(0, all.size()).mapToObj(all::getJsonObject);
  }

  @Override
  public String toString() {
    return "DevicePage" + devices();
  }
}
