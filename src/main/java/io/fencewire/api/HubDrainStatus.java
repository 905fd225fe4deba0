package io.fencewire.api;

import io.fencewire.peer.PeerId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** How far the drain of a hub is. See {@link PeerNetwork#drainHub}. */
public final class HubDrainStatus {
  private final boolean isDraining;
  private final boolean isDrained;
  private final int stores;
  private final int groups;
  private final Map<PeerId, List<String>> missing;
  private final List<String> problems;

  HubDrainStatus(
      boolean isDraining,
      boolean isDrained,
      int stores,
      int groups,
      Map<PeerId, List<String>> missing,
      List<String> problems) {
    this.isDraining = isDraining;
    this.isDrained = isDrained;
    this.stores = stores;
    this.groups = groups;
    this.missing = Collections.unmodifiableMap(new LinkedHashMap<>(missing));
    this.problems = List.copyOf(problems);
  }

  /** Whether a drain has begun in all JVMs that answer, and has not been ended by a cancellation or a restart. */
  public boolean isDraining() {
    return isDraining;
  }

  /** Whether other hubs have all data of this one, so that it may be stopped. */
  public boolean isDrained() {
    return isDrained;
  }

  /** How many JVMs of the hub have a store. One that does not answer counts too. */
  public int stores() {
    return stores;
  }

  /** How many consumer groups the drain has checked. */
  public int groups() {
    return groups;
  }

  /** For each other hub, why it can't take over everything yet. The list is empty if it can. */
  public Map<PeerId, List<String>> missing() {
    return missing;
  }

  /** What prevents the drain whatever the other hubs have, such as a JVM that does not answer. */
  public List<String> problems() {
    return problems;
  }

  /** The problems and what each hub lacks, as one line. */
  public String describe() {
    List<String> all = new ArrayList<>(problems);
    missing.forEach(
        (hub, reasons) -> reasons.forEach(reason -> all.add("hub " + hub.brief() + ": " + reason)));
    return String.join("; ", all);
  }

  @Override
  public String toString() {
    return "HubDrainStatus[isDraining=" + isDraining + ", isDrained=" + isDrained + ", missing="
        + missing + ", problems=" + problems + "]";
  }
}
