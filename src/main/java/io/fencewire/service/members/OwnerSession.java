package io.fencewire.service.members;

import io.fencewire.api.HeldBackReport;
import io.fencewire.api.NetworkReport;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.OwnerReport;
import io.fencewire.api.SilentReplicaException;
import io.fencewire.bus.NodeBus;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.BatchOrigin;
import io.fencewire.policy.EnrollerEntry;
import io.fencewire.policy.MemberNode;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyEditor;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.RightLoss;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.text.Normalizer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One command of a private network's owner, on a node that the owner key has certified. */
public final class OwnerSession {
  private final Vertx vertx;

  private final OwnerStore store;
  private final SigningIdentity key;
  private final OwnerOptions options;
  private final PolicyPublisher publisher;
  private final PolicyState state;
  private final NetworkSurvey survey;
  private final OwnerNode owner;
  private final ReplicaPoll poll;
  private final PolicyWriter writer;
  private final ValidityGuard validity;
  private List<PeerId> pinned = List.of();

  /** To be created and called on one context, while the node of this name runs. */
  public OwnerSession(
      Vertx vertx, String node, OwnerStore store, SigningIdentity key, OwnerOptions options) {
    this.vertx = vertx;

    this.store = store;
    this.key = key;
    this.options = options;
    this.publisher = new PolicyPublisher(vertx, node, addresses(store.addresses(), options));
    this.state = publisher.state();
    state.adopt(store.policy(), store.manifests());
    store.manifests().forEach(state::add);
    this.survey = new NetworkSurvey(vertx, state, publisher.client(), store);
    this.owner = new OwnerNode(vertx, new NodeBus(vertx, node), publisher, survey, key::verify);
    this.poll = new ReplicaPoll(owner);
    this.writer = new PolicyWriter(vertx, store, key, options, publisher);
    this.validity = new ValidityGuard(owner, store, key, options, writer, poll);
    state.setForkCheck(store.history()::contradicts);
  }

  /** The bootstrap addresses, and those of the options. */
  public static List<DialTarget> addresses(List<DialTarget> bootstrap, OwnerOptions options) {
    return Stream.concat(options.getPeers().stream().map(DialTarget::parse), bootstrap.stream())
        .distinct()
        .toList();
  }

  /** Has it dial these addresses too, which were heard on the LAN. */
  public OwnerSession alsoDialling(List<DialTarget> found) {
    publisher.addAddresses(found);
    return this;
  }

  // Commands.

  /** The commands for enrollers and their nodes. */
  public FleetSession fleet() {
    return new FleetSession(this, store, options, owner, writer, validity);
  }

  /**
   * A change that takes nothing from any member. It needs no network while the owner has met no
   * member yet.
   */
  public Future<OwnerReport> add(UnaryOperator<PolicyEditor> change) {
    return add(change.apply(writer.draft()), Future::succeededFuture);
  }

  /** Lists a node. Its entry overrides the invitations that it has used, which must not void or revive messages. */
  public Future<OwnerReport> add(PeerId node, String name, String role) {
    boolean isFurtherNode = writer.draft().hasMember(name);
    return addNode(node, name, role).andThen(added -> {
      if (added.succeeded() && isFurtherNode) {
        warn(
            "member '" + name
                + "' has other nodes, whose topics this one shares. If it replaces one, remove that by its identity");
      }
    });
  }

  private Future<OwnerReport> addNode(PeerId node, String name, String role) {
    return add(
        writer.draft().add(node, false, name, role),
        () -> (writer.isOnline() ? survey.identify(node) : Future.succeededFuture())
            .compose(done -> {
              MemberStatus known = store.policy().member(node, survey.issuerOf(node));
              if (known.isActive() && known.role().equals(role) && !survey.hasRejoined(node)) {
                return Future.succeededFuture();
              }
              if (known.isActive() || known.state() == MemberState.SUSPENDED) {
                throw new IllegalArgumentException(node + " is a node of member '" + known.name()
                    + "' already; give it another role instead");
              }
              if (known.state() == MemberState.REMOVED || survey.wasMet(node)) {
                if (writer.isOnline() && !options.isForce()) {
                  return validity
                      .checkRevival(
                          writer.preview(draft -> draft.add(node, false, name, role)),
                          List.of(node),
                          List.of())
                      .onSuccess(
                          none -> warn(
                              node
                                  + " was a member before. No hub has revoked messages of it, but those on the device itself or on edge nodes are valid again"));
                }
                validity.allowRevival(node + " was a member before");
              }
              return Future.succeededFuture();
            }));
  }

