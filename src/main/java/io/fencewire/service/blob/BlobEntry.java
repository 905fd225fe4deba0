package io.fencewire.service.blob;

import io.fencewire.common.RangeMap;
import io.fencewire.common.Sha256;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.protocol.wire.BlobId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.storage.file.FileKind;
import io.fencewire.storage.journal.ContentIndex.ContentState;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What a node knows of one blob: the messages that refer to it, and why it is kept. Its file has the format {@code fwblobid}. */
final class BlobEntry {
  /** The most references that are remembered. The oldest go first. */
  static final int REFERENCES_MAX = 256;

  /** The most nodes that are remembered to have it. */
  private static final int HOLDERS_MAX = 32;

  private static final int WANTED = 1;
  private static final int FOREIGN = 2;
  private static final int OWED = 4;
  private static final int LOST_REFERENCES = 8;
  private static final int HELD = 16;
  private static final int EVICTED = 32;
  private static final int PINNED = 64;
  private static final int PUBLISHED = 128;

  // The flags of the last byte.
  private static final int MAY_HAVE_BEEN_PART = 1;
  private static final int EVICTED_ELSEWHERE = 2;

  /** What is on disk. */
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
      MessageId id, long batch, Bytes digest, @Nullable Issuer issuer) {}

  final BlobId id;
  final String stem;
  final List<Reference> references = new ArrayList<>(1);

  /** The nodes that have confirmed a copy to this one, or have offered what it could not store. They are sources for a fetch; the ledger decides what their copies are worth. */
  final Set<PeerId> holders = new LinkedHashSet<>();

  String name = "";

  /** When it was last published, on this node's wall clock. */
  long timeMillis;

  /** When its author delivered it; 0 if that is not known. After a clock was set back, it is ahead of that clock. */
  long deliveredMillis;

  /** Whether this node keeps a copy, and so fetches it unasked. */
  boolean isWanted;

  boolean isForeign;

  /** Whether an application in this JVM has published it. */
  boolean isPublished;

  /** Whether this gateway has taken it from its author, and has yet to pass it to a hub. */
  boolean isHeld;

  /** Whether this node has had a whole copy since its last message came, and the quota has removed that. */
  boolean isEvicted;

  /** Whether release 5 has set {@link #isEvicted}. It did so for a part too. */
  boolean mayHaveBeenPart;

  /** Whether another hub has evicted it whole. This one says so in its place, because that hub may be replaced. See also {@link #giveUp}. */
  boolean isEvictedElsewhere;

  /** Whether it replaces a damaged entry, so that stored messages may refer to it although it lists none. */
  boolean hasLostReferences;

  /** Whether a table value or a dead letter has referred to it. */
  boolean wasPinned;

  // The rest is not saved.
  Content content = Content.NONE;
  Integrity integrity = Integrity.UNCHECKED;

  /** Whether one of those referred to it when that was last looked for. */
  boolean isPinned;

  /** When it was last found whole, on the wall clock; 0 if not since the start. */
  long verifiedMillis;

  /** The bytes of the quota that its part takes. They grow as it arrives. */
  long partBytes;

  /** Whether the last fetch has found it gone from the network, and no source has turned up since. */
  boolean isNotFound;

  /** Whether the last attempt to copy it has found no source, and no byte has arrived since. An absent node may still have it. */
  boolean hadNoSource;

  /** Whether the last fetch in the background has found the store full of newer files. */
  boolean lacksRoom;

  /** Whether it is this node's own, and a running JVM of the node has it whole, or has yet to say. */
  boolean isAtSibling;

  /** Whether the quota or the disk has refused the last fetch of a copy. */
  boolean isRefused;

  /** Whether its author has denied having it in that fetch. */
  boolean isDeniedByAuthor;

  /** The messages beyond {@link #REFERENCES_MAX} that have referred to it since the start; null if there are none. */
  @Nullable
  RangeMap<LogId> olderMessages;

  /** What {@link StoreUsage} has counted for it. */
  StoreUsage.Share counted = StoreUsage.Share.NONE;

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
    return isForeign ? Grade.FOREIGN : isHeld ? Grade.HELD : Grade.KEPT;
  }

  /** The bytes of the quota that it takes. */
  long usedBytes() {
    return switch (content) {
      case NONE -> 0;
      case PARTIAL -> partBytes;
      case COMPLETE -> id.size();
    };
  }

  /** Its place in the order of eviction. */
  long arrivalMillis() {
    return Math.max(timeMillis, deliveredMillis);
  }

  /** Whether no other node is known to have what began here. */
  boolean isOnlyCopy() {
    return (isPublished || isHeld) && holders.isEmpty();
  }

  /** Remembers a source. Returns whether that is a change. */
  boolean addHolder(PeerId holder) {
    return holders.size() < HOLDERS_MAX && holders.add(holder);
  }

  /** All messages that are known to refer to it. */
  RangeMap<LogId> messages() {
    RangeMap<LogId> all = new RangeMap<>();
    if (olderMessages != null) {
      olderMessages.forEach(all::addAll);
    }
    references.forEach(one -> all.add(one.id.log(), one.id.number(), one.id.number()));
    return all;
  }

  /** What replication is told of it. Whole content is a copy only once a restart would find it, and would keep it. */
  ContentState state(long quota, Authorizer policy) {
    if (content == Content.COMPLETE) {
      return isWanted && isSaved && integrity == Integrity.INTACT
          ? ContentState.STORED
          : ContentState.UNVERIFIED;
    } else if (isEvicted && !isWanted) {
      return evictedState();
    } else if (id.size() > quota || (isNotFound && isDeniedByAuthor)) {
      return ContentState.DECLINED;
    }
    if (!isWanted || isRevoked(policy)) {
      return lacksRoom && !isWanted ? ContentState.TOO_OLD : ContentState.UNWANTED;
    }
    return lacksRoom ? ContentState.NO_ROOM : ContentState.MISSING;
  }

  /** Whether this node, or a hub that has told it, has evicted the whole content. */
  boolean isKnownAsEvicted() {
    return isEvicted || isEvictedElsewhere;
  }

  ContentState evictedState() {
    return mayHaveBeenPart ? ContentState.DROPPED : ContentState.EVICTED;
  }

  /** This node is to keep a copy. */
  void want() {
    lacksRoom &= isWanted;
    isWanted = true;
    isEvicted = false;
    mayHaveBeenPart = false;
  }

  /** The content leaves. A part is no copy, and neither is what a gateway has not passed on. */
  void drop() {
    if (isWanted && content == Content.COMPLETE && !(isHeld && holders.isEmpty())) {
      isEvicted = true;
      mayHaveBeenPart = false;
    }
    isWanted = false;
    isHeld = false;
  }

  /** No other JVM of this node will supply the content. */
  void giveUp() {
    drop();
    isEvictedElsewhere = true;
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
      MessageId oldest = references.remove(0).id;
      olderMessages = Objects.requireNonNullElseGet(olderMessages, RangeMap::new);
      olderMessages.add(oldest.log(), oldest.number(), oldest.number());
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
        | (isHeld || (isPublished && content != Content.NONE) ? OWED : 0)
        | (hasLostReferences ? LOST_REFERENCES : 0)
        | (isHeld ? HELD : 0)
        | (isEvicted ? EVICTED : 0)
        | (wasPinned ? PINNED : 0)
        | (isPublished ? PUBLISHED : 0));
    out.u16(holders.size());
    holders.forEach(holder -> out.bytes(holder.toBytes()));
    out.u16(references.size());
    for (Reference one : references) {
      out.log(one.id.log())
          .u64(one.id.number())
          .u64(one.batch)
          .u8(one.digest.size())
          .bytes(one.digest);
      Issuer.encode(one.issuer, out);
    }
    return StateFileCodec.finish(out.u64(deliveredMillis)
        .u8((mayHaveBeenPart ? MAY_HAVE_BEEN_PART : 0)
            | (isEvictedElsewhere ? EVICTED_ELSEWHERE : 0)));
  }

  static BlobEntry decode(byte[] file) throws WireException {
    ByteReader in = StateFileCodec.open(file, FileKind.BLOB_ENTRY.magic());
    BlobEntry entry = new BlobEntry(BlobId.decode(in));
    entry.name = new String(in.array(in.u16("length of the name"), "name"), StandardCharsets.UTF_8);
    entry.timeMillis = in.u64("time");
    int flags = in.u8("flags");
    entry.isWanted = (flags & WANTED) != 0;
    entry.isForeign = (flags & FOREIGN) != 0;
    boolean isOwed = (flags & OWED) != 0;
    entry.isHeld = isOwed && (flags & HELD) != 0;
    entry.isEvicted = (flags & EVICTED) != 0;
    entry.wasPinned = (flags & PINNED) != 0;
    entry.isPinned = entry.wasPinned;
    entry.isSaved = true;
    entry.hasLostReferences = (flags & LOST_REFERENCES) != 0;
    for (int left = in.u16("number of holders"); left > 0; left--) {
      entry.holders.add(readPeer(in));
    }
    for (int left = in.u16("number of references"); left > 0; left--) {
      entry.add(new Reference(
          new MessageId(in.log(), in.u64("number of the message")),
          in.u64("number of the batch"),
          in.bytes(in.u8("length of the digest"), "digest"),
          Issuer.decode(in)));
    }
    if (in.remaining() > 0) {
      entry.isPublished = (flags & PUBLISHED) != 0;
      entry.deliveredMillis = in.u64("time of the delivery");
      int more = in.u8("further flags");
      entry.mayHaveBeenPart = (more & MAY_HAVE_BEEN_PART) != 0;
      entry.isEvictedElsewhere = (more & EVICTED_ELSEWHERE) != 0;
    } else { // in release 5, only an author and its gateway owed a copy or knew holders
      entry.isPublished = (flags & HELD) == 0 && (isOwed || !entry.holders.isEmpty());
      entry.mayHaveBeenPart = entry.isEvicted;
    }
    return entry;
  }

  private static PeerId readPeer(ByteReader in) throws WireException {
    return PeerId.of(in.array(PeerId.SIZE, "identity"));
  }
}
