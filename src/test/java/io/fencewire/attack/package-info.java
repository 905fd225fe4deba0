/**
 * Strangers who attack a real node. They are written from docs/internals/protocol.md and share no code with
 * the product, so that a mistake of its own is not made twice.
 */
@NullMarked
package io.fencewire.attack;

import org.jspecify.annotations.NullMarked;
