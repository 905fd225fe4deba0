package io.fencewire.app.cli;

import io.fencewire.NetworkOwner;
import io.fencewire.api.HeldBackReport;
import io.fencewire.api.NetworkReport;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Invitation;
import io.fencewire.policy.PolicyEditor;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code fencewire member}: invites, lists and removes the members of a private network. */
@Command(
    name = "member",
    description = "Invites, lists and removes the members of a private network.",
    mixinStandardHelpOptions = true)
public final class MemberCommand {
  static final String PASSWORD_ADVICE =
      "An invitation is a password: anybody who has it can join, until 'fencewire member pin' ends it. It can't be shown again.";

  private static final String WHO = "A member's name, or the whole identity of one of its nodes.";

  @Command(
      name = "invite",
      description =
          "Adds a member, and prints its invitation. Any number of nodes can join with it.",
      mixinStandardHelpOptions = true)
  void invite(
      @Mixin OwnerPeersMixin owner,
      @Parameters(index = "0", paramLabel = "NAME", description = "The member's name.") String name,
      @Option(
              names = "--role",
              paramLabel = "ROLE",
              defaultValue = PolicyEditor.MEMBER_ROLE,
              description = "Its role. Default: ${DEFAULT-VALUE}, with all rights.")
          String role,
      @Option(names = "--offline", description = OwnerPeersMixin.OFFLINE) boolean offline)
      throws IOException {
    print(
        owner,
        owner.run(owner.options().setOffline(offline), network -> network.invite(name, role)),
        PASSWORD_ADVICE);
  }

  @Command(
      name = "add",
      description =
          "Adds one node by its identity, and prints an invitation that works only with its key.",
      mixinStandardHelpOptions = true)
  void add(
      @Mixin OwnerPeersMixin owner,
      @Parameters(
              index = "0",
              paramLabel = "IDENTITY",
              description = "The node's identity, as 'fencewire keygen' prints it.")
          String identity,
      @Parameters(
              index = "1",
              paramLabel = "NAME",
              description = "The name of a new member, or of a pinned one.")
          String name,
      @Option(
              names = "--role",
              paramLabel = "ROLE",
              defaultValue = PolicyEditor.MEMBER_ROLE,
              description = "Its role. Default: ${DEFAULT-VALUE}, with all rights.")
          String role,
      @Option(names = "--offline", description = OwnerPeersMixin.OFFLINE) boolean offline,
      @Option(names = "--force", description = OwnerPeersMixin.REVIVE) boolean force)
      throws IOException {
    PeerId node = PeerId.parse(identity.strip());
    print(
        owner,
        owner.run(
            owner.options().setOffline(offline).setForce(force),
            network -> network.add(node, name, role)),
        "This invitation has no secret. It works only with the key of " + node.brief() + ".");
  }

  private static void print(OwnerFolderMixin owner, String invitation, String advice) {
    owner.print(invitation);
    if (Invitation.parse(invitation, Invitation.Kind.INVITATION).policy().size() > 0) {
      owner
          .line()
          .getErr()
          .println("No member has the new policy yet, so the invitation carries it.");
    }
    owner.line().getErr().println(advice);
  }

  @Command(
      name = "list",
      description =
          "Lists the members and their nodes, with the policy version of each node that answers.",
      mixinStandardHelpOptions = true)
  void list(
      @Mixin OwnerPeersMixin owner,
      @Option(names = "--offline", description = "Dial nobody, and list what the directory knows.")
          boolean offline,
      @Option(names = "--json", description = "Print it as JSON.") boolean json)
      throws IOException {
    NetworkReport report = owner.run(owner.options().setOffline(offline), NetworkOwner::list);
    int format = owner.run(owner.options(), NetworkOwner::format);
    owner.print(
        json
            ? OwnerReportFormatter.membersJson(report, format)
            : OwnerReportFormatter.members(report, format, !offline));
  }

  @Command(
      name = "pin",
      description = "Ends a member's invitation. The nodes that have used it stay members.",
      mixinStandardHelpOptions = true)
  void pin(
      @Mixin OwnerPeersMixin owner,
      @Parameters(index = "0", paramLabel = "NAME", description = "The member's name.") String name,
      @Option(
              names = "--force",
              description =
                  "Proceed although a replica is silent, or no node has used the invitation.")
          boolean force)
      throws IOException {
    owner.change(
        "the invitation of " + name + " has ended",
        owner.options().setForce(force),
        network -> network.pin(name));
  }

