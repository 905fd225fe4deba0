package io.fencewire.app.crawl;

/**
 * The progress of a crawl.
 *
 * @param reached nodes found
 * @param unreached addresses without a node
 * @param underWay visits in flight
 * @param waiting known addresses not yet visited, including unfinished visits of a stopped crawl
 */
public record CrawlProgress(int reached, int unreached, int underWay, int waiting) {}
