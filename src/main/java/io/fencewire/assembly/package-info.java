/** Puts a node together: checks its files, opens its storage, and creates its verticles in their order. */
@NullMarked
package io.fencewire.assembly;

import org.jspecify.annotations.NullMarked;
