package io.fencewire.storage.table;

import io.fencewire.bus.message.CursorOptions.TableState;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.bus.message.TableRevision;
import io.fencewire.bus.message.TableSummary;

/** Decides whether other nodes may copy a table, and answers their pulls. */
public final class TableServer {
  /** A longer name may not fit into a catalog, so its table is not served. */
  private static final int SERVED_NAME_MAX = 1_024;

  private final String name;
  private final TableReplica replica;
  private int keyTag = TableRevision.NO_KEY_TAG;
  private long listedTraits;
  private boolean isServed;
  private boolean isServedOnlyWhole;
  private boolean hasDeniedPull; // that peer asks again only after a new listing

  public TableServer(String name, TableReplica replica) {
    this.name = name;
    this.replica = replica;
  }

  /** Tells other tables that this JSON field is the key. */
  public void setKeyField(String field) {
    keyTag = TableRevision.keyTagOf(field);
  }

  public boolean hasKeyField(String field) {
    return keyTag == TableRevision.keyTagOf(field);
  }

  /** Withholds the table while it lacks a message for want of space. */
  public void serveOnlyWhole() {
    isServedOnlyWhole = true;
  }

  /**
   * What the table subscribes with. The node lists it accordingly.
   *
   * @param isBound whether a node runs in this JVM, and the table has loaded its file
   */
  public TableState cursor(boolean isBound) {
    isServed = mayServe(isBound);
    listedTraits = traits();
    TableSummary summary = replica.summarize(0);
    return replica.progress().cursor(name, mayList(isBound), isWithheld(), listedTraits, summary);
  }

  /** Whether the node must list the table again. Each change is reported once. */
  public boolean takeListingChange(boolean isBound) {
    boolean hasChanged = isServed != mayServe(isBound) || (isServed && hasDeniedPull);
    hasChanged |= isServed && listedTraits != traits();
    listedTraits = traits();
    isServed = mayServe(isBound);
    hasDeniedPull = false;
    return hasChanged;
  }

  /** Answers another node's pull. */
  public SyncReply read(PullRequest request) {
    hasDeniedPull |= isWithheld() || listedTraits != traits();
    return isWithheld() && !replica.isStale()
        ? new SyncFailure(FailureKind.NOT_SERVED, "the table is full")
        : replica.read(request);
  }

  private boolean mayList(boolean isBound) {
    return isBound && name.length() <= SERVED_NAME_MAX;
  }

  private boolean mayServe(boolean isBound) {
    return mayList(isBound) && !isWithheld();
  }

  private boolean isWithheld() {
    return replica.isStale() || (isServedOnlyWhole && replica.progress().hasRefused());
  }

  private long traits() {
    return TableRevision.traits(keyTag, !replica.lacking().isEmpty());
  }
}
