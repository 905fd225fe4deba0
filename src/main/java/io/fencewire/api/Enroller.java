package io.fencewire.api;

import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.client.ArgumentCheck;
import io.fencewire.api.client.UndeployHook;
import io.fencewire.bus.JsonBus;
import io.fencewire.bus.NodeBus;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.function.Function;

/**
 * The enroller of a node with {@code network.enrollerKey}. It gives devices their names: by one-time codes, or by a callback.
 *
 * <pre>{@code
 * network.enroller().createCodes(List.of("acme/north/17"), new CodeOptions()).onSuccess(codes -> log(codes.get(0)));
 * }</pre>
 */
public final class Enroller {
  /** The limit of the names in one call. */
  public static final int NAMES_MAX = 10_000;

  private static final long ANSWER_MILLIS = 60_000;

  private final Vertx vertx;
  private final NodeBus bus;

  Enroller(Vertx vertx, NodeBus bus) {
    this.vertx = vertx;
    this.bus = bus;
  }

  /**
   * Makes a code for each name, in the same order. Each enrols one device, and can't be shown again. If one name is refused, no code is made.
   *
   * @param names whole names, with the enroller's prefix
   */
  public Future<List<String>> createCodes(List<String> names, CodeOptions options) {
    return bus.call(() -> {
          if (ArgumentCheck.given(names, "names").isEmpty() || names.size() > NAMES_MAX) {
            throw new IllegalArgumentException(
                "expected 1 to " + NAMES_MAX + " names, not " + names.size());
          }
          JsonObject command = ArgumentCheck.given(options, "options")
              .toJson()
              .put(
                  "names",
                  new JsonArray(names.stream()
                      .map(name -> ArgumentCheck.given(name, "name"))
                      .toList()));
          return new JsonBus(vertx, bus)
              .askNear(bus.addresses().enroller(), command, ANSWER_MILLIS);
        })
        .compose(
            reply -> reply.containsKey("error")
                ? Future.failedFuture(DeviceListClient.failure(reply))
                : Future.succeededFuture(
                    reply.getJsonArray("codes").stream().map(String.class::cast).toList()),
            problem -> Future.failedFuture(
                NodeBus.isAbsence(problem)
                    ? new IllegalStateException("node '" + bus.addresses().node()
                        + "' does not run, or is no enroller; set network.enrollerKey")
                    : problem));
  }

  /**
   * Decides on each device that applies without a code. The callback has 6 s, and is called again with each attempt until it
   * approves. After a failure or a timeout, the device asks its next enroller, or this one again. Anybody with the factory image can apply, so check the request's data.
   */
  public Subscription approveWith(Function<EnrolmentRequest, Future<EnrolmentDecision>> callback) {
    ArgumentCheck.given(callback, "callback");
    return UndeployHook.listenUnlessUndeployed(bus, () -> {
      var consumer = bus.listenInJson(bus.addresses().enrolmentApprover(), message -> {
        JsonObject asked = (JsonObject) message.body();
        Future.succeededFuture(new EnrolmentRequest(
                PeerId.parse(asked.getString("peer")), asked.getBuffer("data")))
            .compose(callback)
            .map(EnrolmentDecision::toJson)
            .onFailure(bus.reporter())
            .otherwise(JsonObject.of("outcome", "failed", "text", "its application has failed"))
            .onSuccess(message::reply);
      });
      return () -> bus.stop(consumer);
    });
  }
}
