package io.fencewire.bus;

import io.fencewire.bus.message.MemberMessage.AskDocument;
import io.fencewire.bus.message.MemberMessage.AskNotices;
import io.fencewire.bus.message.MemberMessage.Document;
import io.fencewire.bus.message.MemberMessage.PolicyNotice;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.KnownHub;
import io.fencewire.policy.Manifest;
import io.fencewire.policy.MemberNode;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.PolicyVersion;
import io.fencewire.policy.PrivateNetwork;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.WireException;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fetches newer policies, missing manifests and the known hubs from the other JVMs of a node. */
public final class PolicyFollower {
  private static final Logger LOG = LoggerFactory.getLogger(PolicyFollower.class);
  private static final long TIMEOUT_MILLIS = 10_000;

  private final NodeBus bus;
  private final BiFunction<PrivateNetwork, MemberNode, PolicyState> states;
  private final Set<String> fetching = new HashSet<>();
  private final Map<String, PolicyNotice> waiting = new HashMap<>();

  /** Updates the state that {@code states} returns for the member of a notice. */
  public PolicyFollower(NodeBus bus, BiFunction<PrivateNetwork, MemberNode, PolicyState> states) {
    this.bus = bus;
    this.states = states;
  }

  /** What a JVM with this state announces. */
  public static PolicyNotice notice(String jvm, PolicyState state) {
    ByteWriter member = new ByteWriter(256);
    state.network().encode(member);
    state.self().encode(member);
    Authorizer current = state.current();
    ByteWriter version = new ByteWriter(40);
    current.version().encode(version);
    return new PolicyNotice(
        jvm,
        Bytes.wrap(member.toArray()),
        Bytes.wrap(version.toArray()),
        current.manifests().keySet().stream().map(Manifest.Name::hash).toList(),
        Bytes.wrap(KnownHub.encode(state.hubs().all())),
        state.hubs().roles());
  }

  /** Listens on the calling context, and asks for the present notices. */
  public Future<Void> start() {
    return bus.listen(bus.addresses().policies(), message -> {
          if (message.body() instanceof PolicyNotice notice && !notice.jvm().equals(bus.jvm())) {
            waiting.put(notice.jvm(), notice);
            next(notice.jvm());
          }
        })
        .completion()
        .onSuccess(listening -> bus.publish(bus.addresses().policies(), new AskNotices(List.of())));
  }

  /** Notices are repeated, so the next one retries a failure. */
  private void next(String jvm) {
    if (waiting.containsKey(jvm) && fetching.add(jvm)) {
      catchUp(Objects.requireNonNull(waiting.remove(jvm)))
          .onFailure(problem -> LOG.warn(
              "{}: can't get the policy from another JVM, retrying: {}",
              bus.addresses().node(),
              problem.toString()))
          .onComplete(done -> {
            fetching.remove(jvm);
            next(jvm);
          });
    }
  }

  private Future<Void> catchUp(PolicyNotice notice) {
    try {
      ByteReader member = ByteReader.of(notice.member());
      PolicyState state = states.apply(PrivateNetwork.decode(member), MemberNode.decode(member));
      boolean isNewer = PolicyVersion.decode(ByteReader.of(notice.version()))
          .isAfter(state.forHandshake().version());
      List<KnownHub> hubs = KnownHub.decode(ByteReader.of(notice.hubs()));
      return (isNewer
              ? ask(notice, Bytes.EMPTY).compose(policy -> offer(state, policy))
              : Future.<Void>succeededFuture())
          .andThen(done -> {
            notice.hubRoles().forEach(state::followHubs);
            state.restoreHubs(hubs);
          })
          .compose(done -> Future.all(state.current().missingManifests().stream()
              .filter(name -> notice.manifests().contains(name.hash()))
              .map(name -> ask(notice, name.hash())
                  .onSuccess(bytes -> Optional.ofNullable(Manifest.decode(name, bytes.toArray()))
                      .ifPresent(state::add)))
              .toList()))
          .mapEmpty();
    } catch (WireException malformed) {
      return Future.failedFuture(malformed);
    }
  }

  private static Future<Void> offer(PolicyState state, Bytes policy) {
    try {
      state.offer(policy);
      return Future.succeededFuture();
    } catch (WireException wrong) {
      return Future.failedFuture(wrong);
    }
  }

  private Future<Bytes> ask(PolicyNotice from, Bytes hash) {
    return bus.ask(
            new NodeBus.RemoteListener(from.jvm(), bus.addresses().policies(from.jvm())),
            new AskDocument(hash),
            TIMEOUT_MILLIS,
            Document.class)
        .map(Document::bytes);
  }
}
