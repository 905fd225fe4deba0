/** The content of a last-value table: values, tombstones and applied batches. {@link io.fencewire.storage.table.TableReplica} is the entry point. */
@NullMarked
package io.fencewire.storage.table;

import org.jspecify.annotations.NullMarked;