  @Command(
      name = "role",
      description = "Gives a member another role. Its earlier messages stay valid.",
      mixinStandardHelpOptions = true)
  void role(
      @Mixin OwnerPeersMixin owner,
      @Parameters(index = "0", paramLabel = "NAME|IDENTITY", description = WHO) String who,
      @Parameters(index = "1", paramLabel = "ROLE", description = "The new role.") String role,
      @Option(names = "--force", description = OwnerPeersMixin.FORCE) boolean force,
      @Option(names = "--purge", description = OwnerPeersMixin.PURGE) boolean purge)
      throws IOException {
    owner.change(
        who + " has role " + role,
        owner.options().setForce(force).setPurge(purge),
        network -> network.assign(who, role));
  }

  @Command(
      name = "suspend",
      description = "Closes a member's connections, and refuses new ones. Its messages stay valid.",
      mixinStandardHelpOptions = true)
  void suspend(
      @Mixin OwnerPeersMixin owner,
      @Parameters(index = "0", paramLabel = "NAME|IDENTITY", description = WHO) String who,
      @Option(names = "--force", description = OwnerPeersMixin.REVIVE) boolean force)
      throws IOException {
    owner.change(
        who + (owner.isRemoved(who) ? " stays removed" : " is suspended"),
        owner.options().setForce(force),
        network -> network.suspend(who));
  }

  @Command(name = "resume", description = "Ends a suspension.", mixinStandardHelpOptions = true)
  void resume(
      @Mixin OwnerPeersMixin owner,
      @Parameters(index = "0", paramLabel = "NAME|IDENTITY", description = WHO) String who,
      @Option(
              names = "--force",
              description =
                  "Also bring back a removed member. All that it has signed is valid again.")
          boolean force)
      throws IOException {
    owner.change(
        who + " is active", owner.options().setForce(force), network -> network.resume(who));
  }

  @Command(
      name = "remove",
      description =
          "Removes a member. Its messages that other nodes hold stay valid, and all others are revoked.",
      mixinStandardHelpOptions = true)
  void remove(
      @Mixin OwnerPeersMixin owner,
      @Parameters(index = "0", paramLabel = "NAME|IDENTITY", description = WHO) String who,
      @Option(names = "--force", description = OwnerPeersMixin.FORCE) boolean force,
      @Option(names = "--purge", description = "Revoke all its messages, also the earlier ones.")
          boolean purge)
      throws IOException {
    owner.change(
        who + " is removed" + (purge ? ", and its messages are purged" : ""),
        owner.options().setForce(force).setPurge(purge),
        network -> network.remove(who));
  }

  @Command(
      name = "held",
      description =
          "Lists the revoked messages that replicas hold back. It exits with 1 if the list may be incomplete.",
      mixinStandardHelpOptions = true)
  int held(
      @Mixin OwnerPeersMixin owner,
      @Parameters(
              index = "0",
              arity = "0..1",
              paramLabel = "NAME|IDENTITY",
              description = WHO + " Default: all.")
          @Nullable
          String who,
      @Option(names = "--json", description = "Print it as JSON, with whole bodies in base64.")
          boolean json)
      throws IOException {
    HeldBackReport report = owner.run(
        owner.options(), network -> who == null ? network.heldBack() : network.heldBack(who));
    owner.print(json ? OwnerReportFormatter.heldJson(report) : OwnerReportFormatter.held(report));
    return report.isComplete() ? 0 : 1;
  }

  @Command(
      name = "approve",
      description = "Makes held-back messages valid.",
      mixinStandardHelpOptions = true)
  void approve(
      @Mixin OwnerPeersMixin owner,
      @Parameters(
              arity = "1..*",
              split = ",",
              paramLabel = "HASH",
              description = "The fingerprint of the last list of 'member held', or batches in it.")
          List<String> hashes)
      throws IOException {
    owner.change(
        "approved", owner.options(), network -> network.approve(hashes.toArray(String[]::new)));
  }
}
