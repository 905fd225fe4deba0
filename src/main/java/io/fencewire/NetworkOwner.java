package io.fencewire;

import static io.fencewire.FencewireOptions.given;

import io.fencewire.api.EnrolledDevice;
import io.fencewire.api.EnrollerOptions;
import io.fencewire.api.EnrollerReport;
import io.fencewire.api.HeldBackReport;
import io.fencewire.api.NetworkReport;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.OwnerReport;
import io.fencewire.api.RoleOptions;
import io.fencewire.api.SilentReplicaException;
import io.fencewire.assembly.OwnerFolder;
import io.fencewire.bus.FutureLoops;
import io.fencewire.options.DialKeys;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleRights;
import io.fencewire.policy.HubRole;
import io.fencewire.policy.Invitation;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyEditor;
import io.fencewire.policy.RightPattern;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.service.members.OwnerSession;
import io.fencewire.service.members.OwnerStore;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The owner of a private network: it invites and removes members, and sets roles. It needs the
 * owner's folder, and is no permanent part of the network. Each call starts a short-lived node, and
 * completes when a member has stored the new policy. Calls run one after the other.
 *
 * <p>A member is named by its name, or one of its nodes by the identity. A wrong argument fails with
 * an {@link IllegalArgumentException}, and all else with an {@link IllegalStateException}.
 *
 * <pre>{@code
 * NetworkOwner.open(vertx, "shops")
 *     .compose(owner -> owner.invite("anna", "till"))
 *     .compose(invitation -> sendToAnna(invitation))
 *     .onFailure(problem -> log("failed: " + problem));
 * }</pre>
 */
public final class NetworkOwner {
  /** The member name of the invitation that {@link #create} returns. */
  private static final String FIRST = "first";

  private final OwnerFolder folder;
  private final OwnerOptions options;

  private NetworkOwner(OwnerFolder folder, OwnerOptions options) {
    this.folder = folder;
    this.options = options;
  }

  /**
   * Creates a network of policy format 1, and its folder. Move {@code root.key} from there to a safe place.
   *
   * @param bootstrap where members will listen, as {@code ip:port}, {@code name:port} or {@code wss://host/path}; 1 to 16
   * @return the first invitation: member {@code first}, with all rights. It carries the policy
   */
  public static Future<String> create(
      Vertx vertx, String folder, String name, String... bootstrap) {
    return create(vertx, folder, name, 1, bootstrap);
  }

  /**
   * Creates a network of the given policy format, and its folder. Move {@code root.key} from there to a safe place.
   *
   * @param format 2 has read rights and templates, and 3 also enrollers
   */
  public static Future<String> create(
      Vertx vertx, String folder, String name, int format, String... bootstrap) {
    return createNetwork(vertx, folder, name, format, false, () -> addresses(bootstrap));
  }

  /**
   * Creates a network that has the role {@code hub}, by which applications can name their hubs. That role reads every
   * topic, which is enough to store, to forward and to run groups. Its only other rights are those of a witness of presence.
   *
   * @return the invitation of the first hub: member {@code first}, with the role {@code hub}
   */
  public static Future<String> createWithHubRole(
      Vertx vertx, String folder, String name, int format, String... bootstrap) {
    return createNetwork(vertx, folder, name, format, true, () -> addresses(bootstrap));
  }

  /**
   * Creates a network that has no fixed address, for nodes with the preset {@link Preset#PEER}. They find each other on their LAN, and
   * the owner's calls search there too.
   *
   * @return the first invitation: member {@code first}, with all rights
   */
  public static Future<String> createOnLan(Vertx vertx, String folder, String name, int format) {
    return createNetwork(vertx, folder, name, format, false, List::of);
  }

  private static Future<String> createNetwork(
      Vertx vertx,
      String folder,
      String name,
      int format,
      boolean hasHubRole,
      Supplier<List<DialTarget>> bootstrap) {
    if (format < 1 || format > 3) {
      return Future.failedFuture(
          new IllegalArgumentException("the policy format must be 1, 2 or 3, not " + format));
    }
    return withFolder(vertx, folder, files -> {
      List<DialTarget> addresses = bootstrap.get();
      return files
          .createNetwork(
              given(name, "name"),
              addresses,
              draft -> {
                if (hasHubRole) {
                  draft.setRole(OwnerFolder.HUB_RIGHTS);
                }
                return format == 1
                    ? draft
                    : format == 2
                        ? draft.upgrade(addresses)
                        : draft.upgrade(addresses).delegate();
              },
              List.of(FIRST),
              hasHubRole ? HubRole.USUAL_NAME : PolicyEditor.MEMBER_ROLE)
          .map(invitations -> invitations.get(0));
    });
  }

