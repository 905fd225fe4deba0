package io.fencewire.api;

import io.fencewire.bus.FileService;
import io.fencewire.common.EnumNames;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.BlobId;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.Map;

/** What this node has of one file, and what it does about it. */
public final class FileStatus {
  private final FileService.Summary summary;

  /** What the node has of the content. */
  public enum State {
    /** Nothing. A fetch gets it from other nodes. */
    ABSENT,
    /** A part, from which the next fetch resumes. */
    PARTIAL,
    /** It wants a copy, and waits for its turn, for a source or for space. */
    WAITING,
    /** It is fetching. */
    FETCHING,
    /** All of it. */
    STORED,
    /** The policy has made the reference void. The content is hidden until the owner undoes that. */
    REVOKED
  }

  FileStatus(FileService.Summary summary) {
    this.summary = summary;
  }

  /** The topic of its reference. */
  public String topic() {
    return summary.id().topic();
  }

  /** The reference without its metadata. It is enough for a fetch. */
  public FileReference reference() {
    BlobId id = summary.id();
    return new FileReference(
        summary.name(), id.size(), id.root().toString(), id.author(), new JsonObject());
  }

  /** When it was last published, on this node's clock. */
  public Instant time() {
    return Instant.ofEpochMilli(summary.timeMillis());
  }

  /** What the node has of it. */
  public State state() {
    return State.valueOf(summary.state().name());
  }

  /** The verified bytes on this node. A part is verified when its fetch resumes, and counts as 0 until then. */
  public long storedBytes() {
    return summary.storedBytes();
  }

  /** How many other nodes have confirmed a copy to this one. Only an author and its gateway ask for that. */
  public int copies() {
    return summary.copies();
  }

  /** Whether this node is its author or that node's gateway, and no hub has confirmed a copy yet. */
  public boolean isUploading() {
    return summary.isUploading();
  }

  /** The bytes that each node has given to the running fetch. */
  public Map<PeerId, Long> sources() {
    return summary.sources();
  }

  /** Why its fetch or its upload does not advance; empty if there is no known cause. */
  public String problem() {
    return summary.problem();
  }

  @Override
  public String toString() {
    return reference() + " is " + EnumNames.of(state())
        + (problem().isEmpty() ? "" : ": " + problem());
  }
}