  private Future<OwnerReport> add(PolicyEditor draft, Supplier<Future<Void>> check) {
    draft.sign(key); // a full policy is refused before any dial
    Future<Void> connected = options.isOffline()
        ? Future.succeededFuture()
        : writer
            .connect()
            .recover(problem -> store.nodes().isEmpty() && !writer.isForked() && !writer.isOnline()
                ? Future.succeededFuture()
                : Future.failedFuture(problem));
    return connected
        .compose(done -> check.get())
        .compose(done -> writer.publish(draft, List.of()).recover(problem -> {
          // Once it is stored, the caller must get the invitation. That then carries the policy.
          writer.goOffline();
          return draft.isSameAs(store.policy()) && store.isSaved() && !writer.isForked()
              ? Future.succeededFuture()
              : Future.failedFuture(problem);
        }))
        .compose(done -> finish());
  }

  /** Changes a role that members have. Earlier messages that lose their permission stay valid. */
  public Future<OwnerReport> changeRole(String role, UnaryOperator<PolicyEditor> change) {
    writer.preview(change); // a wrong argument is refused before any dial
    return writer.connect().compose(done -> changeRights(null, role, change));
  }

  /** Gives a member another role. */
  public Future<OwnerReport> assign(String member, String role) {
    return connectFor(member)
        .compose(done ->
            changeRights(member, role, draft -> draft.assign(select(draft, member), role)));
  }

  private Future<OwnerReport> changeRights(
      @Nullable String member, String role, UnaryOperator<PolicyEditor> change) {
    Policy before = store.policy();
    Policy after = writer.preview(change);
    return validity
        .checkRevival(after)
        .compose(done -> options.isPurge()
            ? validity.purge(change, origin -> origin.isPermittedBy(before))
            : validity.narrow(
                change,
                before.format() == 1 ? null : writer.draft().announce(member, role, after),
                null))
        .compose(done -> {
          if (!new RightLoss(
                  /* before= */ after, /* after= */ before, survey::issuerOf, node -> false)
              .isEmpty()) {
            warn(
                "a new right to publish also covers earlier messages: revoked ones on its topics are valid again");
          }
          if (member == null) {
            warnOfDroppedRights(role, before, after);
          }
          return finishChange("the change is in force");
        });
  }

  /** A user who wants to add one right easily forgets to repeat the others. */
  private void warnOfDroppedRights(String role, Policy before, Policy after) {
    List<String> dropped = before.droppedRights(role, after);
    if (!dropped.isEmpty()) {
      warn("the new rights of role '" + role + "' replace the old ones, and no longer include: "
          + String.join(", ", dropped) + ". To undo that, set the role again with them");
    }
  }

  /** Shuts a member out. Its messages stay valid. */
  public Future<OwnerReport> suspend(String member) {
    return connectAgainst(member)
        .compose(done -> {
          if (states(member).equals(Set.of(MemberState.REMOVED))) {
            warn("'" + member + "' was removed before, and stays removed");
            return writer.publish(writer.draft(), List.of());
          }
          return validity.apply(setState(member, MemberState.SUSPENDED));
        })
        .compose(done -> finishChange("'" + member + "' is suspended"));
  }

  /** Admits a suspended member again; with force also a removed one. */
  public Future<OwnerReport> resume(String member) {
    return connectFor(member)
        .compose(done -> {
          boolean wasRemoved = states(member).equals(Set.of(MemberState.REMOVED));
          return validity
              .apply(
                  options.isForce()
                      ? draft -> draft.revive(select(draft, member))
                      : setState(member, MemberState.ACTIVE))
              .map(wasRemoved);
        })
        .compose(wasRemoved -> {
          if (wasRemoved) {
            warn("'" + member + "' was removed: its revoked messages are valid again");
          }
          return finishChange("'" + member + "' is active");
        });
  }

  /** Drops removed entries and the oldest manifests; in format 2 also the digests of batches that no replica stores. */
  public Future<OwnerReport> prune(int manifests) {
    PolicyEditor draft = writer.draft().pruneManifests(manifests);
    return writer
        .connect()
        .compose(done -> survey.askOnline(node -> survey.isReplica(node) && !survey.isEdge(node)))
        .compose(done -> {
          ManifestEditor editor = validity.edit(draft.pruneEntries(survey::hasRejoined));
          return validity
              .dropUnstored(editor, false)
              .compose(dropped -> writer.publish(draft, editor.manifests()));
        })
        .compose(done -> finish());
  }

