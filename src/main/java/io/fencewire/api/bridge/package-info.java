/** Carries addresses of the Vert.x event bus between nodes, in the order of each sender. */
@NullMarked
package io.fencewire.api.bridge;

import org.jspecify.annotations.NullMarked;
