/** The JSON commands of the event bus, the admin port and the command line. */
@NullMarked
package io.fencewire.api.json;

import org.jspecify.annotations.NullMarked;
