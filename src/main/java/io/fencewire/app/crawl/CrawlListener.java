package io.fencewire.app.crawl;

/** Hears of a crawl while it is under way, on its event loop. */
public interface CrawlListener {
  /** A visit has ended, or is about to. */
  void found(CrawlResult finding);

  /** It has come so far: said every second. */
  void progress(CrawlProgress progress);
}
