/** Requests and streams between two peers: they belong to one connection, and end with it. */
@NullMarked
package io.fencewire.server.exchange;

import org.jspecify.annotations.NullMarked;
