package io.fencewire.service.members;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Manifest;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyVersion;
import io.fencewire.protocol.wire.BatchId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.WireException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The file {@code history} of an owner: what it has signed and listed. docs/internals/formats.md has the format. */
final class OwnerHistory {
  static final String NAME = "history";
  private static final String HEAD = "fwsigned";
  private static final int VERSIONS_MAX = 16_384;

  /** The topics of those manifests whose authors were no members any more. */
  final Map<Bytes, TopicFilter> manifestTopics = new LinkedHashMap<>();

  /** The last list of held-back batches, by their digests. */
  final Map<Bytes, BatchId> listed = new LinkedHashMap<>();

  /** How many versions were signed since a member has confirmed one. */
  long undelivered;

  private final Map<Long, PolicyVersion> signed = new BoundedMap<>(VERSIONS_MAX);

  // The removals that have begun, by the entries that they suspend. Empty until the hubs are read.
  private final Map<List<PeerId>, Optional<List<Bytes>>> removals = new LinkedHashMap<>();

  /** Returns false if this removal has begun before. */
  synchronized boolean beginRemoval(List<PeerId> keys) {
    return removals.putIfAbsent(keys, Optional.empty()) == null;
  }

  synchronized void setCollected(List<PeerId> keys, List<Bytes> digests) {
    removals.put(keys, Optional.of(digests));
  }

  /** What the first attempt at a removal has found at the hubs. */
  synchronized Optional<List<Bytes>> collected(List<PeerId> keys) {
    return removals.getOrDefault(keys, Optional.empty());
  }

  /** A purge may void some of it. */
  synchronized void forgetCollected() {
    removals.replaceAll((keys, digests) -> Optional.empty());
  }

  /** Drops the removals that are finished or withdrawn. */
  synchronized void endRemovals(Policy stored) {
    removals
        .keySet()
        .removeIf(
            keys -> keys.stream().anyMatch(key -> stored.stateOf(key) != MemberState.SUSPENDED));
  }

  synchronized void add(PolicyVersion version) {
    signed.put(version.number(), version);
  }

  /** Whether this folder has signed another policy under that number. Called on any thread. */
  synchronized boolean contradicts(PolicyVersion version) {
    PolicyVersion own = signed.get(version.number());
    return own != null && own.epoch() == version.epoch() && !own.equals(version);
  }

  synchronized byte[] encode() {
    ByteWriter out = StateFileCodec.begin(HEAD).u32(undelivered).u16(signed.size());
    signed.values().forEach(version -> version.encode(out));
    out.u16(manifestTopics.size());
    manifestTopics.forEach((hash, topics) -> topics.encode(out.bytes(hash)));
    out.u16(listed.size());
    listed.forEach((digest, id) -> out.bytes(digest).log(id.log()).u64(id.number()));
    out.u16(removals.size());
    removals.forEach((keys, digests) -> {
      out.u16(keys.size());
      keys.forEach(key -> out.bytes(key.toBytes()));
      out.u8(digests.isPresent() ? 1 : 0).u32(digests.orElse(List.of()).size());
      digests.orElse(List.of()).forEach(out::bytes);
    });
    return StateFileCodec.finish(out);
  }

  static OwnerHistory decode(byte[] bytes) throws WireException {
    ByteReader in = StateFileCodec.open(bytes, HEAD);
    OwnerHistory history = new OwnerHistory();
    history.undelivered = in.u32("undelivered");
    for (int left = in.u16("versions"); left > 0; left--) {
      history.add(PolicyVersion.decode(in));
    }
    for (int left = in.u16("manifests"); left > 0; left--) {
      history.manifestTopics.put(in.bytes(Manifest.DIGEST_SIZE, "hash"), TopicFilter.decode(in));
    }
    for (int left = in.u16("batches"); left > 0; left--) {
      history.listed.put(
          in.bytes(Manifest.DIGEST_SIZE, "digest"), new BatchId(in.log(), in.u64("number")));
    }
    for (int left = in.u16("removals"); left > 0; left--) {
      List<PeerId> keys = new ArrayList<>();
      for (int count = in.u16("keys"); count > 0; count--) {
        keys.add(PeerId.of(in.array(PeerId.SIZE, "key")));
      }
      boolean isCollected = in.flag("collected");
      List<Bytes> digests = new ArrayList<>();
      for (long count = in.u32("digests"); count > 0; count--) {
        digests.add(in.bytes(Manifest.DIGEST_SIZE, "digest"));
      }
      history.removals.put(keys, isCollected ? Optional.of(digests) : Optional.empty());
    }
    return history;
  }
}
