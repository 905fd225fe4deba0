/** Measures how time, heap and disk grow with a tenfold job. Not part of the product. */
@NullMarked
package io.fencewire.bench.growth;

import org.jspecify.annotations.NullMarked;
