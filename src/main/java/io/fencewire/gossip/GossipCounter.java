package io.fencewire.gossip;

/** What gossip counts; the name in lower case is the counter's name in the role's statistics. */
enum GossipCounter {
  /** Messages that applications of this node have published. */
  PUBLISHED,
  /** Messages that were refused: they are invalid, or the publish queue was full. */
  UNPUBLISHED,
  /** Batches and items that came from others, copies included. */
  RECEIVED,
  /** Duplicates of known batches and items. */
  DUPLICATES,
  /** Transactions and solutions that were not delivered, because an earlier one had their body. */
  DEDUPLICATED,
  /** Messages that a subscriber skipped, because they were past their time to live. */
  TTL_EXPIRED,
  /** Batches that were accepted, our own included. */
  ACCEPTED,
  /** Messages in them that were not here before in another log. */
  DELIVERED,
  /** Bytes in the bodies of these messages. */
  DELIVERED_BYTES,
  /** Batches so old that they may have been here before. */
  STALE,
  /** Batches and items whose signature or id was wrong. */
  FORGED,
  /** Batches that the policy of a private network has denied. */
  DENIED,
  /** Batches and items that a validator has rejected. */
  REJECTED,
  /** Batches and items that a validator has ignored. */
  IGNORED,
  /** Batches whose validator timed out, or kept failing. */
  UNJUDGED,
  /** Batches of logs that are muted, because their last batches were all rejected. */
  MUTED,
  /** Batches that were dropped, because too many wait for a slow validator. They are fetched later. */
  SHED,
  /** Messages with nothing in them that gossip can use. */
  UNFIT,
  /** Batches handed to a server for one peer, or to another instance. */
  PUSHED,
  /** Batches that a server's full queue refused; they are sent later. */
  REFUSED,
  /** Batches requested from others. */
  ASKED,
  /** Batches that no peer had any more. */
  LOST,
  /** Batches evicted from the full cache. */
  EXPIRED,
  /** Messages of a connection that no server has announced. */
  STRANGERS
}
