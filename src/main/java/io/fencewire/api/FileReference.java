package io.fencewire.api;

import io.fencewire.api.client.ArgumentCheck;
import io.fencewire.api.client.LogText;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.BlobId;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The body of the message that announces a file. It is JSON, and identifies the content together with its topic.
 *
 * <p>The author chooses the name, so don't use it as a path without a check. Fencewire never does.
 */
public final class FileReference {
  /** The longest name, in characters. */
  public static final int NAME_MAX = 1_024;

  private static final String MARK = "fwfile";
  private static final Pattern HASH = Pattern.compile("[0-9a-f]{64}");
  private static final Codec<FileReference> CODEC =
      Codec.of(reference -> reference.toJson().toBuffer(), FileReference::decode);

  private final String name;
  private final long size;
  private final String hash;
  private final PeerId author;
  private final JsonObject metadata;

  FileReference(String name, long size, String hash, PeerId author, JsonObject metadata) {
    BlobId.checkSize(size);
    if (!HASH.matcher(hash).matches()) {
      throw new IllegalArgumentException("a file's hash has 64 hexadecimal digits in lower case");
    }
    this.name = checkName(name);
    this.size = size;
    this.hash = hash;
    this.author = author;
    this.metadata = metadata;
  }

  static String checkName(String name) {
    if (name.length() > NAME_MAX) {
      throw new IllegalArgumentException(
          "a file's name has at most " + NAME_MAX + " characters, not " + name.length());
    }
    return name;
  }

  /** The codec of references. For other bytes it throws an {@link IllegalArgumentException}. */
  public static Codec<FileReference> codec() {
    return CODEC;
  }

  private static FileReference decode(Buffer bytes) {
    try {
      return fromJson(new JsonObject(bytes));
    } catch (DecodeException notJson) {
      throw new IllegalArgumentException(
          "the message is no reference to a file: it is no JSON object", notJson);
    }
  }

  /**
   * Reads what {@link #toJson} has written.
   *
   * @throws IllegalArgumentException for any other object
   */
  public static FileReference fromJson(JsonObject json) {
    if (Integer.valueOf(1).equals(ArgumentCheck.given(json, "json").getValue(MARK))
        && json.getValue("name") instanceof String name
        && json.getValue("size") instanceof Number size
        && (size instanceof Integer || size instanceof Long)
        && json.getValue("hash") instanceof String hash
        && json.getValue("author") instanceof String author
        && json.getValue("metadata", new JsonObject()) instanceof JsonObject metadata) {
      return new FileReference(name, size.longValue(), hash, PeerId.parse(author), metadata.copy());
    }
    throw new IllegalArgumentException(
        "the message is no reference to a file: it needs the fields fwfile, name, size, hash and author");
  }

  /** The reference as it is published. */
  public JsonObject toJson() {
    // The mark comes first, because nodes recognize a reference by its first bytes.
    JsonObject json = JsonObject.of(
        MARK, 1, "name", name, "size", size, "hash", hash, "author", author.toString());
    return metadata.isEmpty() ? json : json.put("metadata", metadata.copy());
  }

  /** The name that the author has given. It may be any text, such as {@code ../../etc/passwd}. */
  public String name() {
    return name;
  }

  /** The size in bytes. */
  public long size() {
    return size;
  }

  /** 64 hexadecimal digits, which are the same for the same bytes. It is a hash of the chunks' hashes, and not what {@code sha256sum} prints. */
  public String hash() {
    return hash;
  }

  /** The node that has supplied the content. Any node may publish a copy of a reference, so trust {@link Message#author} instead. */
  public PeerId author() {
    return author;
  }

  /** A copy of what the author has set with {@link FilePublishOptions#setMetadata}. */
  public JsonObject metadata() {
    return metadata.copy();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof FileReference that && toJson().equals(that.toJson());
  }

  @Override
  public int hashCode() {
    return hash.hashCode();
  }

  @Override
  public String toString() {
    return "'" + LogText.printable(name) + "' (" + size + " bytes, " + hash.substring(0, 12) + ")";
  }
}
