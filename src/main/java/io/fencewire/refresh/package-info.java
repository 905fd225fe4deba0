/**
 * Decides who our peers are: finds them, dials them, replaces one of them now and then, and
 * remembers addresses. Begin with {@link io.fencewire.refresh.PeerSelector}.
 */
@NullMarked
package io.fencewire.refresh;

import org.jspecify.annotations.NullMarked;
