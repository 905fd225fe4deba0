package io.fencewire.app.doctor;

import static io.fencewire.app.doctor.FindingKind.HUB_NEVER_SEEN;
import static io.fencewire.app.doctor.FindingKind.NOT_ADMITTED;
import static io.fencewire.app.doctor.FindingKind.NO_HUB_ROLE;
import static io.fencewire.app.doctor.FindingKind.ONE_HUB;
import static io.fencewire.app.doctor.FindingKind.ONE_HUB_ADDRESS;
import static io.fencewire.app.doctor.FindingKind.OPEN_INVITATION;
import static io.fencewire.app.doctor.FindingKind.POLICY_ALMOST_FULL;
import static io.fencewire.app.doctor.FindingKind.POLICY_FORMAT;
import static io.fencewire.app.doctor.FindingKind.PORT_NOT_ANNOUNCED;
import static io.fencewire.app.doctor.FindingKind.ROLE_ALL_RIGHTS;
import static io.fencewire.app.doctor.FindingKind.ROLE_READS_ALL;
import static io.fencewire.app.doctor.FindingKind.ROLE_READS_TOO_LITTLE;

import io.fencewire.peer.DialTarget;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.Role;
import io.fencewire.peer.RoleRights;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyEditor;
import io.fencewire.policy.PolicyEntry;
import io.fencewire.policy.PolicyUsage;
import io.fencewire.policy.RightPattern;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The checks of a private network's policy. They do no I/O. */
final class PolicyChecks {
  private static final int NAMED_MAX = 10;
  private static final String PRESENCE_RIGHTS =
      " --handle fencewire.presence --request fencewire.presence";

  private PolicyChecks() {}

  /** Checks that the node's own policy admits it. */
  static CheckOutcome membership(MemberStatus self) {
    return new CheckOutcome("membership")
        .addIf(
            self.state() == MemberState.UNKNOWN,
            NOT_ADMITTED,
            "This node has started, but no member has admitted it, so it can't exchange messages.",
            "Check that it reaches a hub or a peer; its log names the cause. If its member is pinned, the owner must add the node by its identity.",
            "fencewire member add IDENTITY MEMBER --role ROLE")
        .addIf(
            self.state() != MemberState.UNKNOWN && !self.isActive(),
            NOT_ADMITTED,
            "The owner has suspended or removed this node of member '" + self.name()
                + "', so it can't exchange messages.",
            "As the owner, look up its state. Resume a suspended node. A removed one needs a new data directory and a new invitation.",
            "fencewire member list");
  }

  /** The same for a node that gets its name from an enroller. */
  static CheckOutcome enrolment(MemberStatus self, boolean awaitsGrant) {
    return new CheckOutcome("membership")
        .addIf(
            awaitsGrant,
            NOT_ADMITTED,
            "This node has no name yet, so no member admits it. It keeps applying to its enroller.",
            "Its health cause 'enrolment' and its log have the last answer. See docs/reference/enrolment.md.")
        .addIf(
            !awaitsGrant && !self.isActive(),
            NOT_ADMITTED,
            "The owner has suspended or removed this enrolled node, or has sealed its enroller without it, so it can't exchange messages.",
            "As the owner, look up its state. Resume a suspended node. A removed one needs a new data directory and a new code.",
            "fencewire enroller grants ENROLLER");
  }

