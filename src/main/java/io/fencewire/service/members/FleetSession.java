package io.fencewire.service.members;

import io.fencewire.api.EnrolledDevice;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.OwnerReport;
import io.fencewire.bus.FutureLoops;
import io.fencewire.common.EnumNames;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.EnrolledNode;
import io.fencewire.policy.EnrollerEntry;
import io.fencewire.policy.Manifest;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyEditor;
import io.fencewire.protocol.wire.Issuer;
import io.vertx.core.Future;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The part of an {@link OwnerSession} that deals with enrollers and their nodes. */
public final class FleetSession {
  /** The limit of the members in one command. */
  public static final int MEMBERS_MAX = 50_000;

  private static final int NAMED_MAX = 20;

  private final OwnerSession session;
  private final OwnerStore store;
  private final OwnerOptions options;
  private final OwnerNode owner;
  private final PolicyWriter writer;
  private final ValidityGuard validity;
  private final EnrolledNodeFinder finder;

  /**
   * The result of {@link #setState}.
   *
   * @param report null if no member was enrolled
   * @param listed the other members, which have entries in the policy
   */
  public record Change(@Nullable OwnerReport report, List<String> listed) {}

  FleetSession(
      OwnerSession session,
      OwnerStore store,
      OwnerOptions options,
      OwnerNode owner,
      PolicyWriter writer,
      ValidityGuard validity) {
    this.session = session;
    this.store = store;
    this.options = options;
    this.owner = owner;
    this.writer = writer;
    this.validity = validity;
    this.finder = new EnrolledNodeFinder(owner.publisher(), this::warn);
  }

  private void warn(String text) {
    options.getWarningHandler().handle(text);
  }

  private static String some(Collection<String> texts) {
    return texts.stream().limit(NAMED_MAX).map(text -> "\n  " + text).collect(Collectors.joining())
        + (texts.size() > NAMED_MAX ? "\n  and " + (texts.size() - NAMED_MAX) + " more" : "");
  }

  /** Changes to format 3. */
  public Future<OwnerReport> upgrade() {
    PolicyEditor draft = writer.draft().upgrade(store.addresses()).delegate();
    return writer
        .connect()
        .compose(done -> writer.publish(draft, List.of()))
        .compose(done -> session.finish());
  }

  /** The grants of an enroller that the hubs or its ledger know. */
  public Future<List<EnrolledDevice>> list(String name) {
    EnrollerEntry enroller = writer.draft().enrollers().find(name);
    return writer
        .connect()
        .compose(done -> finder.find(enroller, List.of()))
        .map(nodes -> nodes.stream()
            .map(node -> new EnrolledDevice(
                node.identity(),
                enroller.prefix() + node.grant().name(),
                node.grant().serial(),
                node.grant().generation(),
                store.policy().member(node.identity(), node.grant()).state()))
            .toList());
  }

  /** Retires an enroller, and leaves only these of its grants valid. */
  public Future<OwnerReport> seal(String name, List<EnrolledDevice> valid) {
    EnrollerEntry enroller = writer.draft().enrollers().find(name);
    Set<EnrolledNode> nodes = new LinkedHashSet<>();
    valid.forEach(device -> nodes.add(new EnrolledNode(
        device.identity(),
        new Issuer(
            enroller.key(),
            device.serial(),
            device.generation(),
            enroller.suffixOf(device.name())))));
    Set<Object> seen = new HashSet<>();
    List<String> repeated = nodes.stream()
        .filter(node -> !seen.add(node.grant().serial())
            || !seen.add(List.of(node.grant().name(), node.grant().generation())))
        .map(this::describe)
        .toList();
    if ((nodes.isEmpty() || !repeated.isEmpty()) && !options.isForce()) {
      throw new IllegalArgumentException(
          nodes.isEmpty()
              ? "nothing was changed: the list is empty, which would shut out all devices of enroller '"
                  + enroller.name() + "'. Force it if you mean that"
              : "nothing was changed: these grants repeat the serial, or the name and generation, of another. One of each pair is forged, or comes from a restored ledger. Take it out, or force it:"
                  + some(repeated));
    }
    List<String> readmitted = nodes.stream()
        .filter(node -> enroller.seal() != null && stateOf(node) == MemberState.UNKNOWN)
        .map(this::describe)
        .toList();
    if (!readmitted.isEmpty() && !options.isForce()) {
      throw new IllegalArgumentException(
          "nothing was changed: the list would admit these devices again, which the present seal omits. Take them out, or force it:"
              + some(readmitted));
    }
    Manifest seal = Manifest.of(
        nodes.stream().map(node -> node.digest(store.policy().network())).toList());
    return writer
        .connect()
        .compose(done -> compareWithKnown(enroller, nodes))
        .compose(done -> writer.publish(writer.draft().enrollers().seal(name, seal), List.of(seal)))
        .compose(done -> session.finish());
  }

