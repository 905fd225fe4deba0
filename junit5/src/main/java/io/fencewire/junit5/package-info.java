/** A JUnit 5 test kit for applications: a network of real nodes, with fault injection. */
package io.fencewire.junit5;
