/** Stores and spreads the policy of a private network, and runs the commands of its owner. */
@NullMarked
package io.fencewire.service.members;

import org.jspecify.annotations.NullMarked;
