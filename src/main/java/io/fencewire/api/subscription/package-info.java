/** Subscriptions and replays at gossip, with their offsets and credit. Streams, readers and tables are built on them. */
@NullMarked
package io.fencewire.api.subscription;

import org.jspecify.annotations.NullMarked;
