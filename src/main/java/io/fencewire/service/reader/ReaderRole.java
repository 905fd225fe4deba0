package io.fencewire.service.reader;

/** Whose reader it is. The order is that of the codes in its state file. */
enum ReaderRole {
  /** An application's, or a group's that no start of this release has seen. */
  PLAIN,
  /** A consumer group's. */
  GROUP,
  /** That of a group before its topic or pattern was changed. It stays for what the new reader could not take over. */
  FORMER_GROUP
}
