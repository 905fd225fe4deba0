package io.fencewire.acceptance;

import static io.fencewire.Ear.await;
import static io.fencewire.acceptance.Inbox.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.FencewireOptions;
import io.fencewire.NetworkOwner;
import io.fencewire.Node;
import io.fencewire.acceptance.AcceptanceCase.Api;
import io.fencewire.api.CodeOptions;
import io.fencewire.api.EnrolledDevice;
import io.fencewire.api.Enroller;
import io.fencewire.api.EnrollerOptions;
import io.fencewire.api.EnrollerReport;
import io.fencewire.api.EnrolmentDecision;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.RoleOptions;
import io.fencewire.peer.MemberState;
import io.fencewire.policy.Policy;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;

/** A hub of the layout is an enroller, and devices outside the cluster enrol at it. */
final class EnrolmentCases {
  private EnrolmentCases() {}

  @AcceptanceCase(
      feature = Feature.ENROLMENT,
      api = {Api.JAVA, Api.JSON},
      leavesReplicas = true)
  static void eachCallerEnrolsDevicesAndTheOwnerEndsTheirMemberships(List<Caller> apps) {
    Fleet fleet = apps.get(0).fleet();
    List<String> warnings = new CopyOnWriteArrayList<>();
    NetworkOwner owner =
        fleet.owner().with(new OwnerOptions().setForce(true).setWarningHandler(warnings::add));
    await(owner.upgrade(3));
    await(owner.setRole(
        new RoleOptions("station").addPublish("readings/{name}").addRead("commands/{name}")));
    await(owner.setRole(new RoleOptions("registry").addRead("app.*")));
    String key = await(owner.addEnroller(
        new EnrollerOptions("north", "station", "acme/").setHostRole("registry")));
    fleet.invited("image", owner.invite("image", Policy.APPLICANT_ROLE));
    fleet.invited("registry", owner.invite("registry", "registry"));
    int last = fleet.layout().jvmCount() - 1;
    if (fleet.layout() == Layout.SPLIT) {
      assertThatThrownBy(() -> fleet.start(
              "misplaced", jvm -> fleet.device("registry", 10 + jvm).setEnrollerKey(key)))
          .hasStackTraceContaining("only in a JVM that runs gossip");
    }
    if (fleet.layout() == Layout.TWO_JVMS) {
      List<Node> first = new ArrayList<>();
      assertThatThrownBy(() -> fleet.start(
              "twice",
              Ed25519Identity.KEY_FORM,
              jvm -> fleet.device("registry", 10 + jvm).setEnrollerKey(key),
              first::add))
          .hasStackTraceContaining("set the key in one JVM only");
      first.forEach(jvm -> await(jvm.close()));
      List<Node> applicant = new ArrayList<>();
      assertThatThrownBy(() -> fleet.start(
              "applicant",
              Ed25519Identity.KEY_FORM,
              jvm -> fleet.device("image", 100 + jvm).setEnrollers(List.of("north"), ""),
              applicant::add))
          .hasStackTraceContaining("A node that enrols runs in one JVM");
      applicant.forEach(jvm -> await(jvm.close()));
    }
    List<Node> registry = fleet.start(
        "registry",
        jvm -> jvm == last
            ? fleet.device("registry", jvm).setEnrollerKey(key)
            : fleet.device("registry", jvm));
    until(() ->
        assertThat(await(registry.get(last).health()).causes()).doesNotContainKey("enrolment"));

    List<String> names = new ArrayList<>();
    for (Caller.Place place : fleet.places(registry.get(0), false)) {
      try (Caller app = apps.get(0).at(place)) {
        assertThat(await(app.network().membership().enrolled()).name()).isEqualTo("registry");
        Enroller enroller = app.network().enroller();
        String prefix = "acme/" + names.size();
        String code = await(enroller.createCodes(List.of(prefix + "java"), new CodeOptions()))
            .get(0);
        names.add(enrol(fleet, names.size(), image -> image.setEnrolCode(code)));
        String jsonCode = app.json("createCodes", "names", JsonArray.of(prefix + "json"))
            .getJsonArray("codes")
            .getString(0);
        names.add(enrol(fleet, names.size(), image -> image.setEnrolCode(jsonCode)));
        app.atEnd(
            enroller.approveWith(request ->
                Future.succeededFuture(EnrolmentDecision.approve(prefix + request.data())))
                ::cancel);
        names.add(
            enrol(fleet, names.size(), image -> image.setEnrollers(List.of("north"), "callback")));
        assertThat(names).endsWith(prefix + "java", prefix + "json", prefix + "callback");
      }
    }

    await(owner.suspendAll(names));
    await(owner.resumeAll(names.subList(1, names.size())));
    await(owner.removeAll(List.of(names.get(1))));
    List<EnrolledDevice> devices = await(owner.enrolledDevices("north"));
    // The hubs forget a removed device, so only the ledger lists it for certain.
    assertThat(warnings).noneMatch(warning -> warning.contains("enroller 'north'"));
    assertThat(devices).extracting(EnrolledDevice::name).containsExactlyElementsOf(names);
    assertThat(devices)
        .extracting(EnrolledDevice::state)
        .startsWith(MemberState.SUSPENDED, MemberState.REMOVED, MemberState.ACTIVE);
    await(owner.retireEnroller("north"));
    await(owner.sealEnroller("north", devices));
    assertThat(await(owner.enrollers()))
        .containsExactly(
            new EnrollerReport("north", "station", "registry", "acme/", 2, true, true, 1, 1));
    registry.forEach(jvm -> await(jvm.close()));
  }

  /** Starts a device from the image, and returns the name that it gets. */
  private static String enrol(Fleet fleet, int number, UnaryOperator<FencewireOptions> setting) {
    RemoteNode device = fleet.startRemote(setting
        .apply(Fleet.dialling(fleet.device("image", number), fleet.lastServer(fleet.hub())))
        .setName("station" + number));
    String name = device.enrolledName();
    await(device.close());
    return name;
  }
}