  /** Peers without a hub store and forward for each other, so they must read everything. */
  static CheckOutcome rights(Policy policy, String hubRole, boolean isOfPeers) {
    List<String> unpinned = members(policy, PolicyEntry::isInvitation);
    // Only a hub's command is printed for pasting: no policy shows whether devices share an
    // invitation.
    List<String> unpinnedHubs =
        members(policy, entry -> entry.isInvitation() && entry.member().role().equals(hubRole));
    CheckOutcome outcome = new CheckOutcome("policy")
        .addIf(
            policy.format() == 1,
            POLICY_FORMAT,
            "The policy has format 1, so every member can read every topic.",
            "As the owner, upgrade it while all nodes are online.",
            "fencewire network upgrade")
        .addIf(
            !unpinned.isEmpty(),
            OPEN_INVITATION,
            "Anybody who has the invitation of one of these members can still join: "
                + shown(unpinned) + ".",
            "As the owner, run 'fencewire member pin NAME...' for the members whose nodes have all joined. Don't pin an invitation that devices still need, such as one in a factory image, because they could never join. Give it a narrow role, and accept this finding.",
            unpinnedHubs.stream()
                .map(name -> "fencewire member pin " + name)
                .toArray(String[]::new));
    for (PolicyUsage usage : PolicyUsage.nearLimits(policy)) {
      outcome.addIf(
          true,
          POLICY_ALMOST_FULL,
          "The policy has " + usage.used() + " " + usage.unit() + ", and the limit is "
              + usage.limit() + ". At the limit, the owner can't add more.",
          "As the owner, remove what the network no longer needs, and prune the policy. Devices that an enroller admits take no space in it.",
          "fencewire network prune");
    }
    for (RoleRights role : policy.content().roles()) {
      List<String> holders = members(policy, entry -> entry.member().role().equals(role.name()));
      boolean readsAll = !holders.isEmpty() && policy.reads(role.name()).contains("*");
      boolean hasAll = readsAll && RightPattern.grantsAll(role, policy.reads(role.name()));
      boolean isForHubs =
          role.name().equals(hubRole) || role.name().equals(PolicyEditor.RELAY_ROLE);
      outcome
          .addIf(
              hasAll,
              ROLE_ALL_RIGHTS,
              "Role '" + role.name()
                  + "' has all rights, so one stolen key can read and forge every topic. Its members are: "
                  + shown(holders) + ".",
              "As the owner, give each member a role with only the topics that it needs. A hub needs only to read everything, and a peer without a hub must read everything too.",
              "fencewire role set ROLE --publish 'PATTERN'"
                  + (policy.format() == 1 ? "" : isOfPeers ? " --read '*'" : " --read 'PATTERN'")
                  + (isOfPeers ? PRESENCE_RIGHTS : ""),
              "fencewire member role MEMBER ROLE")
          .addIf(
              readsAll && !hasAll && !isForHubs && !isOfPeers && policy.format() > 1,
              ROLE_READS_ALL,
              "Role '" + role.name() + "' reads every topic.",
              "Unless its nodes must store every topic, as peers without a hub do, repeat its 'fencewire role set' with --read for each topic that it needs.");
    }
    return outcome;
  }

  /** Checks the rights in the network, and that this member's role lets it do what its preset says. */
  static CheckOutcome rights(Policy policy, ConfigurationFacts node, MemberStatus self) {
    boolean storesAll = node.hasPreset("peer") || node.hasPreset("hub");
    return rights(policy, node.hubRole(), node.hasPreset("peer"))
        .addIf(
            storesAll && self.isActive() && !policy.reads(self.role()).contains("*"),
            ROLE_READS_TOO_LITTLE,
            "This node is to store and forward every topic, but its role '" + self.role()
                + "' may not read all of them. So it acts as an edge node, and depends on a hub.",
            "As the owner, repeat that role's 'fencewire role set' with --read '*'.");
  }

  /** Checks the hubs of a network, and that the policy announces the port of this hub if it is the only one. */
  static CheckOutcome ofHub(
      Policy policy, ConfigurationFacts node, MemberStatus hub, @Nullable Integer metHubs) {
    String role = node.hubRole();
    int port = node.options().server().listen().port();
    List<DialTarget> announced = policy.bootstrap();
    // NAT or a proxy may forward another port, which no node can see. So this is only a note.
    return hubs(policy, role, hub, metHubs)
        .addIf(
            hub.role().equals(role)
                && hubCount(policy, role) == 1
                && (metHubs == null || metHubs < 2)
                && node.options().roles().contains(Role.SERVER)
                && !announced.isEmpty()
                && announced.stream().noneMatch(one -> one.isWebSocket() || one.port() == port),
            PORT_NOT_ANNOUNCED,
            "The only hub has listen.port = " + port + ", but the policy announces "
                + shown(announced.stream().map(String::valueOf).toList())
                + ". Nodes reach it there only if NAT or a proxy forwards the connection.",
            "If nothing forwards it, set listen.port (--listen) to the announced port.");
  }

