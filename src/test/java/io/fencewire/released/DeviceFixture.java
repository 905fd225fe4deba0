package io.fencewire.released;

import static io.fencewire.PrivateNetworkFixture.await;

import io.fencewire.FleetFixture;
import io.fencewire.NetworkOwner;
import io.fencewire.Node;
import io.fencewire.Preset;
import io.fencewire.api.CodeOptions;
import io.fencewire.api.EnrollerOptions;
import io.fencewire.api.Envelope;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.TopicPattern;
import io.fencewire.app.admin.AdminVerticle;
import io.fencewire.options.AdminOptions;
import io.fencewire.peer.DeviceState;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Policy;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;

/**
 * Gives the commands for devices, traces, enrolment and drains something to show.
 *
 * @param order the message with the key "A-1" that the device "acme/1" has published, and that the group "billing" has got
 * @param gone the device "acme/2", which has stopped
 */
public record DeviceFixture(MessageId order, PeerId gone) {
  /** Starts the node "backend" with the enroller "north", and enrols two devices. The first one handles "doors". */
  public static DeviceFixture start(FleetFixture fleet) {
    NetworkOwner owner = fleet.owner.with(new OwnerOptions().setForce(true));
    await(owner.upgrade(3));
    String image = await(owner.invite("image", Policy.APPLICANT_ROLE));
    String key = await(
        owner.addEnroller(new EnrollerOptions("north", "station", "acme/").setHostRole("backend")));
    Node backend =
        fleet.start(fleet.invite("backend", List.of("backend")).getFirst().setEnrollerKey(key));
    fleet.until(
        "the enroller works", () -> !await(backend.health()).causes().containsKey("enrolment"));
    List<String> codes = await(
        backend.network().enroller().createCodes(List.of("acme/1", "acme/2"), new CodeOptions()));
    Node first = fleet.start(fleet.options("one", Preset.DEVICE, image).setEnrolCode(codes.get(0)));
    Node second =
        fleet.start(fleet.options("two", Preset.DEVICE, image).setEnrolCode(codes.get(1)));
    await(first.network().membership().enrolled());
    await(first.network().handle("doors", request -> Future.succeededFuture(request.body())));

    Promise<Void> handled = Promise.promise();
    await(backend.network().topics(TopicPattern.of("orders/*")).consume("billing", message -> {
      handled.tryComplete();
      return Future.succeededFuture();
    }));
    MessageId order = await(first
        .network()
        .topic("orders/acme/1")
        .withHeaders()
        .publish(Envelope.of(Buffer.buffer("tea")).setKey("A-1"), new PublishOptions()));
    await(handled.future());
    fleet.untilListed(
        "acme/1", row -> row.version().isPresent() && row.sinceLastMessage().isPresent());
    fleet.untilListed("acme/2", row -> row.version().isPresent());
    await(second.close());
    fleet.untilListed("acme/2", row -> row.state() != DeviceState.ONLINE);
    return new DeviceFixture(order, second.identity());
  }

  /** Opens an admin port for "hub-1" and "backend", with this token file. Returns its number. */
  public static int openAdmin(FleetFixture fleet, Path tokenFile) {
    AdminVerticle admin = new AdminVerticle(
        AdminOptions.at(0).withTokenFile(tokenFile.toString()),
        List.of("hub-1", "backend"),
        JsonObject.of("node", "hub-1"));
    await(fleet.vertx.deployVerticle(admin));
    return admin.port();
  }
}