  /** Calls a function with a folder. Any error fails the future. */
  private static <T> Future<T> withFolder(
      Vertx vertx, String folder, Function<OwnerFolder, Future<T>> call) {
    return Future.succeededFuture()
        .compose(begun -> call.apply(new OwnerFolder(
            given(vertx, "vertx"),
            Path.of(given(folder, "folder")),
            (invitation, options) -> startNode(vertx, invitation, options))));
  }

  /** The node of a command is an edge node without topics. It listens for nobody, and stores nothing. */
  private static Future<OwnerFolder.CommandNode> startNode(
      Vertx vertx, Invitation invitation, OwnerOptions options) {
    FencewireOptions config = new FencewireOptions()
        .setInvitation(invitation.encode(Invitation.Kind.INVITATION))
        .set("peers.outbound", 0)
        .set("peers.inbound", 0)
        .set("gossip.edge", true)
        .set("relay.rateLimit", 0)
        .set("server.handshake", "15s");
    options.getProxy().ifPresent(config::setProxy);
    options.getDialKeys().forEach((key, value) -> {
      if (!DialKeys.names().contains(key)) {
        throw new IllegalArgumentException(
            "'" + key + "' is no key for dials; these are " + DialKeys.names());
      }
      config.set(key, value);
    });
    return Fencewire.start(vertx, config)
        .map(node -> new OwnerFolder.CommandNode(node.name(), node.identity(), node::close));
  }

  private static List<DialTarget> addresses(String... typed) {
    return OwnerFolder.addresses(given(typed, "bootstrap"));
  }

  /** Opens the folder of a network. */
  public static Future<NetworkOwner> open(Vertx vertx, String folder) {
    return withFolder(
        vertx, folder, files -> files.read().map(new NetworkOwner(files, new OwnerOptions())));
  }

  /**
   * Replaces a lost or leaked owner key. Members and invitations stay, and no node is touched. It
   * starts from the folder's last policy. If the network has a newer one, it fails, and shows that with
   * a fingerprint. Then {@link OwnerOptions#setApproval} chooses the network's, and {@link
   * OwnerOptions#setForce} the folder's.
   *
   * @param rootKey the file {@code root.key}
   */
  public static Future<OwnerReport> recover(
      Vertx vertx, String folder, String rootKey, OwnerOptions options) {
    return withFolder(
        vertx,
        folder,
        files -> files.recover(Path.of(given(rootKey, "rootKey")), given(options, "options")));
  }

  /** Returns an owner of this network whose calls use these options. */
  public NetworkOwner with(OwnerOptions other) {
    return new NetworkOwner(folder, given(other, "options"));
  }

  // Members.

  /**
   * Adds a member, and returns its invitation. Any number of nodes can join with it, until it is
   * pinned or removed. It is not stored, and can't be shown again.
   */
  public Future<String> invite(String name, String role) {
    return Future.succeededFuture()
        .compose(begun -> inviteAll(List.of(given(name, "name")), role))
        .map(invitations -> invitations.get(0));
  }

  /**
   * Adds several members with one change of the policy, and returns their invitations in the same order. If one name is refused, none is added.
   */
  public Future<List<String>> inviteAll(List<String> names, String role) {
    return folder.run(options, (store, session) -> {
      List<Bytes> seeds =
          names(names).stream().map(name -> OwnerFolder.newSeed()).toList();
      return session
          .add(draft -> {
            for (int i = 0; i < seeds.size(); i++) {
              draft.add(
                  OwnerFolder.key(seeds.get(i)).peerId(), true, names.get(i), given(role, "role"));
            }
            return draft;
          })
          .map(report -> {
            warnOfOldCopy(store);
            return seeds.stream().map(seed -> invitation(seed, store, report)).toList();
          });
    });
  }

  private static List<String> names(List<String> names) {
    if (given(names, "names").isEmpty()) {
      throw new IllegalArgumentException("the list of names is empty");
    }
    return names.stream().map(name -> given(name, "name")).toList();
  }

