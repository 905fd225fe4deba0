package io.fencewire.server;

import io.fencewire.bus.message.ServerAnswer.Refusal;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Outcome;
import io.fencewire.server.flight.FlightEvent.Commanded;
import io.fencewire.server.flight.FlightEvent.Order;
import java.util.List;
import java.util.Locale;

/**
 * Recently refused commands, for operators. Equal ones share an entry, so a flood takes no more
 * space than one command. When it is full, the least recently repeated entry is evicted.
 */
final class RefusedCommandLog {
  /** Entries that are remembered. */
  static final int SIZE_MAX = 512;

  private final BoundedMap<What, Tally> kept = new BoundedMap<>(SIZE_MAX);

  /**
   * What was refused.
   *
   * @param command what should have been done: a close, or a message of this type
   */
  record What(ConnectionToken token, String command, Outcome outcome) {
    static What of(Commanded command) {
      String name =
          command.order() == Order.SEND ? command.what() : command.order().name();
      return new What(command.named(), name.toLowerCase(Locale.ROOT), command.outcome());
    }
  }

  /** How often that was refused, and when the last time was. */
  private record Tally(long times, long last) {}

  /** A command was refused. */
  void note(What what, long now) {
    Tally before = kept.remove(what);
    kept.put(what, new Tally(before == null ? 1 : before.times + 1, now));
  }

  /** All that are remembered, the one of the longest ago first. */
  List<Refusal> list(long now) {
    return kept.entrySet().stream()
        .map(entry -> refusal(entry.getKey(), entry.getValue(), now))
        .toList();
  }

  private static Refusal refusal(What what, Tally tally, long now) {
    return new Refusal(what.token, what.command, what.outcome, tally.times, now - tally.last);
  }

  /** How many are remembered. */
  int size() {
    return kept.size();
  }

  /** How many were forgotten for lack of room. */
  long forgottenCount() {
    return kept.forgotten();
  }
}
