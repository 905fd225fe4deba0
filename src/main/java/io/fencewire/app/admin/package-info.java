/**
 * The admin port: an HTTP server for operators, with REST, server-sent events, health checks,
 * metrics and the dashboard.
 */
@NullMarked
package io.fencewire.app.admin;

import org.jspecify.annotations.NullMarked;
