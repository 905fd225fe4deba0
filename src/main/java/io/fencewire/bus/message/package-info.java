/**
 * What the parts of a node say to each other, and what an application is told: records and nothing
 * else.
 */
@NullMarked
package io.fencewire.bus.message;

import org.jspecify.annotations.NullMarked;
