package io.fencewire.app.doctor;

import io.fencewire.common.PrivateFiles;
import io.fencewire.options.AdminOptions;
import io.fencewire.options.NodeOptions;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.KnownHub;
import io.fencewire.policy.MemberNode;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.PolicyUsage;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.KeyFile;
import io.fencewire.protocol.identity.MemberMarker;
import io.fencewire.service.members.MembershipFile;
import io.fencewire.service.members.MembershipFolder;
import io.fencewire.service.members.OwnerStore;
import io.fencewire.service.members.StoredPolicyReader;
import io.fencewire.storage.journal.JournalOptions;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gathers the facts that are in a node's or an owner's files, and runs their checks. It writes nothing. The methods block. */
public final class NodeInspector {
  private NodeInspector() {}

  /**
   * Checks a node by its settings and its files.
   *
   * @param owner the owner's directory, whose policy counts while the node has none
   */
  public static List<CheckOutcome> ofConfiguration(ConfigurationFacts node, @Nullable Path owner) {
    Path directory = node.options().memberFolder();
    boolean isMember =
        node.settings().isMember() || !Files.notExists(directory.resolve(MembershipFile.NAME));
    List<CheckOutcome> outcomes = withoutPolicy(node, isMember);
    try {
      PolicyState state = storedPolicy(directory);
      outcomes.addAll(
          isMember && owner != null && policyOf(state) == null
              ? ofOwnersPolicy(owner, node.hubRole())
              : ofPolicy(node, isMember, state, null));
      outcomes.add(membership(isMember, state));
      outcomes.add(key(node.options(), state));
    } catch (IOException problem) {
      Stream.of("membership", "policy", "hubs", "key")
          .forEach(name -> outcomes.add(CheckOutcome.unknown(name, problem)));
    }
    Stream.of("connections", "heap", "health", "peer-clocks", "clock")
        .forEach(name -> outcomes.add(CheckOutcome.skipped(name, "it needs a running node")));
    return outcomes;
  }

  /** Reports the problems for which the admin port would not open. */
  public static CheckOutcome ofAdminFiles(List<String> problems) {
    CheckOutcome outcome = new CheckOutcome("admin-files");
    problems.forEach(problem -> addUnusable(outcome, problem));
    return outcome;
  }

  /** Checks the settings, the disk and the policy of a node in this JVM. In an open network, {@code state} is null. */
  public static List<CheckOutcome> ofRunningNode(
      ConfigurationFacts node, @Nullable PolicyState state) {
    List<CheckOutcome> outcomes = withoutPolicy(node, state != null);
    outcomes.add(membership(state != null, state));
    outcomes.addAll(ofPolicy(
        node, state != null, state, state == null ? null : metHubs(state, node.hubRole())));
    return outcomes;
  }

  /** Checks the policy in an owner's directory. */
  public static List<CheckOutcome> ofOwnersPolicy(Path owner, String hubRole) throws IOException {
    Policy policy = policyOf(storedPolicy(owner));
    if (policy == null) {
      throw new IOException(owner + " has no policy; restore the directory from a backup");
    }
    return List.of(
        PolicyChecks.rights(policy, hubRole, false),
        PolicyChecks.hubCount(policy, hubRole) == 0
            ? CheckOutcome.skipped(
                "hubs",
                "no member has the role '" + hubRole
                    + "'; if the network has hubs, check one of them")
            : PolicyChecks.hubs(policy, hubRole, null, null));
  }

  /** Checks that a running enroller has serials left. */
  public static CheckOutcome ofEnroller(int grants, int limit) {
    return new CheckOutcome("enroller")
        .addIf(
            new PolicyUsage("grants", grants, limit).isNearLimit(),
            FindingKind.POLICY_ALMOST_FULL,
            "This node's enroller has made " + grants + " grants, and the policy permits " + limit
                + ".",
            "As the owner, add another enroller.",
            "fencewire enroller add NAME --role ROLE --prefix PREFIX");
  }

  /** Checks that the root key has left the owner's directory. */
  public static CheckOutcome ofRootKey(@Nullable Path owner) {
    return owner == null
        ? CheckOutcome.skipped("root-key", "it needs the owner's directory; add --owner DIR")
        : new CheckOutcome("root-key")
            .addIf(
                Files.exists(owner.resolve(OwnerStore.ROOT_KEY)),
                FindingKind.ROOT_KEY_ONLINE,
                "The root key is still in the owner's directory. A thief who copies it controls the network for ever.",
                "Move " + owner.resolve(OwnerStore.ROOT_KEY)
                    + " to offline storage. Only 'fencewire network recover' needs it.");
  }

  private static List<CheckOutcome> withoutPolicy(ConfigurationFacts node, boolean isMember) {
    return new ArrayList<>(List.of(
        ConfigurationChecks.settings(node),
        withAdminKey(ConfigurationChecks.access(node, isMember), node.settings().admin()),
        ConfigurationChecks.addresses(node, isMember),
        ConfigurationChecks.groups(node, isMember),
        disk(node.options().journal())));
  }

  private static CheckOutcome withAdminKey(CheckOutcome access, AdminOptions admin) {
    if (admin.enabled() && Files.isRegularFile(Path.of(admin.keyFile()))) {
      PrivateFiles.checkSecret(
          Path.of(admin.keyFile()),
          problem -> access.addIf(
              true,
              FindingKind.ADMIN_KEY_READABLE,
              "The TLS key " + admin.keyFile() + " " + problem
                  + ". With it, they can pose as the admin port and collect its tokens.",
              "Give the file to the node's user, and take the others' rights away, for example with chmod 600."));
    }
    return access;
  }

