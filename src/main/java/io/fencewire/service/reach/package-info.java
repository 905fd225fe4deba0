/**
 * Finds a way to a peer that is not connected: through another one, which passes bytes on and can't
 * read them.
 */
@NullMarked
package io.fencewire.service.reach;

import org.jspecify.annotations.NullMarked;
