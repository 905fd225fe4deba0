/** Drains nodes when a Spring context closes. It is loaded only where the application has Spring. */
@NullMarked
package io.fencewire.spring;

import org.jspecify.annotations.NullMarked;
