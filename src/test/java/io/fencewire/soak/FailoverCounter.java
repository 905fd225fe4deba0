package io.fencewire.soak;

import io.fencewire.blackbox.HistoryEvent;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Counts the faults during which the work has moved elsewhere. For a hub, the other hub has taken the group over, and an order was
 * then shipped. For the gateway, a till has changed from it to the hubs, and then got an acknowledgement.
 */
final class FailoverCounter {
  // By node.
  private final Map<String, HistoryEvent> faults = new HashMap<>();
  private final Map<String, String> uplinks = new HashMap<>();

  /** For each hub or till that has reacted to a fault which still lasts, that fault. */
  private final Map<String, HistoryEvent> reactions = new HashMap<>();

  private final Set<HistoryEvent> failovers = new HashSet<>();
  private String activeHub = "hub-a";

  private FailoverCounter() {}

  static FailoverCounter of(List<HistoryEvent> history) {
    FailoverCounter counter = new FailoverCounter();
    history.forEach(counter::apply);
    return counter;
  }

  /** A hub is the plain program, so only its log gives the time of a takeover. */
  private static boolean isTakeover(HistoryEvent event) {
    return event.node().startsWith("hub") && event.toString().contains("this hub delivers group");
  }

  String activeHub() {
    return activeHub;
  }

  long count(String role) {
    return failovers.stream().filter(fault -> fault.node().startsWith(role)).count();
  }

  private void apply(HistoryEvent event) {
    String node = event.node();
    switch (event.kind()) {
      case "fault" -> faults.put(node, event);
      case "lifted" -> {
        faults.remove(node);
        reactions.values().retainAll(faults.values());
      }
      case "uplink" -> {
        if ("gateway".equals(uplinks.put(node, event.text(0))) && event.text(0).equals("hubs")) {
          reacted(node, "gateway");
        }
      }
      case "ack", "ship" -> {
        HistoryEvent fault = reactions.get(event.kind().equals("ack") ? node : activeHub);
        if (fault != null) {
          failovers.add(fault);
        }
      }
      default -> {
        if (isTakeover(event) && !node.equals(activeHub)) {
          reacted(node, activeHub);
          activeHub = node;
        }
      }
    }
  }

  private void reacted(String node, String lost) {
    HistoryEvent fault = faults.get(lost);
    if (fault != null) {
      reactions.put(node, fault);
    }
  }
}
