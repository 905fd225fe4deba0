/**
 * Acknowledged copies of this node's messages, and the refusing rules that retain messages until they
 * are copied or read.
 */
@NullMarked
package io.fencewire.storage.copy;

import org.jspecify.annotations.NullMarked;
