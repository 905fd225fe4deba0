package io.fencewire.protocol.wire;

import io.fencewire.peer.Failure;

/**
 * Why a request was refused, where its {@link Failure} does not say. The wire has no further
 * failure codes, so a cause travels as a fixed text in the reply. Only this class reads that text.
 */
public enum RefusalCause {
  /** The worker drains, and has not begun the request. */
  HANDED_BACK,
  /** The node is there, but the JSON client that had the job is not. */
  WORKER_GONE,
  /** The failure says it all. */
  OTHER;

  /** The encoding of {@link #WORKER_GONE}. */
  public static final String WORKER_GONE_TEXT = "the worker disconnected before it replied";

  /** Decodes the cause of a failed reply. */
  public static RefusalCause decode(Failure failure, String text) {
    if (!failure.mayHaveBeenProcessed() && text.equals(DrainNotice.HANDED_BACK)) {
      return HANDED_BACK;
    }
    return failure == Failure.REFUSED && text.endsWith(WORKER_GONE_TEXT) ? WORKER_GONE : OTHER;
  }
}
