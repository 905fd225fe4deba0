package io.fencewire.app.crawl;

/** Receives the results and progress of a crawl, on its event loop. */
public interface CrawlListener {
  /** A visit has ended, or is about to. */
  void found(CrawlResult finding);

  /** It has come so far: said every second. */
  void progress(CrawlProgress progress);
}
