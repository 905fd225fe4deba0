/**
 * The journal on disk: the messages that a node has heard, in files. It knows no peer and no bus.
 */
@NullMarked
package io.fencewire.storage.journal;

import org.jspecify.annotations.NullMarked;
