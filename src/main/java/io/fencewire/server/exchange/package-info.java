/** Requests and streams between two peers. They belong to one connection, and end with it. */
@NullMarked
package io.fencewire.server.exchange;

import org.jspecify.annotations.NullMarked;
