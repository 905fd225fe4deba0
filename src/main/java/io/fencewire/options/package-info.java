/** The configuration: every key, its parsing, and the role options built from the values. */
@NullMarked
package io.fencewire.options;

import org.jspecify.annotations.NullMarked;