  /** Suspends a member, collects its messages, and removes it. A repetition approves nothing. */
  public Future<OwnerReport> remove(String member) {
    UnaryOperator<PolicyEditor> removal = setState(member, MemberState.REMOVED);
    PeerId node = PolicyEditor.identity(member);
    return connectAgainst(member)
        .compose(connected -> {
          Set<MemberState> states = states(member);
          boolean isRemoved = states.equals(Set.of(MemberState.REMOVED));
          if (options.isPurge()) {
            List<PeerId> keys = keysOf(member, isRemoved);
            return validity
                .purge(removal, signedBy(member, isRemoved))
                .compose(purged -> validity.setPurged(keys, true));
          }
          if (isRemoved) {
            warn(
                "'" + member
                    + "' was removed before, and no message is approved now. For that, list the held-back messages");
          }
          // A suspended entry would revive what the node has signed under an earlier invitation.
          boolean skipsSuspension = isRemoved
              || (node != null && !store.policy().lists(node) && survey.hasRejoined(node));
          // A member may have been purged, and then admitted again.
          return validity
              .setPurged(keysOf(member, false), false)
              .compose(unmarked -> validity.narrow(
                  removal,
                  skipsSuspension
                      ? null
                      : setState(member, MemberState.SUSPENDED).apply(writer.draft()),
                  member))
              .recover(problem -> Future.failedFuture(explainRemoval(member, problem)));
        })
        .compose(done -> {
          MemberStatus fleet =
              store.policy().entry(node == null ? null : Issuer.keyOf(survey.issuerOf(node)));
          if (fleet.isActive() || fleet.state() == MemberState.SUSPENDED) {
            warn("the invitation of '" + fleet.name()
                + "' is still open, so this device can join again with a new key. To end it, pin '"
                + fleet.name() + "'");
          }
          return finishChange("'" + member + "' is removed");
        });
  }

  private Throwable explainRemoval(String member, Throwable problem) {
    Policy inForce = writer.confirmed();
    if (inForce == null || !states(member, inForce).contains(MemberState.SUSPENDED)) {
      return problem;
    }
    String rest =
        problem instanceof UnfinishedChangeException ? "its removal is unconfirmed" : "not removed";
    return new UnfinishedChangeException(
        "'" + member + "' is suspended, but " + rest + ": " + problem.getMessage()
            + ". Repeat the command",
        problem,
        true);
  }

  /** Adds to a command's failure what it has changed before. */
  public Throwable explain(Throwable problem) {
    return writer.explain(problem);
  }

  /** Lists the void batches that replicas hold: of one member, or with null of all. */
  public Future<HeldBackReport> heldBack(@Nullable String member) {
    Predicate<BatchOrigin> isMeant = member == null ? batch -> true : signedBy(member, true);
    return writer
        .connect()
        .compose(done -> new HeldBatchList(owner).read(isMeant, store.history().listed, this::warn))
        .compose(report -> finish().map(report));
  }

  /** Makes batches of the last list valid. */
  public Future<OwnerReport> approve(List<String> hashes) {
    List<Bytes> digests = HeldBatchList.select(store.history().listed, hashes, owner::isKept);
    return writer
        .connect()
        .compose(done -> validity.keep(writer.draft(), digests, null, false))
        .compose(done -> {
          warn(validity.keptBatches()
              + " revoked batches are valid again, and reach readers, replays and tables");
          return finish();
        });
  }

  /** A member that is shut out can't confirm that, and may not pass it on. So another one must. */
  private Future<Void> connectAgainst(String member) {
    String name = Normalizer.normalize(member.strip(), Normalizer.Form.NFC);
    survey.exclude(node -> node.toString().equalsIgnoreCase(name)
        || store.policy().member(node, survey.issuerOf(node)).name().equals(name));
    return connectFor(member)
        .compose(done -> survey.hasOtherMember())
        .compose(has -> has
            ? Future.succeededFuture(true)
            : publisher.awaitDials().compose(done -> survey.hasOtherMember()))
        .compose(
            has -> has || options.isForce()
                ? Future.succeededFuture()
                : Future.failedFuture(
                    new IllegalStateException(
                        "only '" + member
                            + "' is reachable, so nothing was changed. Name the address of another member that is online")));
  }

  private List<PeerId> select(PolicyEditor draft, String member) {
    return draft.select(member, survey::issuerOf);
  }

