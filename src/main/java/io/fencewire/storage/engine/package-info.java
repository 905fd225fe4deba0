/**
 * Assembles replication, cursors and copies, and passes gossip's events and other nodes' requests to
 * them. It runs on the event loop of the gossip verticle.
 */
@NullMarked
package io.fencewire.storage.engine;

import org.jspecify.annotations.NullMarked;
