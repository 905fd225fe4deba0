/** Verifies the files of a stopped node or of a backup, for {@code fencewire check}. It changes none. */
@NullMarked
package io.fencewire.app.check;

import org.jspecify.annotations.NullMarked;
