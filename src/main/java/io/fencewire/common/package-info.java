/** What Java lacks and every room may use. */
@NullMarked
package io.fencewire.common;

import org.jspecify.annotations.NullMarked;
