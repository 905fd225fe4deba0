/** A node's tables: their files, and the registry that saves and serves the open ones. */
@NullMarked
package io.fencewire.service.table;

import org.jspecify.annotations.NullMarked;
