package io.fencewire.service.members;

import io.fencewire.api.NetworkReport;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.OwnerReport;
import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.SyncMessage.FindReplicas;
import io.fencewire.bus.message.SyncMessage.SearchResult;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Manifest;
import io.fencewire.policy.MemberNode;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyEditor;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.identity.SigningIdentity;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.text.Normalizer;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One command of a private network's owner, on a node that the owner key has certified. */
public final class OwnerSession {
  /** After a suspension, the member's messages in flight get this long to reach the replicas. */
  private static final long SETTLE_MILLIS = 2_000;

  /** A suspension may cost the only connection, so the survey gets this long to make others. */
  private static final long SURVEY_LEAD_MILLIS = 500;

  private static final long SEARCH_MILLIS = 30_000;

  /** The time for reading all replicas, and that for all other nodes. */
  private static final long REPLICAS_NANOS = 1_200_000_000_000L;

  private static final long OTHERS_NANOS = 600_000_000_000L;

  private final Vertx vertx;
  private final NodeBus bus;
  private final OwnerStore store;
  private final SigningIdentity key;
  private final OwnerOptions options;
  private final PolicyPublisher publisher;
  private final PolicyState state;
  private final NetworkSurvey survey;
  private final Set<PeerId> answered = new LinkedHashSet<>();
  private final Map<PeerId, String> silent = new LinkedHashMap<>();
  private List<PeerId> pinned = List.of();
  private int keptBatches;
  private boolean isOnline;

  /** To be created and called on one context, while the node of this name runs. */
  public OwnerSession(
      Vertx vertx, String node, OwnerStore store, SigningIdentity key, OwnerOptions options) {
    this.vertx = vertx;
    this.bus = new NodeBus(vertx, node);
    this.store = store;
    this.key = key;
    this.options = options;
    this.publisher = new PolicyPublisher(vertx, node, addresses(store.addresses(), options));
    this.state = publisher.state();
    state.adopt(store.policy(), store.manifests());
    store.manifests().forEach(state::add);
    this.survey = new NetworkSurvey(vertx, state, publisher.client(), store.nodes());
  }

  /** The bootstrap addresses, and those of the options. */
  public static List<DialTarget> addresses(List<DialTarget> bootstrap, OwnerOptions options) {
    return Stream.concat(options.getPeers().stream().map(DialTarget::parse), bootstrap.stream())
        .distinct()
        .toList();
  }

  // Commands.

  /**
   * A change that takes nothing from any member. It needs no network while the owner has met no
   * member yet.
   */
  public Future<OwnerReport> add(UnaryOperator<PolicyEditor> change) {
    return add(change.apply(draft()), Future::succeededFuture);
  }

  /** Lists a node. Its entry would override an invitation that it has used, so that is refused. */
  public Future<OwnerReport> add(PeerId node, String name, String role) {
    return add(
        draft().add(node, false, name, role),
        () -> (isOnline ? survey.run(false) : Future.succeededFuture()).compose(done -> {
          MemberStatus known = store.policy().member(node, survey.issuerOf(node));
          return known.state() == MemberState.UNKNOWN || known.state() == MemberState.REMOVED
              ? Future.succeededFuture()
              : Future.failedFuture(new IllegalArgumentException(node + " is a node of member '"
                  + known.name() + "' already; give it another role instead"));
        }));
  }

  private Future<OwnerReport> add(PolicyEditor draft, Supplier<Future<Void>> check) {
    draft.sign(key); // a full policy is refused before any dial
    Future<Void> connected = options.isOffline()
        ? Future.succeededFuture()
        : connect()
            .recover(problem -> store.nodes().isEmpty() && !isForked() && !isOnline
                ? Future.succeededFuture()
                : Future.failedFuture(problem));
    return connected
        .compose(done -> check.get())
        .compose(done -> publish(draft, List.of()).recover(problem -> {
          // Once it is stored, the caller must get the invitation. That then carries the policy.
          isOnline = false;
          return draft.isSameAs(store.policy()) && store.isSaved() && !isForked()
              ? Future.succeededFuture()
              : Future.failedFuture(problem);
        }))
        .compose(done -> finish());
  }

  /** A change of roles. Earlier messages that lose their permission stay valid. */
  public Future<OwnerReport> change(UnaryOperator<PolicyEditor> change) {
    PolicyEditor draft = change.apply(draft());
    return connect()
        .compose(done -> narrow(draft, Future.succeededFuture()))
        .compose(done -> finish());
  }