  /** Refuses grants that nobody knows, because the list may be that of another enroller. Names the devices that a seal shuts out. */
  private Future<Void> compareWithKnown(EnrollerEntry enroller, Set<EnrolledNode> sealed) {
    return finder
        .find(enroller, List.of())
        .recover(problem -> {
          if (!options.isForce()) {
            return Future.failedFuture(problem);
          }
          warn(
              "no hub and no ledger has answered, so it is unknown which devices the seal shuts out");
          return Future.succeededFuture(List.of());
        })
        .map(found -> {
          Set<EnrolledNode> known = Set.copyOf(found);
          List<String> unknown = sealed.stream()
              .filter(node -> !known.contains(node))
              .map(this::describe)
              .toList();
          if (!unknown.isEmpty() && !options.isForce()) {
            throw new IllegalArgumentException(
                "nothing was changed: no hub and no ledger knows these grants of enroller '"
                    + enroller.name() + "'. Check that the list is its own, or force it:"
                    + some(unknown));
          }
          List<String> omitted = found.stream()
              .filter(node -> !sealed.contains(node))
              .filter(
                  node -> Set.of(MemberState.ACTIVE, MemberState.SUSPENDED).contains(stateOf(node)))
              .map(this::describe)
              .toList();
          if (!omitted.isEmpty()) {
            warn(
                "the seal shuts out these devices; to keep one, seal again with its line, and force it:"
                    + some(omitted));
          }
          return null;
        });
  }

  private String describe(EnrolledNode node) {
    return node.identity() + " with serial " + node.grant().serial() + " and the name '"
        + nameOf(node) + "'";
  }

  /** Suspends, resumes or removes the enrolled ones among these members, all with the same policies. A name stands for all its generations. */
  public Future<Change> setState(List<String> typed, MemberState state) {
    if (typed.size() > MEMBERS_MAX) {
      throw new IllegalArgumentException(
          "a command takes at most " + MEMBERS_MAX + " members, not " + typed.size());
    }
    Policy policy = store.policy();
    Set<String> listedNames = policy.content().entries().stream()
        .map(entry -> entry.member().name())
        .collect(Collectors.toSet());
    Set<String> open = new LinkedHashSet<>();
    Set<String> listed = new LinkedHashSet<>();
    for (String member : typed) {
      PeerId node = PolicyEditor.identity(member);
      String name = node != null
          ? node.toString()
          : Normalizer.normalize(member.strip(), Normalizer.Form.NFC);
      boolean mayBeEnrolled = node != null
          ? !policy.enrollers().isEmpty() && policy.entry(node).equals(MemberStatus.UNKNOWN)
          : !policy.enrollersOf(name).isEmpty();
      if (mayBeEnrolled) {
        open.add(name);
      } else if (node == null) {
        writer.draft().select(member, none -> null); // a wrong name is refused before any change
      }
      if (!mayBeEnrolled || listedNames.contains(name)) {
        listed.add(name);
      }
    }
    if (open.isEmpty()) {
      return Future.succeededFuture(new Change(null, List.copyOf(listed)));
    }
    return writer.connect().compose(done -> find(open)).compose(nodes -> {
      nodes.forEach(node -> open.removeAll(List.of(node.identity().toString(), nameOf(node))));
      open.removeAll(listed);
      List<String> unknown =
          open.stream().filter(member -> PolicyEditor.identity(member) == null).toList();
      if (!unknown.isEmpty()) {
        throw new IllegalArgumentException(
            "nothing was changed: no hub and no enroller knows a device of these names, or a seal omits it:"
                + some(unknown));
      }
      listed.addAll(open); // nodes of invitations
      return nodes.isEmpty()
          ? Future.succeededFuture(new Change(null, List.copyOf(listed)))
          : change(nodes, state).map(report -> new Change(report, List.copyOf(listed)));
    });
  }

