package io.fencewire.service.members;

import io.fencewire.policy.HubDirectory;
import io.fencewire.policy.KnownHub;
import io.fencewire.policy.PolicyVersion;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireException;
import java.util.ArrayList;
import java.util.List;

/**
 * What a member tells a peer of the hubs. docs/internals/protocol.md has the format.
 *
 * @param roles those whose hubs the sender wants to know
 */
record HubReport(List<String> roles, List<KnownHub> hubs) {

  /** The limit of hubs in one report. */
  static final int HUBS_MAX = 2 * HubDirectory.HUBS_MAX;

  static final HubReport EMPTY = new HubReport(List.of(), List.of());

  /** A request of {@link MemberCodec}. The receiver needs this policy to judge the hubs. */
  byte[] encode(PolicyVersion policy) {
    ByteWriter out = new ByteWriter(256).u8(MemberCodec.HUBS);
    policy.encode(out);
    out.u8(roles.size());
    roles.forEach(role -> TopicMessage.encode(role, out));
    return out.bytes(KnownHub.encode(hubs)).toArray();
  }

  /** Reads a request. It is refused while the sender's policy has not arrived, and the sender retries. */
  static HubReport decode(ByteReader in, PolicyVersion own) throws WireException {
    in.u8("kind");
    PolicyVersion needed = PolicyVersion.decode(in);
    if (needed.isAfter(own)) {
      throw new WireException(
          "the report of hubs needs policy " + needed + ", and this node has " + own);
    }
    List<String> roles = new ArrayList<>();
    for (int left = in.u8("roles"); left > 0; left--) {
      roles.add(TopicMessage.decode(in));
    }
    List<KnownHub> hubs = KnownHub.decode(in);
    if (hubs.size() > HUBS_MAX) {
      throw new WireException(
          "a report has " + hubs.size() + " hubs, and the limit is " + HUBS_MAX);
    }
    return new HubReport(roles, hubs);
  }
}
