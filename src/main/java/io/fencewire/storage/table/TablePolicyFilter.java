package io.fencewire.storage.table;

import io.fencewire.bus.TableService.Kept;
import io.fencewire.bus.TableService.Saved;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.protocol.wire.Batch;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a table in line with the policy of a private network. Void values are set aside and saved
 * with the table, because a later policy may permit them and no log may have them any more.
 */
public final class TablePolicyFilter {
  private final TableReplica replica;
  private final Set<Kept> hidden = new LinkedHashSet<>();
  private @Nullable Authorizer applied;

  /**
   * What a new policy has changed.
   *
   * @param voided the batches that have left the table
   * @param wantsMore whether the table needs batches again that it had
   */
  public record Result(Collection<String> keys, List<Batch> voided, boolean wantsMore) {
    private static final Result NONE = new Result(List.of(), List.of(), false);
  }

  public TablePolicyFilter(TableReplica replica) {
    this.replica = replica;
  }

  /** Opens the table with the valid part of what was saved. */
  public void open(@Nullable Saved saved, Authorizer authorizer, long bytesMax, long wall) {
    if (saved == null || authorizer.isOpen()) {
      replica.open(saved, bytesMax, wall);
      return;
    }
    List<Kept> valid = new ArrayList<>();
    Set<PeerId> authors = new HashSet<>();
    for (Kept kept : saved.batches()) {
      if (authorizer.judge(kept.batch()) == Authorizer.Verdict.VALID) {
        valid.add(kept);
      } else {
        hidden.add(kept);
      }
      if (!authorizer.permits(kept.batch())) {
        authors.add(kept.batch().log().author());
      }
    }
    replica.open(new Saved(valid, saved.coverage()), bytesMax, wall);
    replica.readAgain(authors, wall);
    applied = null;
  }

  /** Applies a policy, unless it is applied or lacks a manifest. */
  public Result apply(Authorizer authorizer, long wall) {
    Authorizer before = applied;
    if (!authorizer.isComplete() || authorizer.equals(before)) {
      return Result.NONE;
    }
    applied = authorizer;
    List<Kept> restored =
        hidden.stream().filter(kept -> !authorizer.isVoid(kept.batch())).toList();
    hidden.removeIf(kept -> !authorizer.isVoid(kept.batch()));
    List<Kept> voided = new ArrayList<>();
    Set<PeerId> authors = new HashSet<>();
    for (Kept kept :
        before == null || authorizer.mayVoid(before) ? replica.held() : List.<Kept>of()) {
      Batch batch = kept.batch();
      boolean isVoid = authorizer.isVoid(batch);
      if (isVoid) {
        voided.add(kept);
      }
      // A void batch that the table no longer holds may have taken a valid one's number.
      if (isVoid || (!authorizer.permits(batch) && (before == null || before.permits(batch)))) {
        authors.add(batch.log().author());
      }
    }
    Set<String> keys = new LinkedHashSet<>(replica.remove(voided));
    keys.addAll(replica.readAgain(authors, wall));
    keys.addAll(replica.add(restored, wall));
    hide(voided);
    return new Result(
        keys, voided.stream().map(Kept::batch).toList(), !authors.isEmpty() || !restored.isEmpty());
  }

  /** Beyond what a table may hold, the oldest are dropped. */
  private void hide(List<Kept> voided) {
    hidden.addAll(voided);
    long bytes = hidden.stream().mapToLong(kept -> kept.batch().size()).sum();
    for (Iterator<Kept> oldest = hidden.iterator(); bytes > 2 * replica.bytesMax(); ) {
      bytes -= oldest.next().batch().size();
      oldest.remove();
    }
  }

  /** The table, and what is set aside. */
  public Saved save() {
    Saved table = replica.save();
    return hidden.isEmpty()
        ? table
        : new Saved(
            Stream.concat(table.batches().stream(), hidden.stream()).toList(), table.coverage());
  }

  /** The topic was deleted. */
  public void forget() {
    hidden.clear();
  }
}
