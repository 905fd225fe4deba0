package io.fencewire.protocol.wire;

import io.fencewire.peer.PeerId;

/**
 * Identifies the content of a published file, its blob. The same bytes on another topic or from another author are another
 * blob. Otherwise a node could publish a hash that it knows, and so read the file or learn that it exists.
 *
 * @param root the hash that covers the size and all chunks
 */
public record BlobId(String topic, PeerId author, long size, Bytes root) {
  /** The topic of the requests about blobs. */
  public static final String REQUEST_TOPIC = TopicMessage.OF_KEEPERS + "blobs";

  /** The size of the largest file. */
  public static final long SIZE_MAX = 64L << 30;

  /** The size of a SHA-256 hash. */
  public static final int HASH_SIZE = 32;

  /** Checks the limits. */
  public BlobId {
    checkSize(size);
    if (root.size() != HASH_SIZE) {
      throw new IllegalArgumentException("a file's hash has 32 bytes, not " + root.size());
    }
  }

  /** Throws an {@link IllegalArgumentException} if no file may have this size. */
  public static void checkSize(long size) {
    if (size < 0 || size > SIZE_MAX) {
      throw new IllegalArgumentException(
          "a file may have 0 bytes to 64 GiB, not " + size + " bytes");
    }
  }

  public void encode(ByteWriter out) {
    TopicMessage.encode(topic, out);
    out.bytes(author.toBytes()).u64(size).bytes(root);
  }

  public static BlobId decode(ByteReader in) throws WireException {
    String topic = TopicMessage.decode(in);
    PeerId author = PeerId.of(in.array(PeerId.SIZE, "author"));
    long size = in.u64("size of the file");
    if (size < 0 || size > SIZE_MAX || TopicMessage.isInternal(topic)) {
      throw new WireException("a file has an invalid size or an internal topic");
    }
    return new BlobId(topic, author, size, in.bytes(HASH_SIZE, "hash of the file"));
  }

  /** As an error names it. */
  @Override
  public String toString() {
    return "file " + root.toString().substring(0, 12) + " on topic '"
        + topic.replaceAll("\\p{C}", "?") + "'";
  }
}
