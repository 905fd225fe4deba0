/**
 * Replication: the index of this node's store, the replicas with their catalogs, the pulls, and the
 * search for the holders of missing batches. It knows cursors and copies only through interfaces.
 */
@NullMarked
package io.fencewire.storage.replica;

import org.jspecify.annotations.NullMarked;
