/**
 * Persistence: append-only segment files with an index, retention and eviction, and the offset
 * files of readers. It knows neither peers nor the event bus.
 */
@NullMarked
package io.fencewire.storage.journal;

import org.jspecify.annotations.NullMarked;
