/** Enrolment: a device applies, its peer forwards that, and an enroller answers. */
@NullMarked
package io.fencewire.service.enrol;

import org.jspecify.annotations.NullMarked;
