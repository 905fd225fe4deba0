package io.fencewire.app.cli;

import io.fencewire.NetworkOwner;
import io.fencewire.api.HeldBackReport;
import io.fencewire.api.NetworkReport;
import io.fencewire.api.OwnerOptions;
import io.fencewire.common.AtomicFiles;
import io.fencewire.common.PrivateFiles;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Invitation;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyEditor;
import io.fencewire.policy.RightPattern;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code fencewire member}: invites, lists and removes the members of a private network. */
@Command(
    name = "member",
    description = {
      "Invites, lists and removes the members of a private network.",
      "Like 'role' and 'network', it edits the policy, the signed list of roles and members. A change returns when one member's node has stored the new version, and the nodes then pass that on. A command also succeeds without reaching a node with --offline, or if it adds a member or a role, or sets the addresses, before any node is known. It then says that no member has the change yet."
    },
    mixinStandardHelpOptions = true)
public final class MemberCommand {
  static final String PASSWORD_ADVICE =
      "An invitation is a password: anybody who has it can join, until 'fencewire member pin' ends it. It can't be shown again.";

  private static final String DEFAULT_ROLE =
      "A network that 'init' has created needs it. In others the default is ${DEFAULT-VALUE}, with all rights.";
  private static final String WHO = "A member's name, or the whole identity of one of its nodes.";

  @Command(
      name = "invite",
      description = {
        "Adds members with one change of the policy, and prints their invitations. Any number of nodes can join with an invitation.",
        "Standard output has nothing else, so INVITATION=$(fencewire member invite anna --role device) works. With several names, each line has a name, a space and its invitation."
      },
      mixinStandardHelpOptions = true)
  void invite(
      @Mixin OwnerPeersMixin owner,
      @Parameters(
              arity = "1..*",
              split = ",",
              paramLabel = "NAME",
              description = "The members' names.")
          List<String> typed,
      @Option(
              names = "--role",
              paramLabel = "ROLE",
              defaultValue = PolicyEditor.MEMBER_ROLE,
              description = "Their role. " + DEFAULT_ROLE)
          String role,
      @Option(
              names = "--out",
              paramLabel = "DIR",
              description =
                  "Write each invitation to DIR/NAME.txt, which only you can read, and print the files' names. It overwrites no file.")
          @Nullable
          Path out,
      @Option(names = "--offline", description = OwnerPeersMixin.OFFLINE) boolean offline)
      throws IOException {
    List<String> names =
        typed.stream().map(name -> PolicyEditor.memberName(name)).toList();
    Set<String> seen = new HashSet<>();
    for (String name : names) {
      // Many file systems ignore the case.
      if (!seen.add(out == null ? name : name.toLowerCase(Locale.ROOT))) {
        throw new IllegalArgumentException("the name '" + name + "' is given twice");
      }
      if (out != null && name.contains("/")) {
        throw new IllegalArgumentException(
            "--out can't name a file after '" + name + "'; leave it out");
      }
      if (out != null && Files.exists(owner.resolve(out).resolve(name + ".txt"))) {
        throw new IllegalArgumentException(out.resolve(name + ".txt")
            + " exists already; move it away, or give --out another directory");
      }
    }
    if (out != null) {
      makeWritable(owner.resolve(out));
    }
    List<String> invitations =
        owner.run(owner.options().setOffline(offline), network -> network.inviteAll(names, role));
    if (out != null) {
      saveDespiteSignal(owner, out, names, invitations);
    } else if (names.size() == 1) {
      owner.print(invitations.get(0));
    } else {
      printNamed(owner, names, invitations);
    }
    advise(
        owner,
        invitations.get(0),
        role,
        role.equals(Policy.APPLICANT_ROLE)
            ? "This invitation only permits to apply to an enroller, so it may go into a factory image."
            : PASSWORD_ADVICE);
  }

