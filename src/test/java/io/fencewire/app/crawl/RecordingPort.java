package io.fencewire.app.crawl;

import io.fencewire.app.crawl.CrawlResult.Node;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.DialTarget;
import java.util.ArrayList;
import java.util.List;

/** Remembers what a crawl wanted. */
final class RecordingPort implements CrawlPort {
  final List<DialTarget> dials = new ArrayList<>();
  final List<ConnectionToken> asked = new ArrayList<>();
  final List<ConnectionToken> left = new ArrayList<>();
  final List<CrawlResult> found = new ArrayList<>();

  List<Node> nodes() {
    return found.stream().filter(Node.class::isInstance).map(Node.class::cast).toList();
  }

  @Override
  public void dial(DialTarget target) {
    dials.add(target);
  }

  @Override
  public void ask(ConnectionToken token) {
    asked.add(token);
  }

  @Override
  public void leave(ConnectionToken token) {
    left.add(token);
  }

  @Override
  public void found(CrawlResult finding) {
    found.add(finding);
  }

  @Override
  public void became(DialTarget target, CrawlVisit.State state, String why) {}
}
