/** Access to a node's directories, and the one rule for damaged, newer and unwritable files. */
@NullMarked
package io.fencewire.storage.file;

import org.jspecify.annotations.NullMarked;
