package io.fencewire.policy;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The owner's request for a page of one enroller's grants, to that enroller or to a hub. A page with fewer than {@link #PAGE_SIZE} is the last.
 *
 * @param afterSerial the last serial of the page before, or 0
 * @param members whole names, and identities. If there are none, all grants are meant
 */
public record GrantQuery(PeerId enroller, long afterSerial, Set<String> members) {
  /** The first byte, which tells it from the other requests to an enroller and to a device list. */
  public static final int KIND = 4;

  /** The limit of the members in a query, and the size of a full page. */
  public static final int PAGE_SIZE = 1_000;

  public Bytes encode() {
    ByteWriter out = new ByteWriter(256).u8(KIND).bytes(enroller.toBytes()).u32(afterSerial);
    members.stream().sorted().forEach(member -> TopicMessage.encode(member, out));
    return Bytes.wrap(out.toArray());
  }

  /** Reads what {@link #encode} has written. */
  public static GrantQuery decode(Bytes bytes) throws WireException {
    ByteReader in = ByteReader.of(bytes);
    if (in.u8("kind") != KIND) {
      throw new WireException("expected a query of grants");
    }
    PeerId enroller = PolicyCodec.key(in);
    long after = in.u32("serial");
    Set<String> members = new HashSet<>();
    while (in.remaining() > 0) {
      members.add(TopicMessage.decode(in));
    }
    return new GrantQuery(enroller, after, members);
  }

  /** The page of these grants. It ends with a whole serial, because a stolen key may have signed one several times. */
  public Bytes answer(EnrollerEntry entry, Stream<EnrolledNode> grants) {
    boolean hasIdentities =
        members.stream().anyMatch(member -> PolicyEditor.identity(member) != null);
    List<EnrolledNode> all = grants
        .filter(one -> one.grant().key().equals(enroller) && one.grant().serial() > afterSerial)
        .filter(one -> members.isEmpty()
            || members.contains(entry.prefix() + one.grant().name())
            || (hasIdentities && members.contains(one.identity().toString())))
        .distinct()
        .sorted(Comparator.comparingLong(one -> one.grant().serial()))
        .toList();
    int end = Math.min(all.size(), PAGE_SIZE);
    while (end < Math.min(all.size(), PAGE_SIZE + PAGE_SIZE / 5)
        && all.get(end).grant().serial() == all.get(end - 1).grant().serial()) {
      end++;
    }
    ByteWriter out = new ByteWriter(256);
    EnrolledNode.encode(all.subList(0, end), out);
    return Bytes.wrap(out.toArray());
  }
}
