/** Small utilities that every package may use. */
@NullMarked
package io.fencewire.common;

import org.jspecify.annotations.NullMarked;