  /**
   * Checks a network that depends on hubs.
   *
   * @param hub the member of the checked node, if that is a hub
   * @param metHubs how many hubs a running node knows, with itself; null for a node that does not run
   */
  static CheckOutcome hubs(
      Policy policy, String role, @Nullable MemberStatus hub, @Nullable Integer metHubs) {
    long listed = hubCount(policy, role);
    List<String> commands = new ArrayList<>();
    if (policy.content().roles().stream().noneMatch(one -> one.name().equals(role))) {
      commands.add("fencewire role set " + role + (policy.format() == 1 ? "" : " --read '*'")
          + PRESENCE_RIGHTS);
    }
    commands.add("fencewire member role " + (hub == null ? "MEMBER" : hub.name()) + " " + role);
    String freeName = IntStream.iterate(2, number -> number + 1)
        .mapToObj(number -> "hub" + number)
        .filter(name -> policy.content().entries().stream()
            .noneMatch(entry -> entry.member().name().equals(name)))
        .findFirst()
        .orElseThrow();
    String firstAddress =
        policy.bootstrap().stream().map(String::valueOf).findFirst().orElse("");
    return new CheckOutcome("hubs")
        .addIf(
            listed == 0 || (hub != null && !hub.role().equals(role)),
            NO_HUB_ROLE,
            (listed == 0 ? "No member has" : "This hub lacks") + " the role '" + role
                + "', by which devices find their hubs and count copies.",
            "As the owner, give each hub that role. If a hub also publishes or handles requests, add those rights to the role first.",
            commands.toArray(String[]::new))
        .addIf(
            listed == 1 && (metHubs == null || metHubs < 2),
            ONE_HUB,
            "Only one hub is known, so the network stops while it is down, and its messages may have no other copy.",
            "As the owner, invite a second hub. Start it on another machine, with the first hub's configuration.",
            "fencewire member invite " + freeName + " --role " + role + " > " + freeName + ".txt")
        .addIf(
            policy.bootstrap().size() == 1 && (listed > 1 || (metHubs != null && metHubs > 1)),
            ONE_HUB_ADDRESS,
            "The network has several hubs, but announces only the address " + firstAddress
                + ". While that hub is down, new nodes and the owner's commands reach none, and devices may not either.",
            "As the owner, announce the address of each hub. If that one host name leads to all hubs, accept this finding.",
            "fencewire network bootstrap " + firstAddress + " HOST:PORT")
        .addIf(
            hub != null && metHubs != null && metHubs < listed,
            HUB_NEVER_SEEN,
            "The policy has " + listed + " keys with the role '" + role
                + "', but this node knows a hub for only " + metHubs + " of them.",
            "Start the missing hub with its invitation, or remove its member. This command shows which member has no node.",
            "fencewire member list");
  }

  /** The number of active keys with a role. Several hubs may share the key of one invitation. */
  static long hubCount(Policy policy, String role) {
    return policy.content().entries().stream()
        .map(PolicyEntry::member)
        .filter(member -> member.isActive() && member.role().equals(role))
        .count();
  }

  private static List<String> members(Policy policy, Predicate<PolicyEntry> condition) {
    return policy.content().entries().stream()
        .filter(condition)
        .map(PolicyEntry::member)
        .filter(MemberStatus::isActive)
        .map(MemberStatus::name)
        .distinct()
        .sorted()
        .toList();
  }

  private static String shown(List<String> names) {
    return names.stream().limit(NAMED_MAX).collect(Collectors.joining(", "))
        + (names.size() > NAMED_MAX ? " and " + (names.size() - NAMED_MAX) + " more" : "");
  }
}
