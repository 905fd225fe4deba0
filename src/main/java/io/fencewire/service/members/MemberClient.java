package io.fencewire.service.members;

import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerStatus;
import io.fencewire.bus.FutureLoops;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.LetterClaim;
import io.fencewire.policy.MemberNode;
import io.fencewire.policy.NodeProfile;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.Bytes;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Sends the requests of {@link MemberCodec}. */
record MemberClient(PeerNetwork network) {
  /** The LIVE connections. */
  Future<List<PeerConnection>> connections() {
    return network
        .peers()
        .map(all -> all.stream()
            .filter(one -> one.state() == ConnectionState.LIVE)
            .map(PeerStatus::connection)
            .toList());
  }

  /** Empty if the peer lacks the manifest. */
  Future<Bytes> manifestPart(PeerId peer, Bytes hash, long offset, Duration timeout) {
    return call(peer, new MemberCodec.Call(MemberCodec.MANIFEST, hash, offset), timeout);
  }

  Future<MemberCodec.NodeStatus> status(PeerId peer, Duration timeout) {
    return call(peer, new MemberCodec.Call(MemberCodec.STATUS, Bytes.EMPTY, 0), timeout)
        .compose(reply -> FutureLoops.decode(() -> MemberCodec.decodeStatus(ByteReader.of(reply))));
  }

  /** All nodes that the peer has met. Their certificates are not verified. */
  Future<List<MemberNode>> nodes(PeerId peer, Duration timeout) {
    return nodes(call -> call(peer, call, timeout));
  }

  /** Reads all pages of met nodes. */
  static Future<List<MemberNode>> nodes(Function<MemberCodec.Call, Future<Bytes>> source) {
    List<MemberNode> all = new ArrayList<>();
    return FutureLoops.repeat(() -> source
            .apply(new MemberCodec.Call(MemberCodec.NODES, Bytes.EMPTY, all.size()))
            .compose(
                reply -> FutureLoops.decode(() -> MemberCodec.decodeNodes(ByteReader.of(reply))))
            .map(page -> all.addAll(page)
                && page.size() == MemberCodec.NODES_PER_PAGE
                && all.size() < 2 * PolicyState.NODES_MAX))
        .map(all);
  }

  /** What the peer has seen of those nodes. */
  Future<List<NodeProfile>> profiles(PeerId peer, Duration timeout) {
    return profiles(call -> call(peer, call, timeout));
  }

  /** Reads all pages of profiles. */
  static Future<List<NodeProfile>> profiles(Function<MemberCodec.Call, Future<Bytes>> source) {
    List<NodeProfile> all = new ArrayList<>();
    return FutureLoops.repeat(() -> source
            .apply(new MemberCodec.Call(MemberCodec.PROFILES, Bytes.EMPTY, all.size()))
            .compose(
                reply -> FutureLoops.decode(() -> MemberCodec.decodeProfiles(ByteReader.of(reply))))
            .map(page -> all.addAll(page) && all.size() < 2 * PolicyState.NODES_MAX))
        .map(all);
  }

  /** A page of the claims of its dead letters. */
  Future<List<LetterClaim>> letters(PeerId peer, Bytes after, Duration timeout) {
    return call(peer, new MemberCodec.Call(MemberCodec.LETTERS, after, 0), timeout)
        .compose(
            reply -> FutureLoops.decode(() -> MemberCodec.decodeLetters(ByteReader.of(reply))));
  }

  private Future<Bytes> call(PeerId peer, MemberCodec.Call call, Duration timeout) {
    return network
        .request(peer, MemberCodec.TOPIC, Buffer.buffer(MemberCodec.encode(call)), timeout)
        .map(reply -> Bytes.wrap(reply.getBytes()));
  }
}