  private UnaryOperator<PolicyEditor> setState(String member, MemberState next) {
    return draft -> draft.setState(select(draft, member), next);
  }

  private Set<MemberState> states(String member) {
    return states(member, store.policy());
  }

  private Set<MemberState> states(String member, Policy policy) {
    return select(writer.draft(), member).stream()
        .map(one -> policy
            .entry(
                policy.entry(one).equals(MemberStatus.UNKNOWN)
                    ? Issuer.keyOf(survey.issuerOf(one))
                    : one)
            .state())
        .collect(Collectors.toSet());
  }

  private List<PeerId> keysOf(String member, boolean withRemoved) {
    return select(writer.draft(), member).stream()
        .filter(one -> withRemoved || store.policy().entry(one).state() != MemberState.REMOVED)
        .toList();
  }

  /** The batches of a member. Its name may also be that of removed predecessors. */
  private Predicate<BatchOrigin> signedBy(String member, boolean withRemoved) {
    Policy policy = store.policy();
    PeerId node = PolicyEditor.identity(member);
    if (node != null) {
      return batch -> batch.author().equals(node);
    }
    String name = Normalizer.normalize(member.strip(), Normalizer.Form.NFC);
    if (!policy.enrollersOf(name).isEmpty()) {
      // A seal may have made its grant unknown.
      return batch -> {
        Issuer grant = batch.issuer();
        EnrollerEntry enroller = grant == null ? null : policy.enroller(grant.key());
        return (grant != null && enroller != null)
            ? name.equals(enroller.prefix() + grant.name())
            : policy.entry(batch.author()).name().equals(name);
      };
    }
    Set<PeerId> keys = new HashSet<>(keysOf(member, withRemoved));
    return batch ->
        keys.contains(policy.lists(batch.author()) ? batch.author() : Issuer.keyOf(batch.issuer()));
  }

  /** Ends the invitations of these members, and lists the nodes that have used them. */
  public Future<OwnerReport> pin(List<String> members) {
    PolicyEditor before = writer.draft();
    Map<PeerId, String> names = new LinkedHashMap<>();
    members.forEach(member -> names.put(before.invitation(member), member));
    Map<PeerId, Set<PeerId>> used = new LinkedHashMap<>();
    names.keySet().forEach(invitation -> used.put(invitation, new LinkedHashSet<>()));
    UnaryOperator<PolicyEditor> change = draft -> {
      used.forEach(draft::pin);
      return draft;
    };
    Predicate<PeerId> isHub = node -> !survey.isEdge(node);
    Supplier<Future<?>> addMet = () -> survey
        .verify(node -> survey.issuersOf(node).map(Issuer::key).anyMatch(used::containsKey))
        .map(done -> {
          for (MemberNode node : survey.nodes()) {
            Set<PeerId> nodes = used.get(Issuer.keyOf(node.certificate().issuer()));
            if (nodes != null) {
              nodes.add(node.identity());
            }
          }
          return used;
        });
    ReplicaPoll hubs = new ReplicaPoll(owner);
    return writer
        .connect()
        .compose(done -> survey.askOnline(isHub))
        .compose(done -> addMet.get())
        .compose(done -> {
          // A stored batch also shows that its author has used the invitation.
          ManifestCollector collector =
              ManifestCollector.between(owner, store.policy(), writer.preview(change), List.of());
          return hubs.readAll(isHub, collector::collect)
              .compose(read -> addMet.get())
              .map(collector);
        })
        .compose(collector -> {
          survey
              .unanswered()
              .forEach(node -> hubs.silent.put(node, "it does not say which nodes it has met"));
          if (!hubs.isComplete() && !options.isForce()) {
            throw new IllegalStateException(
                "nothing was changed: " + hubs.describe()
                    + ". Nodes that only it knows would be shut out. Repeat the command when it is back, or force it");
          }
          poll.silent.putAll(hubs.silent);
          // An author with another invitation must not get its old rights back.
          used.forEach((invitation, nodes) -> collector.authors(invitation).stream()
              .filter(node -> survey.issuersOf(node).allMatch(Issuer.of(invitation)::equals))
              .forEach(nodes::add));
          used.values().forEach(nodes -> nodes.removeIf(store.policy()::lists));
          List<String> unused = used.entrySet().stream()
              .filter(one -> one.getValue().isEmpty())
              .map(one -> names.get(one.getKey()))
              .toList();
          if (!unused.isEmpty() && !options.isForce()) {
            throw new IllegalStateException(
                "no further node has used the invitation of '" + String.join("', '", unused)
                    + "'; start the node first, or end the invitation with force");
          }
          pinned = used.values().stream().flatMap(Set::stream).toList();
          return validity.apply(change);
        })
        .compose(done -> {
          if (validity.keptBatches() > 0) {
            warn(
                "nodes that are not pinned have published with this invitation. Their messages so far stay valid");
          }
          return finishChange(
              "the invitation has ended, and all messages of the pinned nodes stay valid");
        });
  }

