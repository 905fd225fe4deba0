/** Measures nodes on emulated slow links, beside plain sockets. Not part of the product. */
@NullMarked
package io.fencewire.bench.links;

import org.jspecify.annotations.NullMarked;
