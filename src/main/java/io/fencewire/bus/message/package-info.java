/**
 * The records that the roles of a node and its applications exchange on the event bus. Their names
 * and components are the wire format between JVMs.
 */
@NullMarked
package io.fencewire.bus.message;

import org.jspecify.annotations.NullMarked;
