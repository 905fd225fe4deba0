/**
 * Finds replicas and carries sync requests, also to and from nodes of the second release. Stores
 * the state of named readers and tables.
 */
@NullMarked
package io.fencewire.service.history;

import org.jspecify.annotations.NullMarked;
