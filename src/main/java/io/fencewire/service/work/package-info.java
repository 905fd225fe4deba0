/**
 * Load-balanced requests. It spreads requests over the nodes that handle a topic, and searches for
 * more workers while there is work.
 */
@NullMarked
package io.fencewire.service.work;

import org.jspecify.annotations.NullMarked;
