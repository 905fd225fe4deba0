package io.fencewire.storage.replica;

import io.fencewire.protocol.wire.LogRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a cursor or the store lacks. It says nothing of whom to ask or when: {@link HolderResolver} decides that. */
interface HolderNeed {
  /** The topic or pattern. */
  TopicIndex topic();

  /** The name of the table, whose copies at other nodes count too; null if only logs do. */
  default @Nullable String table() {
    return null;
  }

  /** The batches that it needs, and that no replica listed when it missed them. */
  List<LogRange> unlisted();

  /** Whether its first round has ended. Until then, that round looks for holders. */
  default boolean isFirstRoundDone() {
    return true;
  }

  /** A search has not found all. */
  default void stillUnlisted() {}
}
