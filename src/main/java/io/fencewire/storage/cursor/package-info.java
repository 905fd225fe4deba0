/**
 * Replays, readers and tables, as cursors over the local store. They say what they lack, and
 * replication finds it.
 */
@NullMarked
package io.fencewire.storage.cursor;

import org.jspecify.annotations.NullMarked;
