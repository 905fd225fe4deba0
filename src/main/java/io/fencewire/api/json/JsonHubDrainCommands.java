package io.fencewire.api.json;

import io.fencewire.api.HubDrainStatus;
import io.fencewire.api.PeerNetwork;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;

/** The JSON commands that drain a hub. None of them waits for other hubs, so a client polls. */
record JsonHubDrainCommands(PeerNetwork network) {
  Future<JsonObject> start(JsonCommandParser request) {
    request.end();
    return network.startHubDrain().map(JsonHubDrainCommands::toJson);
  }

  Future<JsonObject> status(JsonCommandParser request) {
    request.end();
    return network.hubDrainStatus().map(JsonHubDrainCommands::toJson);
  }

  Future<JsonObject> cancel(JsonCommandParser request) {
    request.end();
    return network.cancelHubDrain().map(done -> JsonObject.of("isDraining", false));
  }

  private static JsonObject toJson(HubDrainStatus status) {
    JsonArray hubs = new JsonArray();
    status
        .missing()
        .forEach((hub, missing) ->
            hubs.add(JsonObject.of("peer", hub.toString(), "missing", new JsonArray(missing))));
    return new JsonObject()
        .put("isDraining", status.isDraining())
        .put("isDrained", status.isDrained())
        .put("stores", status.stores())
        .put("groups", status.groups())
        .put("hubs", hubs)
        .put("problems", new JsonArray(status.problems()));
  }
}
