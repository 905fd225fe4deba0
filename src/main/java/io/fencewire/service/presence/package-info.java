/** A witness: it tells watchers which nodes are connected to this one. */
@NullMarked
package io.fencewire.service.presence;

import org.jspecify.annotations.NullMarked;
