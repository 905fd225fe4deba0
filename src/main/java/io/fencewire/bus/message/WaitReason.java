package io.fencewire.bus.message;

/** What a replay, a reader or a table waits for. */
public enum WaitReason {
  FIRST_PEER("the first peers"),
  UPLINK("its gateway's connection to a hub"),
  SEARCH("the lookup of replicas"),
  CATALOG("the catalog of a replica"),
  TRANSFER("batches that a replica lists"),
  GRACE_PERIOD("the return of an unreachable node"),
  DEFERRED("batches that a hub's retention rule still expects from their author"),
  LIVE_REPAIR("batches that gossip still expects"),
  EARLIER_RUN("the end of an author's earlier run"),
  MANIFEST("a manifest of the private network"),
  READ_RIGHT("a right to read its topics, for this node or for its gateway or peer"),
  DISK("a read from disk"),
  SUBSCRIBER("the application to take its messages");

  private final String text;

  WaitReason(String text) {
    this.text = text;
  }

  /** The words that follow "waits for". */
  public String text() {
    return text;
  }
}
