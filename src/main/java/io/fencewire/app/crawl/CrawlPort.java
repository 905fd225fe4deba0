package io.fencewire.app.crawl;

import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.DialTarget;

/** The side effects of a crawl. No method calls back synchronously. */
interface CrawlPort {
  /** Dials; how that ended is told to {@link CrawlScheduler#dialled}. */
  void dial(DialTarget target);

  /** Asks a node for the addresses of others; a second time if no answer came. */
  void ask(ConnectionToken token);

  /** Says goodbye and closes. */
  void leave(ConnectionToken token);

  /** Hears what a visit has found. */
  void found(CrawlResult finding);

  /** Hears of every change of a visit's state. */
  void became(DialTarget target, CrawlVisit.State state, String why);
}
