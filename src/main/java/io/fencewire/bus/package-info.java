/**
 * Event-bus communication within one node: addresses, clients, codecs and cluster support. Records
 * pass by reference within a JVM, and as bytes between JVMs.
 */
@NullMarked
package io.fencewire.bus;

import org.jspecify.annotations.NullMarked;
