/** Finds, reads and serves nodes of the second release: by topic, over streams. */
@NullMarked
package io.fencewire.service.history.legacy;

import org.jspecify.annotations.NullMarked;
