/** A hub's list of devices, the reports that feed it, the lookup of a member's node, and the trace of a message. */
@NullMarked
package io.fencewire.service.devices;

import org.jspecify.annotations.NullMarked;