  /**
   * Adds one node by its identity. The invitation has no secret, and works only with that key. With
   * the name and the role of a pinned member, it is a further node of that, such as a replacement.
   */
  public Future<String> add(PeerId node, String name, String role) {
    return folder.run(
        options,
        (store, session) -> session
            .add(given(node, "node"), given(name, "name"), given(role, "role"))
            .map(report -> {
              warnOfOldCopy(store);
              return invitation(null, store, report);
            }));
  }

  private void warnOfOldCopy(OwnerStore store) {
    if (options.isOffline() && store.policy().format() == 1) {
      options
          .getWarningHandler()
          .handle(
              "if this directory is an old copy, this invitation can undo later changes. To have members refuse that, upgrade the network");
    }
  }

  private static String invitation(@Nullable Bytes seed, OwnerStore store, OwnerReport report) {
    Policy policy = store.policy();
    return new Invitation(
            policy.network(),
            seed,
            policy.version(),
            store.addresses(),
            report.isDelivered() ? Bytes.EMPTY : policy.bytes(),
            seed != null
                && policy.format() > 2
                && policy
                    .entry(OwnerFolder.key(seed).peerId())
                    .role()
                    .equals(Policy.APPLICANT_ROLE))
        .encode(Invitation.Kind.INVITATION);
  }

  /** Ends a member's invitation, and lists the nodes that have used it. They stay members. */
  public Future<OwnerReport> pin(String member) {
    return folder.run(options, (store, session) -> session.pin(List.of(given(member, "member"))));
  }

  /** Ends the invitations of several members with one change of the policy. If one can't be pinned, none is. */
  public Future<OwnerReport> pinAll(List<String> names) {
    return folder.run(options, (store, session) -> session.pin(names(names)));
  }

  /** Gives a member another role. Its earlier messages stay valid, unless they are purged. */
  public Future<OwnerReport> assign(String member, String role) {
    return folder.run(
        options, (store, session) -> session.assign(given(member, "member"), given(role, "role")));
  }

  /** Closes a member's connections, and refuses new ones. Its messages stay valid. */
  public Future<OwnerReport> suspend(String member) {
    return suspendAll(Collections.singletonList(member));
  }

  /** Suspends several members: the enrolled ones with one change of the policy, and then each of the others. */
  public Future<OwnerReport> suspendAll(List<String> members) {
    return setState(members, MemberState.SUSPENDED, OwnerSession::suspend);
  }

  /** Ends the suspensions of several members, in the same way. */
  public Future<OwnerReport> resumeAll(List<String> members) {
    return setState(members, MemberState.ACTIVE, OwnerSession::resume);
  }

  /** {@linkplain #remove Removes} several members, in the same way. After a failure, the warning handler learns which are left. */
  public Future<OwnerReport> removeAll(List<String> members) {
    return setState(members, MemberState.REMOVED, OwnerSession::remove);
  }

  private Future<OwnerReport> setState(
      List<String> members,
      MemberState state,
      BiFunction<OwnerSession, String, Future<OwnerReport>> ofListed) {
    ArrayDeque<String> left = new ArrayDeque<>();
    // Each listed member gets a session of its own, because a session reads each replica once.
    Future<OwnerReport> first = folder.run(
        options,
        (store, session) -> session.fleet().setState(members(members), state).compose(change -> {
          left.addAll(change.listed());
          return change.report() != null
              ? Future.succeededFuture(change.report())
              : ofListed.apply(session, left.remove());
        }));
    AtomicReference<OwnerReport> last = new AtomicReference<>();
    return first
        .compose(report -> {
          last.set(report);
          return FutureLoops.repeat(() -> left.isEmpty()
              ? Future.succeededFuture(false)
              : folder
                  .run(options, (store, session) -> ofListed.apply(session, left.remove()))
                  .onSuccess(last::set)
                  .map(true));
        })
        .map(done -> Objects.requireNonNull(last.get()))
        .andThen(end -> {
          if (end.failed() && !left.isEmpty()) {
            options
                .getWarningHandler()
                .handle(left.size() + " members are unchanged, from '" + left.element() + "' on");
          }
        });
  }

