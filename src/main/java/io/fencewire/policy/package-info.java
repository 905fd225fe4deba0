/** The policy of a private network: its formats, and who may do what under it. It is pure. */
@NullMarked
package io.fencewire.policy;

import org.jspecify.annotations.NullMarked;
