/** Consumer groups: a hub gives the calls of a durable reader to instances on other nodes. */
@NullMarked
package io.fencewire.api.group;

import org.jspecify.annotations.NullMarked;