  private String nameOf(EnrolledNode node) {
    return Objects.requireNonNull(store.policy().enroller(node.grant().key())).prefix()
        + node.grant().name();
  }

  /** A grant that a seal omits is void already, and its serial may be that of an honest device. */
  private Future<List<EnrolledNode>> find(Set<String> members) {
    List<EnrolledNode> found = new ArrayList<>();
    return FutureLoops.forEach(
            store.policy().enrollers(), NetworkSurvey.RELAYED_AT_ONCE, enroller -> {
              List<String> own = members.stream()
                  .filter(
                      member -> enroller.covers(member) || PolicyEditor.identity(member) != null)
                  .toList();
              return own.isEmpty()
                  ? Future.succeededFuture()
                  : finder.find(enroller, own).onSuccess(found::addAll);
            })
        .map(done -> found.stream()
            .filter(node -> members.contains(nameOf(node))
                || members.contains(node.identity().toString()))
            .filter(node -> !store.policy().lists(node.identity())
                && !stateOf(node).equals(MemberState.UNKNOWN))
            .toList());
  }

  private MemberState stateOf(EnrolledNode node) {
    return store.policy().member(node.identity(), node.grant()).state();
  }

  private UnaryOperator<PolicyEditor> setting(List<EnrolledNode> nodes, MemberState state) {
    return draft ->
        draft.enrollers().setState(nodes, state, state == MemberState.ACTIVE && options.isForce());
  }

  private Future<OwnerReport> change(List<EnrolledNode> nodes, MemberState state) {
    List<EnrolledNode> present =
        nodes.stream().filter(node -> stateOf(node) != MemberState.REMOVED).toList();
    boolean revives = state == MemberState.ACTIVE && options.isForce();
    Set<String> removedNames =
        nodes.stream().map(this::nameOf).collect(Collectors.toCollection(LinkedHashSet::new));
    present.forEach(node -> removedNames.remove(nameOf(node)));
    if (!removedNames.isEmpty() && state != MemberState.REMOVED && !revives) {
      throw new IllegalArgumentException(
          "nothing was changed: these devices are removed; enrol them again with new keys, or resume them with force:"
              + some(removedNames));
    }
    if (present.size() < nodes.size()) {
      warn((nodes.size() - present.size()) + " of these nodes were removed before"
          + (revives ? ": their revoked messages are valid again" : ", and stay removed"));
    }
    Future<Void> changed = state == MemberState.REMOVED
        ? remove(nodes, present)
        : writer.publish(setting(nodes, state).apply(writer.draft()), List.of());
    return changed.compose(
        done -> session.finishChange(nodes.size() + " enrolled nodes are " + EnumNames.of(state)));
  }

  private Future<Void> remove(List<EnrolledNode> nodes, List<EnrolledNode> present) {
    Set<PeerId> identities = nodes.stream()
        .map(EnrolledNode::identity)
        .collect(Collectors.toCollection(LinkedHashSet::new));
    owner.survey().exclude(identities::contains);
    UnaryOperator<PolicyEditor> removal = setting(nodes, MemberState.REMOVED);
    if (options.isPurge()) {
      return validity
          .purge(removal, batch -> identities.contains(batch.author()))
          .compose(purged -> validity.setPurged(List.copyOf(identities), true));
    }
    return validity
        .setPurged(present.stream().map(EnrolledNode::identity).toList(), false)
        .compose(unmarked -> validity.narrow(
            removal,
            setting(present, MemberState.SUSPENDED).apply(writer.draft()),
            present.stream().map(EnrolledNode::serialKey).toList(),
            present));
  }
}
