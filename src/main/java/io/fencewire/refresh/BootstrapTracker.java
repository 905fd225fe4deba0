package io.fencewire.refresh;

import io.fencewire.peer.CloseReason;
import io.fencewire.peer.DialTarget;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Says which configured bootstrap addresses to dial although no slot is free. Nodes behind NAT can
 * fill their slots with each other, and a hub outside can't dial them. Each address counts by itself,
 * because another one may be inside the same site.
 */
final class BootstrapTracker {
  /** With the delay of a tick, an address is dialled about every 15 s. */
  private static final long INTERVAL_NANOS = 12_000_000_000L;

  private enum State {
    /** It was not dialled, or was left on purpose. It is needed only if no other one counts. */
    SPARE,
    /** It was dialled. Without a connection, it is lost. */
    WANTED,
    /** It was full, and has referred us to its network. That counts like a connection. */
    REFERRED
  }

  private record Entry(State state, long since) {}

  private final Map<DialTarget, Entry> entries = new LinkedHashMap<>();

  private final List<DialTarget> byFirstDial = new ArrayList<>();

  BootstrapTracker(List<DialTarget> addresses, long now) {
    setAddresses(addresses, now);
  }

  /** Those that it had before keep their state. */
  void setAddresses(List<DialTarget> addresses, long now) {
    entries.keySet().retainAll(addresses);
    byFirstDial.retainAll(addresses);
    addresses.forEach(address -> entries.putIfAbsent(address, new Entry(State.SPARE, now)));
  }

  /** A dial has begun. */
  void dialled(DialTarget address, long now) {
    if (entries.replace(address, new Entry(State.WANTED, now)) != null
        && !byFirstDial.contains(address)) {
      byFirstDial.add(address);
    }
  }

  /** The lower, the more an edge node prefers it. The first dial is random, so a fleet spreads evenly. */
  int rank(DialTarget address) {
    return byFirstDial.contains(address) ? byFirstDial.indexOf(address) : Integer.MAX_VALUE;
  }

  /** A dial was refused, or a connection has ended. */
  void ended(DialTarget address, CloseReason reason, long now) {
    switch (reason) {
      case SURPLUS, EVICTED -> entries.replace(address, new Entry(State.REFERRED, now));
      case ROTATION, REQUESTED, SELF_CONNECTION ->
        entries.replace(address, new Entry(State.SPARE, now));
      default -> {}
    }
  }

  /** The addresses that are due for a dial. */
  List<DialTarget> due(Predicate<DialTarget> isConnected, long now) {
    boolean hasOne = entries.entrySet().stream()
        .anyMatch(one -> one.getValue().state == State.REFERRED || isConnected.test(one.getKey()));
    return rested(now)
        .filter(address -> isWanted(address) || !hasOne)
        .filter(isConnected.negate())
        .toList();
  }

  /** The addresses that were neither dialled nor left in the last seconds. */
  Stream<DialTarget> rested(long now) {
    return entries.entrySet().stream()
        .filter(one -> now - one.getValue().since >= INTERVAL_NANOS)
        .map(Map.Entry::getKey);
  }

  /** Whether it was dialled, and not left on purpose. */
  boolean isWanted(DialTarget address) {
    Entry entry = entries.get(address);
    return entry != null && entry.state == State.WANTED;
  }

  boolean isSpare(DialTarget address) {
    Entry entry = entries.get(address);
    return entry != null && entry.state == State.SPARE;
  }
}
