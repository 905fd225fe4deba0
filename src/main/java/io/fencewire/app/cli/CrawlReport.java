package io.fencewire.app.cli;

import io.fencewire.app.crawl.CrawlListener;
import io.fencewire.app.crawl.CrawlProgress;
import io.fencewire.app.crawl.CrawlResult;
import io.fencewire.common.EnumNames;
import io.fencewire.peer.DialTarget;
import io.fencewire.protocol.aleo.ForkDetector;
import io.fencewire.protocol.identity.aleo.AleoNetwork;
import io.fencewire.protocol.wire.AleoBlockLocators.Locator;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Prints the results of a crawl: a table at the end, or one JSON line per result. */
final class CrawlReport implements CrawlListener {
  private static final List<String> HEAD =
      List.of("ADDRESS", "PEER", "TYPE", "VERSION", "HEIGHT", "RTT", "PEERS", "WHY");
  private static final String UNKNOWN = "-";
  private static final int BRIEF = 8;
  private static final String CLEAR_LINE = "\r\u001b[K";

  private final PrintWriter out;
  private final PrintWriter err;
  private final boolean json;
  private final boolean full;
  private final boolean terminal = TerminalInfo.isTerminal();
  private final List<CrawlResult> findings = new ArrayList<>();
  private final ForkDetector chains = new ForkDetector();
  private final @Nullable Long version;

  /**
   * Of one crawl.
   *
   * @param version the message version that nodes of this Aleo network announce today; null in a
   *     Fencewire network, whose nodes have no chain and are all of one version
   */
  CrawlReport(
      PrintWriter out, PrintWriter err, boolean json, boolean full, @Nullable Long version) {
    this.out = out;
    this.err = err;
    this.json = json;
    this.full = full;
    this.version = version;
  }

  @Override
  public void found(CrawlResult finding) {
    if (json) {
      clear();
      out.println(line(finding).encode());
      out.flush();
    } else {
      findings.add(finding);
      if (finding instanceof CrawlResult.Node node) {
        chains.add(node.landmarks());
      }
    }
  }

  @Override
  public void progress(CrawlProgress progress) {
    if (terminal) {
      err.print(CLEAR_LINE + said(progress) + ", " + progress.underWay() + " in flight");
      err.flush();
    }
  }

  /** It is over. */
  void end(CrawlProgress progress) {
    clear();
    if (!json) {
      List<List<String>> rows = new ArrayList<>(List.of(HEAD));
      findings.forEach(finding -> rows.add(row(finding)));
      out.println(TerminalFormat.table(rows));
      out.println(said(progress));
      if (version != null) {
        totals().forEach(out::println);
      }
    } else if (progress.waiting() > 0) {
      err.println(said(progress));
    }
  }

  private void clear() {
    if (terminal) {
      err.print(CLEAR_LINE);
      err.flush();
    }
  }

  private static String said(CrawlProgress progress) {
    return progress.reached() + " reached, " + progress.unreached() + " not reached, "
        + progress.waiting() + " known and not visited";
  }

  private List<String> row(CrawlResult finding) {
    String address = finding.lead().address().toString();
    if (finding instanceof CrawlResult.Node node) {
      String peer = node.peer().toString();
      return List.of(
          address,
          full ? peer : peer.substring(0, BRIEF),
          EnumNames.of(node.traits().nodeType()),
          String.valueOf(node.traits().version()),
          Objects.toString(node.height(), UNKNOWN),
          rtt(node),
          Objects.toString(node.told(), UNKNOWN),
          String.join("; ", remarks(node)));
    }
    List<String> row = new ArrayList<>(List.of(address));
    while (row.size() < HEAD.size() - 1) {
      row.add(UNKNOWN);
    }
    row.add(why((CrawlResult.Nobody) finding));
    return Collections.unmodifiableList(row);
  }

  private List<String> remarks(CrawlResult.Node node) {
    List<String> remarks = new ArrayList<>();
    if (isOutdated(node)) {
      remarks.add("not upgraded");
    }
    Locator other = chains.elsewhere(node.landmarks());
    if (other != null) {
      remarks.add("on another chain: its block " + other.height() + " is "
          + AleoNetwork.blockName(other.hash()));
    }
    if (node.end() != null) {
      remarks.add("it left: " + EnumNames.of(node.end()));
    }
    return remarks;
  }

  private boolean isOutdated(CrawlResult.Node node) {
    return version != null && node.traits().version() < version;
  }

  /** How many nodes there are of each kind. */
  private List<String> totals() {
    List<CrawlResult.Node> nodes = findings.stream()
        .filter(CrawlResult.Node.class::isInstance)
        .map(CrawlResult.Node.class::cast)
        .toList();
    return List.of(
        "types: " + counted(nodes, node -> EnumNames.of(node.traits().nodeType())),
        "message versions: "
            + counted(nodes, node -> String.valueOf(node.traits().version())),
        nodes.stream().filter(this::isOutdated).count() + " not upgraded to " + version + ", "
            + nodes.stream()
                .filter(node -> chains.elsewhere(node.landmarks()) != null)
                .count()
            + " on another chain");
  }

  private static String counted(
      List<CrawlResult.Node> nodes, Function<CrawlResult.Node, String> kind) {
    Map<String, Long> counts =
        nodes.stream().collect(Collectors.groupingBy(kind, TreeMap::new, Collectors.counting()));
    return counts.entrySet().stream()
        .map(each -> each.getKey() + " " + each.getValue())
        .collect(Collectors.joining(", "));
  }

  /** Where no Pong came, the time from the dial to the end of the handshake is a bound. */
  private static String rtt(CrawlResult.Node node) {
    Long rtt = node.rttNanos();
    return (rtt == null ? "<" : "")
        + String.format(Locale.ROOT, "%.1fms", (rtt == null ? node.connectNanos() : rtt) / 1e6);
  }

  private static String why(CrawlResult.Nobody nobody) {
    String reason = nobody.reason() == null ? "not dialled" : EnumNames.of(nobody.reason());
    return nobody.detail().isEmpty() ? reason : reason + ": " + nobody.detail();
  }

  private static JsonObject line(CrawlResult finding) {
    DialTarget source = finding.lead().source();
    JsonObject line = new JsonObject()
        .put("address", finding.lead().address().toString())
        .put("toldBy", source == null ? null : source.toString());
    if (finding instanceof CrawlResult.Node node) {
      return line.put("reached", true)
          .put("peer", node.peer().toString())
          .put("nodeType", EnumNames.of(node.traits().nodeType()))
          .put("version", node.traits().version())
          .put("height", node.height())
          .put("blocks", blocks(node))
          .put("rttMicros", node.rttNanos() == null ? null : node.rttNanos() / 1_000)
          .put("connectMicros", node.connectNanos() / 1_000)
          .put("peersTold", node.told())
          .put("left", node.end() == null ? null : EnumNames.of(node.end()));
    }
    CrawlResult.Nobody nobody = (CrawlResult.Nobody) finding;
    return line.put("reached", false)
        .put("reason", nobody.reason() == null ? null : EnumNames.of(nobody.reason()))
        .put("detail", nobody.detail());
  }

  private static JsonArray blocks(CrawlResult.Node node) {
    return new JsonArray(node.landmarks().stream()
        .map(block -> new JsonObject()
            .put("height", block.height())
            .put("hash", AleoNetwork.blockName(block.hash())))
        .toList());
  }
}
