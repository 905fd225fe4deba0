package io.fencewire.api.table;

/** How far a {@link TableSession} is. An event returns the next state. */
enum TableSessionState {
  /** Its cursor has more to deliver, or has not started. */
  SYNCING,
  /** It has caught up, and follows new messages. */
  CURRENT,
  /** It was closed while syncing. */
  ABORTED,
  /** It was closed while current. */
  CLOSED;

  TableSessionState caughtUp() {
    return isOpen() ? CURRENT : CLOSED;
  }

  /** It wants batches again: its file or a policy has changed its content, or the file is unreadable. */
  TableSessionState fellBehind() {
    return isOpen() ? SYNCING : ABORTED;
  }

  TableSessionState closed() {
    return hasCaughtUp() ? CLOSED : ABORTED;
  }

  boolean isOpen() {
    return this == SYNCING || this == CURRENT;
  }

  boolean hasCaughtUp() {
    return this == CURRENT || this == CLOSED;
  }
}
