/**
 * Route lookup, relaying and provider discovery. It connects to peers that are not neighbours, also
 * behind NAT. A relay forwards encrypted bytes and can't read them.
 */
@NullMarked
package io.fencewire.service.reach;

import org.jspecify.annotations.NullMarked;