  /** Checks the key file, and that it goes with the stored membership. */
  private static CheckOutcome key(NodeOptions node, @Nullable PolicyState state) {
    boolean isMissing = Files.notExists(node.key(), LinkOption.NOFOLLOW_LINKS);
    if (isMissing && state == null) {
      return CheckOutcome.skipped("key", "the node has no key file yet");
    }
    PeerId identity;
    try {
      identity = isMissing ? null : KeyFile.read(node.key(), node.keys()).peerId();
    } catch (FileSystemException problem) {
      return CheckOutcome.unknown("key", problem);
    } catch (IOException problem) {
      return addUnusable(new CheckOutcome("key"), problem.getMessage());
    }
    return new CheckOutcome("key")
        .addIf(
            state != null && !state.self().identity().equals(identity),
            FindingKind.UNUSABLE_FILE,
            "The key file " + node.key() + (isMissing ? " is missing" : " has another key")
                + ", so the node can't start as the member in " + node.memberFolder() + ".",
            "Restore the key file from a backup. Or start the node with an invitation, so that it joins under a new identity.")
        .addIf(
            state == null && node.member().invitation() == null && MemberMarker.isIn(node.key()),
            FindingKind.UNUSABLE_FILE,
            "The key file " + node.key() + " is that of a member, but " + node.memberFolder()
                + " has no membership, so the node can't start.",
            "Restore that directory from a backup, or set network.invitation (--invitation).");
  }

  private static CheckOutcome addUnusable(CheckOutcome outcome, @Nullable String problem) {
    return outcome.addIf(
        true,
        FindingKind.UNUSABLE_FILE,
        "The node can't start: " + problem + ".",
        "Correct the file or restore it from a backup, or name another file in the configuration.");
  }

  private static CheckOutcome membership(boolean isMember, @Nullable PolicyState state) {
    return state != null && (state.awaitsGrant() || state.self().isEnrolled())
        ? PolicyChecks.enrolment(state.status(), state.awaitsGrant())
        : state != null
            ? PolicyChecks.membership(state.status())
            : CheckOutcome.skipped(
                "membership",
                isMember ? "the node has not started yet" : "an open network has no members");
  }

  private static List<CheckOutcome> ofPolicy(
      ConfigurationFacts node,
      boolean isMember,
      @Nullable PolicyState state,
      @Nullable Integer metHubs) {
    Policy policy = policyOf(state);
    if (state == null || policy == null) {
      String reason = isMember
          ? "the node is not admitted under a policy yet"
          : "an open network has no policy";
      return List.of(CheckOutcome.skipped("policy", reason), CheckOutcome.skipped("hubs", reason));
    }
    String role = node.hubRole();
    MemberStatus self = state.status();
    boolean isHub = self.isActive() && (node.isHub() || self.role().equals(role));
    return List.of(
        PolicyChecks.rights(policy, node, self),
        isHub
            ? PolicyChecks.ofHub(policy, node, self, metHubs)
            : node.isEdge() || PolicyChecks.hubCount(policy, role) > 0
                ? PolicyChecks.hubs(policy, role, null, metHubs)
                : CheckOutcome.skipped("hubs", "this node uses no hubs"));
  }

  private static int metHubs(PolicyState state, String role) {
    return (int) Stream.concat(
            Stream.of(state.self()), state.hubs().all().stream().map(KnownHub::node))
        .filter(node -> {
          MemberStatus member =
              state.current().member(node.identity(), node.certificate().issuer());
          return member.isActive() && member.role().equals(role);
        })
        .map(MemberNode::identity)
        .distinct()
        .count();
  }

  private static @Nullable Policy policyOf(@Nullable PolicyState state) {
    return state == null ? null : state.current().policy();
  }

  private static @Nullable PolicyState storedPolicy(Path directory) throws IOException {
    return StoredPolicyReader.read(
        MembershipFolder.at(directory),
        Ed25519Identity.KEY_FORM.create(new SecureRandom())::verify);
  }

  private static CheckOutcome disk(JournalOptions storage) {
    Path directory = storage.folder();
    if (directory == null) {
      return CheckOutcome.skipped("disk", "the node has no storage directory");
    }
    try {
      // Before the first start, the directory's nearest parent tells its disk.
      var disk = Files.getFileStore(existing(directory.toAbsolutePath()));
      return MachineChecks.disk(storage, disk.type(), disk.getUsableSpace(), bytesIn(directory));
    } catch (IOException problem) {
      return CheckOutcome.unknown("disk", problem);
    }
  }

  private static Path existing(Path path) {
    Path parent = path.getParent();
    return parent != null && Files.notExists(path) ? existing(parent) : path;
  }

  private static long bytesIn(Path directory) throws IOException {
    AtomicLong bytes = new AtomicLong();
    // With the dot, a directory that is a symbolic link is entered too.
    Files.walkFileTree(directory.resolve("."), new SimpleFileVisitor<>() {
      @Override
      public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
        bytes.addAndGet(attributes.size());
        return FileVisitResult.CONTINUE;
      }

      @Override
      public FileVisitResult visitFileFailed(Path file, IOException problem) throws IOException {
        // A running node deletes segments at any time.
        if (problem instanceof NoSuchFileException || file.endsWith("lost+found")) {
          return FileVisitResult.CONTINUE;
        }
        throw problem;
      }
    });
    return bytes.get();
  }
}
