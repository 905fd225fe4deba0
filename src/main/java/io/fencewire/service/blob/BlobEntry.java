package io.fencewire.service.blob;

import io.fencewire.common.Sha256;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.protocol.wire.BlobId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.storage.file.FileKind;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What a node knows of one blob: the messages that refer to it, and why it is kept. Its file has the format {@code fwblobid}. */
final class BlobEntry {
  /** The most references that are remembered. The oldest go first. */
  static final int REFERENCES_MAX = 256;

  private static final int WANTED = 1;
  private static final int FOREIGN = 2;
  private static final int OWED = 4;
  private static final int LOST_REFERENCES = 8;
  private static final int HELD = 16;
  private static final int EVICTED = 32;
  private static final int PINNED = 64;

  /** What is on disk. A part takes the quota of the whole. */
  enum Content {
    NONE,
    PARTIAL,
    COMPLETE
  }

  /** What is known of content that has been whole. */
  enum Integrity {
    /** It has not been hashed since the node's start, or since it was published again. */
    UNCHECKED,
    INTACT,
    /** It has lost pieces, and is not repaired yet. */
    DAMAGED
  }

  /** In which order content is evicted. */
  enum Grade {
    /** It was fetched for an application or a device. */
    CACHED,
    /** In an open network, a stranger has named this node as a replica of a topic that it does not use. */
    FOREIGN,
    /** It is this node's own, or a copy. */
    KEPT,
    /** This gateway has taken it from a device, and no hub has it yet. */
    HELD
  }

  /**
   * A message that refers to the blob.
   *
   * @param batch 0 if it is not known
   * @param digest of that batch, by which a policy judges it; empty if it is not known
   * @param issuer the invitation key in the batch's certificate
   */
  record Reference(
      MessageId id, long batch, Bytes digest, @Nullable PeerId issuer) {}

  final BlobId id;
  final String stem;
  final List<Reference> references = new ArrayList<>(1);

  /** The nodes that have confirmed a copy to this one, and when on the monotonic clock; -1 before this start. */
  final Map<PeerId, Long> holders = new LinkedHashMap<>();

  String name = "";

  /** When it was last published, on this node's wall clock. */
  long timeMillis;

  /** Whether this node keeps a copy, and so fetches it unasked. */
  boolean isWanted;

  boolean isForeign;

  /** Whether this node is its author or that node's gateway, and no hub has confirmed a copy. */
  boolean isOwed;

  /** Whether this node has taken it as that gateway. */
  boolean isHeld;

  /** Whether the quota has removed its content, which is no loss of a confirmed copy. */
  boolean isEvicted;

  /** Whether it replaces a damaged entry, so that stored messages may refer to it although it lists none. */
  boolean hasLostReferences;

  /** Whether a table value or a dead letter has referred to it. */
  boolean wasPinned;

  // The rest is not saved.
  Content content = Content.NONE;
  Integrity integrity = Integrity.UNCHECKED;

  /** Whether all its sources have denied it, and none has turned up since. An offline one has not denied it. */
  boolean isNotFound;

  /** Whether its file has all changes. */
  boolean isSaved;

  /** The transfers that use it. It is not deleted meanwhile. */
  int users;

  /** When it was last used, or loaded, on the monotonic clock. */
  long usedAt;

  BlobEntry(BlobId id) {
    this.id = id;
    ByteWriter out = new ByteWriter(128);
    id.encode(out);
    this.stem = HexFormat.of().formatHex(Sha256.of(out.toArray()), 0, 16);
  }

  Grade grade() {
    if (!isWanted) {
      return Grade.CACHED;
    }
    return isForeign ? Grade.FOREIGN : isHeld && isOwed ? Grade.HELD : Grade.KEPT;
  }

  /** The bytes of the quota that it takes. */
  long usedBytes() {
    return content == Content.NONE ? 0 : id.size();
  }

