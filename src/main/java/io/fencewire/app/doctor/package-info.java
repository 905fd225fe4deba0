/** Checks whether a configuration or a running node is ready for production, for {@code fencewire doctor}. It changes nothing. */
@NullMarked
package io.fencewire.app.doctor;

import org.jspecify.annotations.NullMarked;
