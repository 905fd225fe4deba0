/** The application's end of a file transfer: a path or a stream. */
@NullMarked
package io.fencewire.api.file;

import org.jspecify.annotations.NullMarked;
