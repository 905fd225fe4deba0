package io.fencewire.api;

import io.fencewire.api.client.ArgumentCheck;
import io.fencewire.protocol.wire.BlobId;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import org.jspecify.annotations.Nullable;

/** Options of {@link FileTopic#publish}. By default it waits for no copy. */
public final class FilePublishOptions {
  /** The most bytes of metadata, as JSON. */
  public static final int METADATA_MAX = 64 * 1024;

  private @Nullable String name;
  private @Nullable String key;
  private JsonObject metadata = new JsonObject();
  private @Nullable PublishOptions copies;
  private long size;

  /** Creates the defaults. */
  public FilePublishOptions() {}

  /** Sets the name in the reference. By default it is the last part of the path, and empty for a stream. */
  public FilePublishOptions setName(String value) {
    name = FileReference.checkName(ArgumentCheck.given(value, "name"));
    return this;
  }

  /** Sets the {@linkplain Envelope#setKey key} of the reference's message. */
  public FilePublishOptions setKey(@Nullable String value) {
    key = value;
    return this;
  }

  /** Adds the application's own fields to the reference, such as a version. */
  public FilePublishOptions setMetadata(JsonObject fields) {
    Buffer encoded = ArgumentCheck.given(fields, "metadata").toBuffer();
    if (encoded.length() > METADATA_MAX) {
      throw new IllegalArgumentException(
          "a file's metadata has at most " + METADATA_MAX + " bytes, not " + encoded.length());
    }
    metadata = new JsonObject(encoded);
    return this;
  }

  /**
   * Makes the publish wait until other nodes have fsynced the reference and the content. For the content, the timeout counts
   * from the last progress, so it need not grow with the file.
   */
  public FilePublishOptions setCopies(PublishOptions options) {
    copies = ArgumentCheck.given(options, "options");
    return this;
  }

  /**
   * Announces the size of a stream. A file that does not fit is then refused before its first byte, and a stream of another
   * length fails the publish. With 0 the size is unknown.
   */
  public FilePublishOptions setSize(long bytes) {
    BlobId.checkSize(bytes);
    size = bytes;
    return this;
  }

  @Nullable
  String name() {
    return name;
  }

  @Nullable
  String key() {
    return key;
  }

  JsonObject metadata() {
    return metadata;
  }

  @Nullable
  PublishOptions copies() {
    return copies;
  }

  long size() {
    return size;
  }
}
