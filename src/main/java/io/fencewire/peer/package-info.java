/**
 * Value types that all layers share: identities, addresses, connection tokens, command outcomes and
 * close reasons.
 */
@NullMarked
package io.fencewire.peer;

import org.jspecify.annotations.NullMarked;
