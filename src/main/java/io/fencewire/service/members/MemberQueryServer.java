package io.fencewire.service.members;

import io.fencewire.bus.DeadLetterFilter;
import io.fencewire.bus.DeadLetterSource;
import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.ReaderOffsets;
import io.fencewire.bus.message.MemberMessage;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.LetterClaim;
import io.fencewire.policy.MemberNode;
import io.fencewire.policy.NodeProfile;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.Bytes;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Tells the owner of a node's dead letters, and of the nodes that it has met. Each JVM of the node has its own, so the JVM
 * that is asked adds those of the others. If one of them fails, the owner gets no answer, because a part would pass for the whole.
 */
final class MemberQueryServer {
  private static final long TIMEOUT_MILLIS = 15_000;

  private final Vertx vertx;
  private final NodeBus bus;
  private final PolicyState state;

  // What the other JVMs had when the owner asked for the first page.
  private List<MemberNode> otherNodes = List.of();
  private List<NodeProfile> otherProfiles = List.of();

  MemberQueryServer(Vertx vertx, NodeBus bus, PolicyState state) {
    this.vertx = vertx;
    this.bus = bus;
    this.state = state;
  }

  /** A page of the whole node. */
  Future<byte[]> answer(MemberCodec.Call call) {
    if (call.kind() == MemberCodec.LETTERS) {
      return letters(call);
    }
    if (call.kind() == MemberCodec.PROFILES) {
      return (call.offset() > 0
              ? Future.succeededFuture(otherProfiles)
              : ofOtherJvms(MemberClient::profiles).map(all -> otherProfiles = all))
          .map(others -> profilePage(others, call.offset()));
    }
    return (call.offset() > 0
            ? Future.succeededFuture(otherNodes)
            : ofOtherJvms(MemberClient::nodes).map(all -> otherNodes = all))
        .map(others -> nodePage(others, call.offset()));
  }

  /** A page of this JVM alone. Without a store, there is no page of letters. */
  private Future<Optional<Bytes>> answerHere(MemberCodec.Call call) {
    if (call.kind() != MemberCodec.LETTERS) {
      return Future.succeededFuture(Optional.of(Bytes.wrap(
          call.kind() == MemberCodec.PROFILES
              ? profilePage(List.of(), call.offset())
              : nodePage(List.of(), call.offset()))));
    }
    return ReaderOffsets.all(vertx).get(bus.addresses().node()) instanceof DeadLetterSource readers
        ? vertx.executeBlocking(
            () ->
                Optional.of(Bytes.wrap(MemberCodec.encodeLetters(claimsOf(readers), call.hash()))),
            false)
        : Future.succeededFuture(Optional.empty());
  }

  private byte[] nodePage(List<MemberNode> others, long offset) {
    return MemberCodec.encode(Stream.concat(state.nodes().stream(), others.stream())
        .distinct()
        .sorted(Comparator.comparing(MemberNode::isEnrolled).thenComparing(MemberNode::identity))
        .skip(offset)
        .limit(MemberCodec.NODES_PER_PAGE)
        .toList());
  }

  private byte[] profilePage(List<NodeProfile> others, long offset) {
    Map<PeerId, NodeProfile> merged = new TreeMap<>();
    Stream.concat(state.profiles().stream(), others.stream())
        .forEach(one -> merged.merge(one.identity(), one, NodeProfile::plus));
    return MemberCodec.encodeProfiles(
        merged.values().stream().skip(offset).toList(), MemberCodec.PROFILE_PAGE_BYTES);
  }

  /** The first page of all is among the first pages of each JVM. */
  private Future<byte[]> letters(MemberCodec.Call call) {
    Future<List<Bytes>> others =
        ofOtherJvms(source -> source.apply(call).map(page -> List.of(page)));
    return answerHere(call)
        .compose(own -> others.compose(pages -> {
          if (own.isEmpty() && pages.isEmpty()) {
            return Future.failedFuture("its store does not run");
          }
          return FutureLoops.decode(() -> {
            List<LetterClaim> all = new ArrayList<>();
            for (Bytes page : Stream.concat(own.stream(), pages.stream()).toList()) {
              all.addAll(MemberCodec.decodeLetters(ByteReader.of(page)));
            }
            return MemberCodec.encodeLetters(all, call.hash());
          });
        }));
  }

  private List<LetterClaim> claimsOf(DeadLetterSource readers) {
    DeadLetterFilter filter = new DeadLetterFilter(state);
    List<LetterClaim> claims = new ArrayList<>();
    readers.forEachLetter((letter, topic) -> claims.add(filter.claimOf(letter, topic)));
    return claims;
  }

  /** Reads each other JVM that has such a list. */
  private <T> Future<List<T>> ofOtherJvms(
      Function<Function<MemberCodec.Call, Future<Bytes>>, Future<List<T>>> reader) {
    return bus.fromEach(
            bus.members().stream().filter(jvm -> !jvm.equals(bus.jvm())),
            jvm -> reader.apply(call -> bus.ask(
                    new NodeBus.RemoteListener(jvm, bus.addresses().policies(jvm)),
                    new MemberMessage.AskPage(Bytes.wrap(MemberCodec.encode(call))),
                    TIMEOUT_MILLIS,
                    MemberMessage.Document.class)
                .map(MemberMessage.Document::bytes)))
        .map(lists -> lists.stream().flatMap(List::stream).toList());
  }

  /** Answers another JVM with a page of this one; empty if this JVM has no such list. */
  Future<Optional<Bytes>> answerOtherJvm(MemberMessage.AskPage ask) {
    return FutureLoops.decode(() -> MemberCodec.decodeCall(ByteReader.of(ask.call())))
        .compose(this::answerHere);
  }
}
