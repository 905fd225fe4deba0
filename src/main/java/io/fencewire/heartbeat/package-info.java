/** Schedules pings, with one timer per connection, and measures round-trip times. */
@NullMarked
package io.fencewire.heartbeat;

import org.jspecify.annotations.NullMarked;
