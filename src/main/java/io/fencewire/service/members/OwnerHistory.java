package io.fencewire.service.members;

import io.fencewire.common.BoundedMap;
import io.fencewire.policy.Manifest;
import io.fencewire.policy.PolicyVersion;
import io.fencewire.protocol.wire.BatchId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.WireException;
import java.util.LinkedHashMap;
import java.util.Map;

/** The file {@code history} of an owner: what it has signed and listed. docs/FORMATS.md has the format. */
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
    return history;
  }
}