  /** Gives a member another role. */
  public Future<OwnerReport> assign(String member, String role) {
    return connectFor(member)
        .compose(done -> {
          PolicyEditor draft = draft();
          return narrow(
              draft.assign(draft.select(member, survey::issuerOf), role), Future.succeededFuture());
        })
        .compose(done -> finish());
  }

  /** Shuts a member out. Its messages stay valid. */
  public Future<OwnerReport> suspend(String member) {
    return connectAgainst(member)
        .compose(done -> publish(setState(member, MemberState.SUSPENDED), List.of()))
        .compose(done -> finish());
  }

  /** Admits a suspended member again; with force also a removed one. */
  public Future<OwnerReport> resume(String member) {
    return connectFor(member)
        .compose(done -> {
          PolicyEditor draft = draft();
          List<PeerId> keys = draft.select(member, survey::issuerOf);
          return publish(
              options.isForce() ? draft.revive(keys) : draft.setState(keys, MemberState.ACTIVE),
              List.of());
        })
        .compose(done -> finish());
  }

  /** Drops removed entries, and the oldest manifests. */
  public Future<OwnerReport> prune(int manifests) {
    PolicyEditor draft = draft().pruneEntries().pruneManifests(manifests);
    return connect().compose(done -> publish(draft, List.of())).compose(done -> finish());
  }

