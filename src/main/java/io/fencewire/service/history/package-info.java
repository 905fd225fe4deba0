/** Finds replicas and carries sync requests. Its verticle also hosts readers and tables. */
@NullMarked
package io.fencewire.service.history;

import org.jspecify.annotations.NullMarked;