  private static List<String> members(List<String> members) {
    if (given(members, "members").isEmpty()) {
      throw new IllegalArgumentException("the list of members is empty");
    }
    return members.stream().map(member -> given(member, "member")).toList();
  }

  /** Ends a suspension. */
  public Future<OwnerReport> resume(String member) {
    return resumeAll(Collections.singletonList(member));
  }

  /**
   * Removes a member. Its messages that the answering nodes hold stay valid, and whatever else it
   * signs is void. If a replica that may carry its topics is silent, the member is removed all the same, and the call fails with a
   * {@link SilentReplicaException} unless it is forced. What only that replica has is {@linkplain #heldBack() held back}.
   */
  public Future<OwnerReport> remove(String member) {
    return removeAll(Collections.singletonList(member));
  }

  /** Lists the void messages that the replicas hold. They serve them only to the owner. */
  public Future<HeldBackReport> heldBack() {
    return folder.run(options, (store, session) -> session.heldBack(null));
  }

  /** Lists the void messages of one member that the replicas hold. */
  public Future<HeldBackReport> heldBack(String member) {
    return folder.run(options, (store, session) -> session.heldBack(given(member, "member")));
  }

  /**
   * Makes held-back messages valid.
   *
   * @param hashes the fingerprint of this folder's last {@linkplain #heldBack() list}, or hashes of batches in it
   */
  public Future<OwnerReport> approve(String... hashes) {
    return folder.run(
        options,
        (store, session) -> session.approve(
            Stream.of(given(hashes, "hashes")).map(hash -> given(hash, "hash")).toList()));
  }

  // Roles.

  /**
   * Adds or replaces a role. A new right to publish also covers earlier messages. Those that lose
   * their permission stay valid, unless they are purged. It keeps its read list; a new role reads everything.
   */
  public Future<OwnerReport> setRole(RoleRights role) {
    return folder.run(
        options, (store, session) -> setRole(store.policy(), session, given(role, "role"), null));
  }

  /** Adds or replaces a role, with its read list. A network of format 1 refuses read lists and templates. */
  public Future<OwnerReport> setRole(RoleOptions role) {
    return folder.run(options, (store, session) -> {
      RoleRights rights = given(role, "role").getRights();
      if (store.policy().format() == 1 && RightPattern.hasTemplate(rights)) {
        throw PolicyEditor.needsUpgrade("a template");
      }
      return setRole(store.policy(), session, rights, role.getRead().orElse(null));
    });
  }

  private Future<OwnerReport> setRole(
      Policy policy, OwnerSession session, RoleRights role, @Nullable List<String> read) {
    String name = PolicyEditor.name("the role name", role.name());
    UnaryOperator<PolicyEditor> change =
        draft -> read == null ? draft.setRole(role) : draft.setRole(role).setReads(name, read);
    boolean isNew =
        policy.content().roles().stream().noneMatch(one -> one.name().equals(name));
    boolean isInUse = policy.content().entries().stream()
            .anyMatch(entry -> entry.member().role().equals(name))
        || policy.enrollers().stream().anyMatch(enroller -> enroller.role().equals(name));
    return (isInUse ? session.changeRole(name, change) : session.add(change)).map(report -> {
      if (policy.format() == 1 && RightPattern.hasTemplate(role)) {
        options
            .getWarningHandler()
            .handle(
                "in policy format 1, {id} and {name} are plain text; for templates, upgrade the network");
      } else if (policy.format() > 1 && isNew && read == null) {
        options
            .getWarningHandler()
            .handle("role '" + name + "' may read every topic; give it a read list");
      }
      return report;
    });
  }

  /** The roles with their read lists. It needs no network. */
  public Future<List<RoleOptions>> roles() {
    return folder
        .read()
        .map(content -> content.store().policy())
        .map(policy -> policy.content().roles().stream()
            .map(role -> RoleOptions.of(role).setRead(policy.reads(role.name())))
            .toList());
  }

  /** Removes a role that no member has. */
  public Future<OwnerReport> removeRole(String name) {
    return folder.run(
        options, (store, session) -> session.add(draft -> draft.removeRole(given(name, "name"))));
  }

  // Enrollers. They need policy format 3.

