/** Access to the store of this JVM, and its errors, for both protocols between replicas. */
@NullMarked
package io.fencewire.service.history.store;

import org.jspecify.annotations.NullMarked;
