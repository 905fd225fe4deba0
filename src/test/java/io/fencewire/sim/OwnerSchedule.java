package io.fencewire.sim;

import io.fencewire.api.HeldBackReport;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.OwnerReport;
import io.fencewire.api.SilentReplicaException;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleRights;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.PolicyEditor;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Issuer;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Random commands of an owner against a model, while devices publish. docs/internals/testing.md states the rules, M9 to M12. */
public final class OwnerSchedule implements Schedule {
  private static final int COMMANDS = 12;
  private static final int DEVICES = 3;

  private enum Command {
    REINVITE,
    PIN,
    SUSPEND,
    RESUME,
    REVIVE,
    NARROW,
    GRANT,
    REMOVE,
    PURGE,
    APPROVE,
    CLOSE_ROLE,
    OPEN_ROLE
  }

  /** An invitation or a listed node in the model. */
  private static final class Grant {
    private final String name;
    private String role;
    private MemberState state;

    private Grant(String name, String role, MemberState state) {
      this.name = name;
      this.role = role;
      this.state = state;
    }
  }

  @Override
  public String name() {
    return "owner";
  }

  @Override
  public @Nullable Violation run(Choices choices, Trace trace) {
    World world = new World(choices, trace);
    Course course = new Course(world);
    for (int left = COMMANDS; left > 0 && world.violation() == null; left--) {
      course.step();
    }
    return world.violation();
  }

  private static final class Course {
    private final World world;
    private final Choices choices;
    private final int format;
    private final OwnedFleet fleet;
    private final List<OwnedFleet.Device> devices = new ArrayList<>();
    private final Map<PeerId, Grant> grants = new LinkedHashMap<>();
    private final List<String> steps = new ArrayList<>();

    private Course(World world) {
      this.world = world;
      choices = world.choices();
      format = 1 + choices.pick(2);
      fleet = new OwnedFleet(world, format, DEVICES);
      int invitation = invite();
      while (devices.size() < DEVICES) {
        OwnedFleet.Device device = fleet.add(choices.oneIn(2) ? invitation : invite());
        devices.add(device);
        device.host.start();
      }
      fleet.run(3);
    }

    private int invite() {
      Grant grant = new Grant(
          "m" + steps.size(),
          choices.oneIn(4) ? PolicyEditor.RELAY_ROLE : OwnedFleet.TILL,
          MemberState.ACTIVE);
      steps.add("invite " + grant.name + " " + grant.role);
      int key = fleet.invite(grant.name, grant.role);
      grants.put(new ToyIdentity(key).peerId(), grant);
      return key;
    }

    private static Issuer issuer(OwnedFleet.Device device) {
      return Issuer.of(new ToyIdentity(device.invitation).peerId());
    }

    private Grant grantOf(PeerId node, @Nullable Issuer issuer) {
      return grants.get(issuer == null || grants.containsKey(node) ? node : issuer.key());
    }

    private void list(OwnedFleet.Device device) {
      Grant old = grantOf(device.identity(), issuer(device));
      grants.putIfAbsent(device.identity(), new Grant(old.name, old.role, old.state));
    }

    private void step() {
      OwnedFleet.Device device = devices.get(choices.pick(DEVICES));
      Grant grant = grantOf(device.identity(), issuer(device));
      Command command = grant.state == MemberState.REMOVED && choices.oneIn(2)
          ? Command.REINVITE
          : Command.values()[choices.pick(Command.values().length)];
      if (command == Command.REINVITE) {
        reinvite(device);
        return;
      }
      boolean isByName = command == Command.PIN || (command != Command.REVIVE && choices.oneIn(2));
      steps.add(command + " " + (isByName ? grant.name : device.host + " of " + grant.name));
      Set<Batch> wereVoid =
          batches().filter(fleet.hub.state.current()::isVoid).collect(Collectors.toSet());
      devices.forEach(one -> one.order(0));
      for (int i = 1; i <= 10; i++) {
        device.order(i * 300L * SimNet.MILLI);
      }
      Future<OwnerReport> result =
          execute(command, isByName ? grant.name : device.identity().toString());
      boolean isDone = result.succeeded() || result.cause() instanceof SilentReplicaException;
      if (!isDone
          && !String.valueOf(result.cause())
              .matches(
                  ".*(nothing was changed|is removed;|no open invitation|no further node).*")) {
        fail("crash", "the command fails: " + result);
      }
      List<Grant> meant =
          isDone ? update(command, device, isByName ? grant.name : null) : List.of();
      reconnect();
      check(command, meant, wereVoid);
    }

    private void reinvite(OwnedFleet.Device device) {
      if (!grants.containsKey(device.identity())) {
        device.invitation = invite();
        steps.add("move " + device.host);
        device.host.crash(false);
        device.host.start();
        fleet.run(3);
      }
    }