  private static void makeWritable(Path directory) throws IOException {
    try {
      if (!Files.isDirectory(directory)) {
        PrivateFiles.createDirectories(directory);
      }
    } catch (FileAlreadyExistsException file) {
      throw new IllegalArgumentException(
          "--out: " + directory + " is a file; expected a directory", file);
    } catch (IOException problem) {
      throw new IOException("can't create " + directory + " (--out): " + problem, problem);
    }
    if (!Files.isWritable(directory)) {
      throw new IOException("can't write to " + directory + " (--out)");
    }
  }

  /** The members exist by now, so Ctrl-C waits until their invitations are saved. */
  private static void saveDespiteSignal(
      OwnerFolderMixin owner, Path out, List<String> names, List<String> invitations)
      throws IOException {
    CompletableFuture<Boolean> saved = new CompletableFuture<>();
    Runtime.getRuntime()
        .addShutdownHook(new Thread(
            () -> saved.completeOnTimeout(false, 1, TimeUnit.MINUTES).join(),
            "saving invitations"));
    try {
      save(owner, out, names, invitations);
    } finally {
      saved.complete(true);
    }
  }

  /** An invitation can't be shown again, so those that can't be saved are printed. */
  private static void save(
      OwnerFolderMixin owner, Path out, List<String> names, List<String> invitations)
      throws IOException {
    for (int i = 0; i < names.size(); i++) {
      Path file = out.resolve(names.get(i) + ".txt").normalize();
      try {
        AtomicFiles.replace(
            owner.resolve(file), (invitations.get(i) + "\n").getBytes(StandardCharsets.US_ASCII));
      } catch (IOException problem) {
        printNamed(owner, names.subList(i, names.size()), invitations.subList(i, names.size()));
        throw UnfinishedCommandException.incomplete(
            "all members are added, but " + file + " can't be written (" + problem
                + "). The invitations that are not saved are on standard output",
            problem);
      }
      owner.print(file.toString());
    }
  }

  private static void printNamed(
      OwnerFolderMixin owner, List<String> names, List<String> invitations) {
    for (int i = 0; i < names.size(); i++) {
      owner.print(names.get(i) + " " + invitations.get(i));
    }
  }