  /** Changes to format 2. */
  public Future<OwnerReport> upgrade() {
    PolicyEditor draft = writer.draft().upgrade(store.addresses());
    return writer
        .connect()
        .compose(done -> writer.publish(draft, List.of()))
        .compose(done -> finish());
  }

  /**
   * Tells the members where to find the network. If none is reachable, the next command does.
   *
   * @param needsMember whether it fails instead, unless no member is known yet
   */
  public Future<OwnerReport> setBootstrap(List<DialTarget> addresses, boolean needsMember) {
    boolean mustDeliver = needsMember && !options.isOffline() && !store.nodes().isEmpty();
    if (store.policy().format() == 1) {
      if (mustDeliver && !store.addresses().containsAll(addresses)) {
        throw new IllegalStateException(
            "nothing was changed: in policy format 1, members don't learn new addresses. Upgrade the network first, or set them offline, and give each member a new invitation");
      }
      warn(
          "in policy format 1, members don't learn these addresses. Give each a new invitation, or upgrade the network");
      return finish();
    }
    publisher.addAddresses(addresses);
    return writer
        .connect()
        .recover(problem -> writer.isForked() || mustDeliver
            ? Future.failedFuture(problem)
            : Future.succeededFuture())
        .compose(done -> writer.publish(writer.draft().setBootstrap(addresses), List.of()))
        .compose(done -> {
          if (!writer.isOnline()) {
            warn(
                "no member was reached, so none has the new addresses yet. Repeat the command when one is online");
          }
          return finish();
        });
  }

  private void warn(String text) {
    options.getWarningHandler().handle(text);
  }

  /** The roles, the members and their nodes. */
  public Future<NetworkReport> list() {
    Future<?> surveyed = options.isOffline()
        ? Future.succeededFuture()
        : writer.connect().compose(done -> survey.askAll()).compose(done -> finish());
    return surveyed.map(
        done -> NetworkReporter.report(store.policy(), survey.nodes(), survey.answers()));
  }

  // Steps.

  /** Only other members know which invitation a node has used. */
  private Future<Void> connectFor(String member) {
    PeerId node = PolicyEditor.identity(member);
    if (node == null) {
      select(writer.draft(), member);
    } // a wrong name is refused before any dial
    return writer
        .connect()
        .compose(done -> node == null ? Future.succeededFuture() : survey.identify(node));
  }

  /** Ends a change that is in force. Unless it is forced, it fails if a carrier was not read. */
  Future<OwnerReport> finishChange(String done) {
    return finish().map(report -> {
      if (poll.isComplete()) {
        return report;
      }
      String text = done + ", but " + poll.describe()
          + (options.isPurge()
              ? ". An earlier manifest may keep messages valid that were not seen. Repeat the command later"
              : ". Messages that were not collected are revoked until you approve them: list the held-back messages later");
      if (!options.isForce()) {
        throw new SilentReplicaException(text, report);
      }
      warn(text);
      return report;
    });
  }

  /** The command has taken effect by now, so a failed write does not fail it. */
  private Future<?> remember() {
    List<MemberNode> nodes =
        Stream.concat(survey.nodes().stream(), state.nodes().stream()).toList();
    return vertx
        .executeBlocking(() -> {
          store.saveNodes(nodes);
          store.saveHistory();
          return nodes;
        })
        .otherwise(problem -> {
          warn(
              "the owner's directory can't save which nodes and batches this command has seen, so later commands may not know them: "
                  + problem.getMessage());
          return nodes;
        });
  }

  Future<OwnerReport> finish() {
    if (state.lastFork() != null) {
      warn(
          "a node claims policy " + state.lastFork()
              + " from another copy of this directory, and was refused. To end the fork, recover with the root key");
    }
    return remember()
        .map(done -> new OwnerReport(
            store.policy().version().toString(),
            writer.isOnline(),
            validity.keptBatches(),
            List.copyOf(poll.answered),
            List.copyOf(poll.silent.keySet()),
            pinned));
  }
}