  /** Suspends a member, collects its messages, and removes it. It can be repeated. */
  public Future<OwnerReport> remove(String member) {
    return connectAgainst(member)
        .compose(connected -> {
          if (options.isPurge()) {
            return publish(setState(member, MemberState.REMOVED), List.of());
          }

          Future<Void> surveyed = survey.run(false);
          return FutureLoops.awaitAtMost(vertx, surveyed, SURVEY_LEAD_MILLIS)
              .compose(any -> publish(setState(member, MemberState.SUSPENDED), List.of()))
              .compose(suspended -> narrow(
                      setState(member, MemberState.REMOVED),
                      Future.all(surveyed, FutureLoops.delay(vertx, SETTLE_MILLIS)))
                  .recover(problem -> Future.failedFuture(new IllegalStateException(
                      "'" + member + "' is suspended, but not removed: " + problem.getMessage(),
                      problem))));
        })
        .compose(done -> finish());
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

  private PolicyEditor setState(String member, MemberState next) {
    PolicyEditor draft = draft();
    return draft.setState(draft.select(member, survey::issuerOf), next);
  }

  /** Ends a member's invitation, and lists the nodes that have used it. */
  public Future<OwnerReport> pin(String member) {
    PeerId invitation = draft().invitation(member);
    return connect()
        .compose(done -> survey.run(true))
        .compose(done -> {
          survey
              .unanswered()
              .forEach(node -> silent.put(node, "it does not say which nodes it has met"));
          Set<PeerId> nodes = new LinkedHashSet<>();
          survey.nodes().stream()
              .filter(node -> invitation.equals(node.certificate().issuer()))
              .forEach(node -> nodes.add(node.identity()));
          // A stored batch also shows that its author has used the invitation.
          return collect(
                  draft().pin(invitation, nodes), Integer.MAX_VALUE, Future.succeededFuture())
              .compose(collector -> {
                nodes.addAll(collector.authors());
                nodes.removeIf(store.policy()::lists);
                if (nodes.isEmpty() && !options.isForce()) {
                  return Future.failedFuture(
                      new IllegalStateException("no further node has used the invitation of '"
                          + member + "'; start the node first, or end the invitation with force"));
                }
                pinned = List.copyOf(nodes);
                return narrow(draft().pin(invitation, nodes), Future.succeededFuture());
              });
        })
        .compose(done -> finish());
  }

  /** Changes to format 2, unless that may shut members out. */
  public Future<OwnerReport> upgrade() {
    PolicyEditor draft = draft().upgrade(store.addresses());
    return connect()
        .compose(done -> store.policy().format() > 1
            ? Future.succeededFuture()
            : publisher
                .awaitDials()
                .compose(dialled -> survey.run(true))
                .compose(surveyed -> checkUpgrade()))
        .compose(done -> publish(draft, List.of()))
        .compose(done -> finish());
  }

  private Future<Void> checkUpgrade() {
    StringBuilder list = new StringBuilder();
    for (NetworkReport.MemberReport member :
        NetworkReporter.report(store.policy(), survey.nodes(), survey.answers()).members()) {
      for (NetworkReport.NodeReport node : member.nodes()) {
        boolean isOutdated = survey.isOutdated(node.identity());
        if (member.status().state() != MemberState.REMOVED
            && (isOutdated || node.version() == null)) {
          list.append("\n  '" + member.status().name() + "' (" + node.identity() + ") "
              + (isOutdated ? "runs an older release" : "is silent, so its release is unknown"));
          if (!isOutdated) {
            silent.put(node.identity(), "it does not answer");
          }
        }
      }
    }
    return publisher.client().connections().compose(all -> {
      if (all.stream()
          .noneMatch(one -> NetworkSurvey.knowsFormat2(one) && !one.address().isThrough())) {
        throw new IllegalStateException(
            "nothing was changed: no member that can be dialled reads policy format 2. Update the hubs first"
                + list);
      }
      if (!list.isEmpty() && !options.isForce()) {
        throw new IllegalStateException(
            "nothing was changed: policy format 2 would shut out the nodes of older releases:"
                + list + "\nUpdate and start them, or force it");
      }
      if (!list.isEmpty()) {
        warn("nodes of older releases are shut out until they are updated:" + list);
      }
      return Future.succeededFuture();
    });
  }

  /** Tells the members where to find the network. If none is reachable, the next command does. */
  public Future<OwnerReport> setBootstrap(List<DialTarget> addresses) {
    if (store.policy().format() == 1) {
      warn(
          "in policy format 1, members don't learn these addresses. Give each a new invitation, or upgrade the network");
      return finish();
    }
    publisher.addAddresses(addresses);
    return connect()
        .recover(problem -> isForked() ? Future.failedFuture(problem) : Future.succeededFuture())
        .compose(done -> publish(draft().setBootstrap(addresses), List.of()))
        .compose(done -> {
          if (!isOnline) {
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
        : connect().compose(done -> survey.run(true)).compose(done -> finish());
    return surveyed.map(
        done -> NetworkReporter.report(store.policy(), survey.nodes(), survey.answers()));
  }

  // Steps.

  private PolicyEditor draft() {
    return PolicyEditor.after(store.policy());
  }

  private boolean isForked() {
    return state.current().version().isAfter(store.policy().version());
  }

  private Future<Void> checkFork() {
    return !isForked()
        ? Future.succeededFuture()
        : Future.failedFuture(
            new IllegalStateException(
                "the network has policy " + state.current().version()
                    + ", which this folder has not signed; its last is "
                    + store.policy().version()
                    + ". Use the newest copy of the folder. If there is none, the owner key has leaked: recover with the root key"));
  }

  private Future<Void> connect() {
    if (options.isOffline()) {
      return Future.failedFuture(new IllegalArgumentException(
          "this change needs the network; only new members and new roles can be added offline"));
    }
    return publisher
        .connect()
        .onSuccess(done -> isOnline = true)
        .transform(end -> checkFork()
            .compose(same ->
                end.succeeded() ? Future.succeededFuture() : Future.failedFuture(end.cause())));
  }

  /** Only other members know which invitation a node has used. */
  private Future<Void> connectFor(String member) {
    boolean isKnown = draft().canSelect(member, survey::issuerOf);
    return connect().compose(done -> isKnown ? Future.succeededFuture() : survey.run(true));
  }

  /** Publishes a draft, with a manifest of the batches that it would make void. */
  private Future<Void> narrow(PolicyEditor draft, Future<?> ready) {
    if (options.isPurge() || !draft.sign(key).mayVoid(store.policy())) {
      return publish(draft, List.of());
    }
    return collect(draft, draft.manifestCapacity(), ready).compose(collector -> {
      Manifest manifest = collector.manifest();
      keptBatches = manifest.name().count();
      return publish(draft.addManifest(manifest.name()), List.of(manifest));
    });
  }

  private Future<ManifestCollector> collect(PolicyEditor draft, int capacity, Future<?> ready) {
    ManifestCollector collector = new ManifestCollector(
        vertx, bus, state, key::verify, store.policy(), draft.sign(key), capacity);
    return Future.all(ready, findReplicas())
        .compose(done -> survey.run(false))
        .compose(done -> {
          Set<PeerId> replicas = survey.replicas();
          replicas.stream()
              .filter(node -> !survey.answers().containsKey(node))
              .forEach(node -> silent.put(
                  node, survey.isActive(node) ? "it does not answer" : "it is suspended"));
          Map<Boolean, List<PeerId>> sources = survey.answers().keySet().stream()
              .filter(survey::isActive)
              .collect(Collectors.partitioningBy(replicas::contains));
          // The other nodes add what only their memory has.
          return read(collector, Objects.requireNonNull(sources.get(true)), REPLICAS_NANOS)
              .compose(read ->
                  read(collector, Objects.requireNonNull(sources.get(false)), OTHERS_NANOS));
        })
        .compose(done -> collector.isOverfull()
            ? Future.failedFuture(PolicyEditor.manifestsFull())
            : checkSilent())
        .map(collector);
  }

  /** Each node gets at most half of the time that is left, so a slow one starves no other. */
  private Future<Void> read(ManifestCollector collector, List<PeerId> nodes, long nanos) {
    LongSupplier clock = RuntimeEnvironment.of(vertx).nanoTime();
    long end = clock.getAsLong() + nanos;
    return FutureLoops.forEach(nodes, 1, node -> {
      long deadline = end - (end - clock.getAsLong()) / 2;
      return collector
          .collect(node, deadline)
          .recover(problem -> collector.collect(node, deadline))
          .transform(result -> {
            if (result.succeeded()) {
              answered.add(node);
            } else {
              silent.put(node, String.valueOf(result.cause().getMessage()));
            }
            return survey.release(node);
          });
    });
  }

  private Future<?> findReplicas() {
    return bus.askHere(
            bus.addresses().history(bus.jvm()),
            new FindReplicas(List.of()),
            SEARCH_MILLIS,
            SyncMessage.class)
        .compose(reply -> reply instanceof SearchResult found
            ? Future.succeededFuture(found.replicas())
            : Future.failedFuture("it was refused"))
        .onSuccess(replicas -> replicas.forEach(survey::foundReplica))
        .recover(problem -> options.isForce()
            ? Future.succeededFuture()
            : Future.failedFuture(new IllegalStateException(
                "the search for replicas has failed (" + problem.getMessage()
                    + "); repeat the command, or force it",
                problem)));
  }

  private Future<Void> checkSilent() {
    if ((silent.isEmpty() && !answered.isEmpty()) || options.isForce()) {
      return Future.succeededFuture();
    }
    String who = silent.isEmpty()
        ? "no node has answered"
        : silent.entrySet().stream()
            .map(one -> (survey.replicas().contains(one.getKey()) ? "replica '" : "node '")
                + state
                    .current()
                    .member(one.getKey(), survey.issuerOf(one.getKey()))
                    .name() + "' (" + one.getKey() + ") is silent: " + one.getValue())
            .collect(Collectors.joining("; "));
    return remember()
        .compose(
            done -> Future.failedFuture(
                new IllegalStateException(
                    who
                        + ". Messages that only it has would become void. Repeat the command when it is back, or force it")));
  }

  /** Signs, stores and delivers a draft. One without a change is not signed. */
  private Future<Void> publish(PolicyEditor draft, List<Manifest> manifests) {
    return checkFork().compose(same -> {
      Policy next = draft.isSameAs(store.policy()) ? store.policy() : draft.sign(key);
      List<Manifest> all = Stream.concat(
              manifests.stream(), state.current().manifests().values().stream())
          .toList();
      return vertx
          .executeBlocking(() -> {
            store.save(next, all);
            return next;
          })
          .compose(saved -> {
            state.adopt(next, all);
            return isOnline ? publisher.confirm() : Future.succeededFuture();
          });
    });
  }

  private Future<?> remember() {
    List<MemberNode> nodes =
        Stream.concat(survey.nodes().stream(), state.nodes().stream()).toList();
    return vertx.executeBlocking(() -> {
      store.saveNodes(nodes);
      return nodes;
    });
  }

  private Future<OwnerReport> finish() {
    return remember()
        .map(done -> new OwnerReport(
            store.policy().version().toString(),
            isOnline,
            keptBatches,
            List.copyOf(answered),
            List.copyOf(silent.keySet()),
            pinned));
  }
}