  @Command(
      name = "add",
      description =
          "Adds one node by its identity, and prints an invitation that works only with its key. To add a device to a pinned member, give that member's name and role.",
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
              description = "Its role. " + DEFAULT_ROLE)
          String role,
      @Option(names = "--offline", description = OwnerPeersMixin.OFFLINE) boolean offline,
      @Option(names = "--force", description = OwnerPeersMixin.REVIVE) boolean force)
      throws IOException {
    PeerId node = PeerId.parse(identity.strip());
    String invitation = owner.run(
        owner.options().setOffline(offline).setForce(force),
        network -> network.add(node, name, role));
    owner.print(invitation);
    advise(
        owner,
        invitation,
        role,
        "This invitation has no secret. It works only with the key of " + node.brief() + ".");
  }

  private static void advise(
      OwnerFolderMixin owner, String invitation, String role, String advice) {
    if (Invitation.parse(invitation, Invitation.Kind.INVITATION).policy().size() > 0) {
      owner
          .line()
          .getErr()
          .println("No member has the new policy yet, so the invitation carries it.");
    }
    owner.line().getErr().println(advice);
    try {
      if (owner.run(new OwnerOptions(), NetworkOwner::roles).stream()
          .anyMatch(one -> one.getRights().name().equals(role.strip())
              && RightPattern.grantsAll(one.getRights(), one.getRead().orElseThrow()))) {
        owner
            .line()
            .getErr()
            .println(
                "warning: role '" + role
                    + "' has all rights, so one stolen key can read and publish on every topic. "
                    + "Give --role a narrower one from 'fencewire role list', or change it later with 'fencewire member role NAME ROLE'");
      }
    } catch (IOException problem) { // the change has succeeded
      owner
          .line()
          .getErr()
          .println("warning: can't read the role's rights: " + problem.getMessage());
    }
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
      description =
          "Ends the invitations of members, so that no further node can join with them. The nodes that have used them stay members. If one member can't be pinned, none is.",
      mixinStandardHelpOptions = true)
  void pin(
      @Mixin OwnerPeersMixin owner,
      @Parameters(
              arity = "1..*",
              split = ",",
              paramLabel = "NAME",
              description = "The members' names.")
          List<String> names,
      @Option(
              names = "--force",
              description =
                  "Proceed although a replica is silent, or no node has used the invitation.")
          boolean force)
      throws IOException {
    owner.change(
        names.size() == 1
            ? "the invitation of " + names.get(0) + " has ended"
            : "the invitations of " + names.size() + " members have ended",
        owner.options().setForce(force),
        network -> network.pinAll(names));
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
      description =
          "Closes a member's connections, and refuses new ones. Its messages stay valid. A name stands for all nodes of the member.",
      mixinStandardHelpOptions = true)
  void suspend(
      @Mixin OwnerPeersMixin owner,
      @Parameters(arity = "0..*", paramLabel = "NAME|IDENTITY", description = WHO) @Nullable
          List<String> typed,
      @Option(names = "--from", paramLabel = "FILE", description = ListFile.NAMES) @Nullable
          Path file,
      @Option(names = "--force", description = OwnerPeersMixin.REVIVE) boolean force)
      throws IOException {
    List<String> who = ListFile.names(typed, file == null ? null : owner.resolve(file));
    owner.change(
        subject(
            who, who.size() == 1 && owner.isRemoved(who.get(0)) ? "stays removed" : "is suspended"),
        owner.options().setForce(force),
        network -> network.suspendAll(who));
  }

  @Command(name = "resume", description = "Ends a suspension.", mixinStandardHelpOptions = true)
  void resume(
      @Mixin OwnerPeersMixin owner,
      @Parameters(arity = "0..*", paramLabel = "NAME|IDENTITY", description = WHO) @Nullable
          List<String> typed,
      @Option(names = "--from", paramLabel = "FILE", description = ListFile.NAMES) @Nullable
          Path file,
      @Option(
              names = "--force",
              description =
                  "Also bring back a removed member or node. All that it has signed is valid again.")
          boolean force)
      throws IOException {
    List<String> who = ListFile.names(typed, file == null ? null : owner.resolve(file));
    owner.change(
        subject(who, "is active"),
        owner.options().setForce(force),
        network -> network.resumeAll(who));
  }

  @Command(
      name = "remove",
      description =
          "Removes a member. Its messages that other nodes hold stay valid, and all others are revoked. It takes one node too. It prints which nodes answered, and how many batches of messages stay valid. It exits with 1 if a replica was unreachable.",
      mixinStandardHelpOptions = true)
  void remove(
      @Mixin OwnerPeersMixin owner,
      @Parameters(arity = "0..*", paramLabel = "NAME|IDENTITY", description = WHO) @Nullable
          List<String> typed,
      @Option(names = "--from", paramLabel = "FILE", description = ListFile.NAMES) @Nullable
          Path file,
      @Option(names = "--force", description = OwnerPeersMixin.FORCE) boolean force,
      @Option(names = "--purge", description = "Revoke all its messages, also the earlier ones.")
          boolean purge)
      throws IOException {
    List<String> who = ListFile.names(typed, file == null ? null : owner.resolve(file));
    owner.change(
        subject(who, "is removed") + (purge ? ", and its messages are purged" : ""),
        owner.options().setForce(force).setPurge(purge),
        network -> network.removeAll(who));
  }

  @Command(
      name = "held",
      description =
          "Lists the held-back messages: revoked ones that replicas still store, and that you can approve. It exits with 1 if the list may be incomplete.",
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
              description =
                  "The fingerprint that 'member held' has last printed, to approve its whole list, or the hashes of batches in that list.")
          List<String> hashes)
      throws IOException {
    owner.change(
        "approved", owner.options(), network -> network.approve(hashes.toArray(String[]::new)));
  }

  private static String subject(List<String> members, String predicate) {
    long count = members.stream().distinct().count();
    return (count == 1 ? members.get(0) : "each of " + count + " members") + " " + predicate;
  }
}
