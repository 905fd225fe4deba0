/** The soak test: a retail chain on real processes, under faults for hours. */
@NullMarked
package io.fencewire.soak;

import org.jspecify.annotations.NullMarked;
