/**
 * Fencewire: brokerless messaging on Vert.x. This package configures and starts a node; see
 * {@link io.fencewire.Fencewire}.
 */
@NullMarked
package io.fencewire;

import org.jspecify.annotations.NullMarked;
