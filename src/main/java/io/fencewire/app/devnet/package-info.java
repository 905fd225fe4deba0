/** A local test network: many full nodes in one process, with load generators and an auditor. */
@NullMarked
package io.fencewire.app.devnet;

import org.jspecify.annotations.NullMarked;