    private void reconnect() {
      for (OwnedFleet.Device device : devices) {
        if (!device.host.isConnectedTo(fleet.hub.host.node)) {
          ReplicaApp app = device.host.app();
          app.after(
              0,
              () -> app.peers()
                  .connect(SimNet.address(0).toString())
                  .onFailure(problem -> device.host.note(() -> "is refused")));
        }
      }
      fleet.run(4);
    }

    private Future<OwnerReport> execute(Command command, String who) {
      HeldBackReport held = command == Command.APPROVE
          ? fleet.command(new OwnerOptions(), session -> session.heldBack(who)).result()
          : null;
      return fleet.command(
          new OwnerOptions().setForce(command == Command.REVIVE).setPurge(command == Command.PURGE),
          session -> switch (command) {
            case PIN -> session.pin(List.of(who));
            case SUSPEND -> session.suspend(who);
            case RESUME, REVIVE -> session.resume(who);
            case NARROW -> session.assign(who, PolicyEditor.RELAY_ROLE);
            case GRANT -> session.assign(who, OwnedFleet.TILL);
            case REMOVE, PURGE -> session.remove(who);
            case APPROVE -> session.approve(List.of(held.fingerprint()));
            case CLOSE_ROLE, OPEN_ROLE ->
              session.changeRole(
                  OwnedFleet.TILL,
                  draft -> draft.setRole(new RoleRights(
                      OwnedFleet.TILL,
                      command == Command.OPEN_ROLE ? List.of(OwnedFleet.ORDERS) : List.of(),
                      List.of(),
                      List.of())));
            case REINVITE -> throw new AssertionError();
          });
    }

    /** Applies a command to the model. Returns the grants that it has named. */
    private List<Grant> update(Command command, OwnedFleet.Device device, @Nullable String name) {
      if (command == Command.CLOSE_ROLE || command == Command.OPEN_ROLE) {
        return grants.values().stream()
            .filter(one -> one.role.equals(OwnedFleet.TILL) && one.state != MemberState.REMOVED)
            .toList();
      }
      if (command == Command.PIN) {
        devices.stream().filter(one -> one.invitation == device.invitation).forEach(this::list);
        grants.remove(issuer(device).key());
      } else if (name == null && command != Command.APPROVE) {
        list(device);
      }
      List<Grant> meant = name == null
          ? List.of(grantOf(device.identity(), issuer(device)))
          : grants.values().stream().filter(one -> one.name.equals(name)).toList();
      List<Grant> present = meant.stream()
          .filter(one -> one.state != MemberState.REMOVED || command == Command.REVIVE)
          .toList();
      for (Grant grant : present) {
        switch (command) {
          case SUSPEND -> grant.state = MemberState.SUSPENDED;
          case RESUME, REVIVE -> grant.state = MemberState.ACTIVE;
          case NARROW -> grant.role = PolicyEditor.RELAY_ROLE;
          case GRANT -> grant.role = OwnedFleet.TILL;
          case REMOVE, PURGE -> grant.state = MemberState.REMOVED;
          default -> {}
        }
      }
      return present.isEmpty() ? meant : present;
    }

    private Stream<Batch> batches() {
      return Stream.concat(devices.stream(), Stream.of(fleet.hub))
          .flatMap(one -> one.orders().stream())
          .distinct();
    }

    private boolean hasWarned(String phrase) {
      return fleet.warnings.stream().anyMatch(text -> text.contains(phrase));
    }

    private void check(Command command, List<Grant> meant, Set<Batch> wereVoid) {
      Authorizer policy = fleet.hub.state.current();
      Set<Batch> copied = Set.copyOf(fleet.hub.orders());
      boolean mayRevive =
          EnumSet.of(Command.REVIVE, Command.GRANT, Command.APPROVE, Command.OPEN_ROLE)
                  .contains(command)
              && hasWarned("valid again");
      for (Batch batch : batches().toList()) {
        Grant grant = grantOf(batch.log().author(), batch.issuer());
        boolean isMeant = grant != null && meant.contains(grant);
        boolean isPurged = command == Command.PURGE && isMeant;
        boolean isVoid = policy.isVoid(batch);
        if (isVoid && copied.contains(batch) && !wereVoid.contains(batch) && !isPurged) {
          fail("M9", batch + " has become void");
        } else if (!isVoid
            && wereVoid.contains(batch)
            && !(mayRevive && (isMeant || command == Command.APPROVE))) {
          fail("M10", batch + " is revived");
        } else if (!isVoid && isPurged && copied.contains(batch)) {
          fail("M11", batch + " has survived a purge");
        }
      }
      for (OwnedFleet.Device device : devices) {
        Grant grant = grantOf(device.identity(), issuer(device));
        MemberStatus status = policy.member(device.identity(), issuer(device));
        if (!status.equals(new MemberStatus(grant.name, grant.role, grant.state))) {
          fail("M12", device.host + " is " + status);
        }
      }
    }

    private void fail(String rule, String problem) {
      world.fail(
          rule, problem + ", in format " + format + " after " + steps + " with " + fleet.warnings);
    }
  }
}
