/** The messaging API for applications. Start at {@link io.fencewire.api.PeerNetwork}. */
@NullMarked
package io.fencewire.api;

import org.jspecify.annotations.NullMarked;