  /** Whether a reader gets this one's last message before that of another entry from the same author and topic. */
  boolean precedes(BlobEntry other) {
    if (references.isEmpty()
        || other.references.isEmpty()
        || !id.topic().equals(other.id.topic())) {
      return false;
    }
    MessageId own = references.get(references.size() - 1).id;
    MessageId theirs = other.references.get(other.references.size() - 1).id;
    return own.log().equals(theirs.log())
        ? own.number() < theirs.number()
        : own.log().author().equals(theirs.log().author()) && timeMillis < other.timeMillis;
  }

  boolean hasReference(MessageId message) {
    return references.stream().anyMatch(one -> one.id.equals(message));
  }

  /** Adds a reference, or completes one whose batch was not known. Returns whether that is a change. */
  boolean add(Reference next) {
    references.removeIf(one -> one.id.equals(next.id) && one.batch == 0 && next.batch != 0);
    if (hasReference(next.id)) {
      return false;
    }
    if (references.size() == REFERENCES_MAX) {
      references.remove(0);
    }
    return references.add(next);
  }

  /** Whether the policy has made all its references void. */
  boolean isRevoked(Authorizer policy) {
    return !references.isEmpty() && references.stream().allMatch(one -> isVoid(one, policy));
  }

  boolean isVoid(Reference reference, Authorizer policy) {
    return reference.digest.size() > 0
        && policy.isVoid(
            reference.id.log().author(), reference.issuer, id.topic(), reference.digest);
  }

  String fileName() {
    return stem + ".blob";
  }

  byte[] encode() {
    ByteWriter out = StateFileCodec.begin(FileKind.BLOB_ENTRY.magic());
    id.encode(out);
    byte[] text = name.getBytes(StandardCharsets.UTF_8);
    out.u16(text.length).bytes(text).u64(timeMillis);
    out.u8((isWanted ? WANTED : 0)
        | (isForeign ? FOREIGN : 0)
        | (isOwed ? OWED : 0)
        | (hasLostReferences ? LOST_REFERENCES : 0)
        | (isHeld ? HELD : 0)
        | (isEvicted ? EVICTED : 0)
        | (wasPinned ? PINNED : 0));
    out.u16(holders.size());
    holders.keySet().forEach(holder -> out.bytes(holder.toBytes()));
    out.u16(references.size());
    for (Reference one : references) {
      out.log(one.id.log())
          .u64(one.id.number())
          .u64(one.batch)
          .u8(one.digest.size())
          .bytes(one.digest);
      out.u8(one.issuer == null ? 0 : 1)
          .bytes(one.issuer == null ? new byte[0] : one.issuer.toBytes());
    }
    return StateFileCodec.finish(out);
  }

  static BlobEntry decode(byte[] file) throws WireException {
    ByteReader in = StateFileCodec.open(file, FileKind.BLOB_ENTRY.magic());
    BlobEntry entry = new BlobEntry(BlobId.decode(in));
    entry.name = new String(in.array(in.u16("length of the name"), "name"), StandardCharsets.UTF_8);
    entry.timeMillis = in.u64("time");
    int flags = in.u8("flags");
    entry.isWanted = (flags & WANTED) != 0;
    entry.isForeign = (flags & FOREIGN) != 0;
    entry.isOwed = (flags & OWED) != 0;
    entry.isHeld = (flags & HELD) != 0;
    entry.isEvicted = (flags & EVICTED) != 0;
    entry.wasPinned = (flags & PINNED) != 0;
    entry.isSaved = true;
    entry.hasLostReferences = (flags & LOST_REFERENCES) != 0;
    for (int left = in.u16("number of holders"); left > 0; left--) {
      entry.holders.put(readPeer(in), -1L);
    }
    for (int left = in.u16("number of references"); left > 0; left--) {
      entry.add(new Reference(
          new MessageId(in.log(), in.u64("number of the message")),
          in.u64("number of the batch"),
          in.bytes(in.u8("length of the digest"), "digest"),
          in.flag("has an issuer") ? readPeer(in) : null));
    }
    return entry;
  }

  private static PeerId readPeer(ByteReader in) throws WireException {
    return PeerId.of(in.array(PeerId.SIZE, "identity"));
  }
}
