package io.fencewire.protocol.wire;

import io.fencewire.peer.PeerId;
import java.util.ArrayList;
import java.util.List;

/**
 * One page of a witness's changes.
 *
 * @param epoch changes when the witness has forgotten nodes. The pages then start from the beginning
 */
public record PresenceReport(long epoch, long version, boolean isLast, List<Entry> entries) {
  /** The entries of a page. It takes a few seconds on a slow link. */
  public static final int ENTRIES_MAX = 1_000;

  /** The nodes that a witness remembers. */
  public static final int NODES_MAX = 65_536;

  private static final int ONLINE = 1;
  private static final int WITNESS = 2;

  /** A node's state, and for how long it has had it. */
  public record Entry(PeerId node, boolean isOnline, boolean isWitness, long ageSeconds) {}

  /** The body of the reply. */
  public byte[] encode() {
    ByteWriter out =
        new ByteWriter(64).u64(epoch).u64(version).u8(isLast ? 1 : 0).u16(entries.size());
    for (Entry one : entries) {
      out.bytes(one.node.toBytes())
          .u8((one.isOnline ? ONLINE : 0) | (one.isWitness ? WITNESS : 0))
          .u32(one.ageSeconds);
    }
    return out.toArray();
  }

  /** Ignores further bytes and flags, which a later version may add. */
  public static PresenceReport decode(byte[] body) throws WireException {
    ByteReader in = new ByteReader(body, 0, body.length);
    long epoch = in.u64("epoch");
    long version = in.u64("version");
    boolean isLast = in.flag("last");
    List<Entry> entries = new ArrayList<>();
    for (int left = in.u16("entries"); left > 0; left--) {
      PeerId node = PeerId.of(in.array(PeerId.SIZE, "node"));
      int flags = in.u8("flags");
      entries.add(new Entry(node, (flags & ONLINE) != 0, (flags & WITNESS) != 0, in.u32("age")));
    }
    return new PresenceReport(epoch, version, isLast, entries);
  }
}
