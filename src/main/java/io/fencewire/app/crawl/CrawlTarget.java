package io.fencewire.app.crawl;

import io.fencewire.peer.DialTarget;
import org.jspecify.annotations.Nullable;

/**
 * An address to visit.
 *
 * @param source the node that first returned it; null for a start address
 */
public record CrawlTarget(DialTarget address, @Nullable DialTarget source) {}