  /** Adds an enroller, and returns its secret key, for {@link FencewireOptions#setEnrollerKey}. The key is not stored, and can't be shown again. */
  public Future<String> addEnroller(EnrollerOptions enroller) {
    return folder.run(options, (store, session) -> {
      Bytes seed = OwnerFolder.newSeed();
      return session
          .add(draft -> draft
              .enrollers()
              .add(
                  OwnerFolder.key(seed).peerId(),
                  given(enroller, "enroller").getName(),
                  enroller.getRole(),
                  enroller.getHostRole(),
                  enroller.getPrefix(),
                  enroller.getDepth(),
                  enroller.getLimit()))
          .map(report -> new Invitation(
                  store.policy().network(), seed, store.policy().version(), List.of(), Bytes.EMPTY)
              .encode(Invitation.Kind.ENROLLER_KEY));
    });
  }

  /** The enrollers. It needs no network. */
  public Future<List<EnrollerReport>> enrollers() {
    return folder
        .read()
        .map(content -> content.store().policy().enrollers().stream()
            .map(one -> new EnrollerReport(
                one.name(),
                one.role(),
                one.hostRole(),
                one.prefix(),
                one.depth(),
                one.isRetired(),
                one.seal() != null,
                one.suspended().size(),
                one.removed().size()))
            .toList());
  }

  /** Stops an enroller from taking applications. Its devices stay members. It does not stop a thief of its key; {@link #sealEnroller} does. */
  public Future<OwnerReport> retireEnroller(String name) {
    return folder.run(
        options,
        (store, session) -> session.add(draft -> draft.enrollers().retire(given(name, "name"))));
  }

  /** The grants of an enroller that the hubs' device lists or its ledger have, by their serials. A thief's are among them. */
  public Future<List<EnrolledDevice>> enrolledDevices(String enroller) {
    return folder.run(
        options, (store, session) -> session.fleet().list(given(enroller, "enroller")));
  }

  /**
   * Retires an enroller whose key may be stolen, and leaves only these of its grants valid. The messages of all its other nodes
   * are {@linkplain #heldBack() held back}. A later seal replaces this one. Unless it is forced, it refuses an empty list, and one that repeats a serial.
   */
  public Future<OwnerReport> sealEnroller(String name, List<EnrolledDevice> valid) {
    return folder.run(
        options,
        (store, session) -> session.fleet().seal(given(name, "name"), given(valid, "valid")));
  }

  // The network.

  /** The policy format: 1, 2 or 3. It needs no network. */
  public Future<Integer> format() {
    return folder.read().map(content -> content.store().policy().format());
  }

  /**
   * Changes the policy to format 2, which has read rights.
   */
  public Future<OwnerReport> upgrade() {
    return folder.run(options, (store, session) -> session.upgrade());
  }

  /**
   * Changes the policy to format 2 or 3, unless it has that or a later one. Format 3 has enrollers.
   */
  public Future<OwnerReport> upgrade(int format) {
    return format == 2
        ? upgrade()
        : format == 3
            ? folder.run(options, (store, session) -> session.fleet().upgrade())
            : Future.failedFuture(new IllegalArgumentException(
                "a network can be upgraded to policy format 2 or 3, not " + format));
  }

  /** Lists the roles and members, and asks all nodes that it can reach for their policy versions. */
  public Future<NetworkReport> list() {
    return folder.run(options, (store, session) -> session.list());
  }

  /**
   * Makes space in the policy: drops removed members, and the oldest manifests. In format 2 it also drops
   * the hashes of batches that no replica stores.
   *
   * @param manifests how many to drop. The messages that they have kept valid become void
   */
  public Future<OwnerReport> prune(int manifests) {
    return folder.run(options, (store, session) -> session.prune(manifests));
  }

  /** Sets the addresses that later commands dial, and that later invitations name. In policy format 2 the members
   * learn them too. If they can't, the warning handler is told. */
  public Future<Void> setBootstrap(String... bootstrap) {
    return folder.setAddresses(options, () -> addresses(bootstrap), false);
  }

  /**
   * As {@link #setBootstrap}, but it fails and changes nothing if no member can learn the addresses. That is so if none is
   * reachable, and for a new address in policy format 1. It does not fail {@linkplain OwnerOptions#setOffline offline}, or before
   * any member is known.
   */
  public Future<Void> announceBootstrap(String... bootstrap) {
    return folder.setAddresses(options, () -> addresses(bootstrap), true);
  }
}
