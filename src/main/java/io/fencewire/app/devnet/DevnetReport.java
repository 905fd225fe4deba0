package io.fencewire.app.devnet;

import io.fencewire.common.EnumNames;
import io.fencewire.peer.CloseReason;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The result of a devnet run.
 *
 * @param options the run's options
 * @param seconds how long messages were published
 * @param formed how the network formed
 * @param connections connection counts, each connection counted once
 * @param gossip message counts and latency
 * @param requests request counts and latency
 * @param sends commands to the servers, by outcome
 * @param late the outcomes of delayed sends
 * @param closes closes by reason, each counted once
 * @param findings the auditor's findings
 * @param machine the effects of machine lag
 * @param leaks what remained after shutdown
 * @param counters every counter of every role, summed over the nodes
 * @param mishaps other failures, one sentence each
 */
public record DevnetReport(
    DevnetOptions options,
    double seconds,
    Formed formed,
    Connections connections,
    Gossip gossip,
    Requests requests,
    Map<String, Long> sends,
    Late late,
    Map<CloseReason, Integer> closes,
    Findings findings,
    MachineLate machine,
    Leaks leaks,
    Map<String, Long> counters,
    List<String> mishaps) {

  /**
   * How the nodes found each other: each is to have enough peers, and all are to be one network.
   *
   * @param seconds from the last node's start until it was so; null if it never was
   * @param lookedAfter how many seconds after that start the rest was true: when the network had
   *     formed, or at the deadline
   * @param alone nodes without any peer
   * @param belowMin nodes with too few peers, those that were alone among them
   * @param oneNetwork whether each node was connected with each, over others or at once
   * @param peersMin how many peers are enough
   */
  public record Formed(
      @Nullable Double seconds,
      double lookedAfter,
      int alone,
      int belowMin,
      boolean oneNetwork,
      int peersMin) {
    boolean isInTime() {
      return belowMin == 0 && oneNetwork;
    }
  }

  /**
   * Connections of the whole network. Those that run through another node are opened and closed like
   * all, and make nobody a peer.
   *
   * @param relayed how many of the opened ran through another node
   * @param circuitsEnded how many SOCKET_FAILED closes were relay circuits that ended for a good reason
   * @param liveMin the fewest there were at a time while items were published
   * @param liveMax the most
   * @param peersMin the fewest any node had in that time
   * @param peersMax the most
   */
  public record Connections(
      int opened,
      int closed,
      int relayed,
      int circuitsEnded,
      int liveMin,
      int liveMax,
      int peersMin,
      int peersMax) {}

  /**
   * Items.
   *
   * @param expected one delivery at every node but the publisher's
   * @param delivered so many of them happened
   * @param duplicates deliveries to a subscriber that had the item already
   * @param corrupt deliveries of what nobody published
   */
  public record Gossip(
      int published,
      long expected,
      long delivered,
      long duplicates,
      long corrupt,
      double p50Millis,
      double p99Millis) {}

  /**
   * Requests that nodes sent each other, connected or not.
   *
   * @param failed how many were not answered
   * @param unexplained how many of these failed although no connection ended and no loop was late
   * @param untrue how many ended otherwise than the caller was told
   * @param told the first that is one of these two, for people; else empty
   */
  public record Requests(
      int asked,
      int answered,
      int failed,
      int unexplained,
      int untrue,
      double p50Millis,
      double p99Millis,
      String told) {}

  /**
   * Sends that were held back at the sender.
   *
   * @param total pings, pongs and the like, each of which is answered
   * @param gossip turns of gossip, which are not answered
   * @param stale refused because the generation was over: STALE, or CLOSING while it ended
   * @param other answered otherwise (FULL, UNSUPPORTED, …) or not at all
   * @param wronglyWritten how many of the written were written when their connection was not LIVE
   */
  public record Late(
      long total,
      long gossip,
      long stale,
      long expired,
      long written,
      long other,
      long wronglyWritten) {}

  /**
   * What the auditor did not like.
   *
   * @param unexplainedCloses closes whose two ends don't agree on a good reason
   * @param contradictions announcements that contradict others or the facts
   * @param told the first few of both, for people
   */
  public record Findings(int unexplainedCloses, int contradictions, List<String> told) {}

  /**
   * What is due to a machine that was late, and to no node.
   *
   * @param seconds for how long some event loop was late
   * @param lostGoodbyes one end said why it closes, and the other read nothing but the end
   * @param slowHandshakes handshakes that took longer than an end waits
   */
  public record MachineLate(double seconds, int lostGoodbyes, int slowHandshakes) {}

  /** What was left when everything had been closed. */
  public record Leaks(long timers, long connections) {}

  /** How many connections were rotated away. */
  public int rotations() {
    return closes.getOrDefault(CloseReason.ROTATION, 0);
  }

  /** Everything that must not be, one line each; empty after a good run. */
  public List<String> problems() {
    List<String> problems = new ArrayList<>();
    unless(formed.isInTime(), problems, unformed());
    problems.addAll(mishaps);
    unless(gossip.delivered == gossip.expected, problems, missing());
    unless(gossip.duplicates == 0, problems, gossip.duplicates + " messages were delivered twice");
    unless(
        gossip.corrupt == 0, problems, gossip.corrupt + " deliveries matched no published message");
    int endless = requests.asked - requests.answered - requests.failed;
    unless(endless == 0, problems, endless + " requests never ended");
    unless(
        requests.unexplained == 0,
        problems,
        requests.unexplained + " requests failed for no reason; the first: " + requests.told);
    unless(
        requests.untrue == 0,
        problems,
        requests.untrue + " requests had another outcome than was reported; the first: "
            + requests.told);
    int unexplained = findings.unexplainedCloses;
    unless(unexplained == 0, problems, unexplained + " closes are unexplained");
    int contradictions = findings.contradictions;
    unless(contradictions == 0, problems, contradictions + " announcements are contradictory");
    problems.addAll(findings.told);
    unless(leaks.timers == 0, problems, leaks.timers + " timers leaked");
    unless(leaks.connections == 0, problems, leaks.connections + " connections leaked");
    long wrong = late.wronglyWritten;
    unless(wrong == 0, problems, wrong + " late sends were written when nothing was LIVE");
    return problems;
  }

  private String unformed() {
    return String.format(
        Locale.ROOT,
        "the network had not formed %.0f s after the last start: of %d nodes %d had no peer and %d"
            + " fewer than %d%s; %s",
        formed.lookedAfter,
        options.nodes(),
        formed.alone,
        formed.belowMin - formed.alone,
        formed.peersMin,
        formed.oneNetwork ? "" : ", and they were not one network",
        formed.seconds == null
            ? "it never did"
            : String.format(Locale.ROOT, "it did after %.1f s", formed.seconds));
  }

  private String missing() {
    return gossip.delivered + " deliveries, and " + gossip.expected + " were expected";
  }

  private static void unless(boolean right, List<String> problems, String otherwise) {
    if (!right) {
      problems.add(otherwise);
    }
  }

  /** 0 after a good run, else 1. */
  public int exitCode() {
    return problems().isEmpty() ? 0 : 1;
  }

  /** The report for programs. */
  public JsonObject toJson() {
    JsonObject json = new JsonObject()
        .put("nodes", options.nodes())
        .put("hidden", options.hidden())
        .put("seconds", seconds)
        .put("rate", options.rate())
        .put("rotate_every_ms", options.rotateEvery().toMillis())
        .put("late", options.late())
        .put("transport", EnumNames.of(options.transport()))
        .put("loops", options.loops())
        .put("seed", options.seed())
        .put("formed", formedJson())
        .put("connections", connectionsJson())
        .put("rotations", rotations())
        .put("gossip", gossipJson())
        .put("requests", requestsJson())
        .put("sends", new JsonObject(new LinkedHashMap<>(sends)))
        .put("late_injected", lateJson());
    JsonObject reasons = new JsonObject();
    closes.forEach((reason, count) -> reasons.put(EnumNames.of(reason), count));
    return json.put("closes", reasons)
        .put("unexplained_closes", findings.unexplainedCloses)
        .put("contradictions", findings.contradictions)
        .put("lost_goodbyes", machine.lostGoodbyes)
        .put("slow_handshakes", machine.slowHandshakes)
        .put("machine_late_seconds", machine.seconds)
        .put("leaked_timers", leaks.timers)
        .put("leaked_connections", leaks.connections)
        .put("counters", new JsonObject(new LinkedHashMap<>(counters)))
        .put("problems", new JsonArray(problems()))
        .put("exit_code", exitCode());
  }

  private JsonObject formedJson() {
    return new JsonObject()
        .put("seconds", formed.seconds)
        .put("looked_after", formed.lookedAfter)
        .put("alone", formed.alone)
        .put("below_min", formed.belowMin)
        .put("one_network", formed.oneNetwork);
  }

  private JsonObject connectionsJson() {
    return new JsonObject()
        .put("opened", connections.opened)
        .put("closed", connections.closed)
        .put("relayed", connections.relayed)
        .put("circuits_ended", connections.circuitsEnded)
        .put("live_min", connections.liveMin)
        .put("live_max", connections.liveMax)
        .put("peers_min", connections.peersMin)
        .put("peers_max", connections.peersMax);
  }

  private JsonObject gossipJson() {
    return new JsonObject()
        .put("published", gossip.published)
        .put("expected", gossip.expected)
        .put("delivered", gossip.delivered)
        .put("duplicates", gossip.duplicates)
        .put("corrupt", gossip.corrupt)
        .put("p50_ms", gossip.p50Millis)
        .put("p99_ms", gossip.p99Millis);
  }

  private JsonObject requestsJson() {
    return new JsonObject()
        .put("asked", requests.asked)
        .put("answered", requests.answered)
        .put("failed", requests.failed)
        .put("unexplained", requests.unexplained)
        .put("untrue", requests.untrue)
        .put("p50_ms", requests.p50Millis)
        .put("p99_ms", requests.p99Millis);
  }

  private JsonObject lateJson() {
    return new JsonObject()
        .put("total", late.total)
        .put("gossip", late.gossip)
        .put("stale", late.stale)
        .put("expired", late.expired)
        .put("written", late.written)
        .put("other", late.other)
        .put("wrongly_written", late.wronglyWritten);
  }
}
