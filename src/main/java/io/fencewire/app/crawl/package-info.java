/**
 * The network crawler: visits nodes, requests their peers' addresses, and reports what it finds. It
 * takes the refresher's role on the event bus.
 */
@NullMarked
package io.fencewire.app.crawl;

import org.jspecify.annotations.NullMarked;
