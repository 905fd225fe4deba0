package io.fencewire.app.devnet;

import io.fencewire.protocol.wire.Bytes;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * Records every delivery of a run, with duplicates and latency. It is exact: one bit per message
 * and node. A message's body and time are retained until every node has it.
 */
final class DeliveryLedger {
  private final BitSet[] received;
  private final long[] deliveredTo;
  private final Map<Integer, Open> open = new HashMap<>();
  private final Histogram latencyMicros = new Histogram(2);
  private int published;
  private long delivered;
  private long twice;
  private long corrupt;

  /** Creates an empty ledger for this many nodes. */
  DeliveryLedger(int nodes) {
    received = new BitSet[nodes];
    deliveredTo = new long[nodes];
    for (int node = 0; node < nodes; node++) {
      received[node] = new BitSet();
    }
  }

  /** Records a publish. Numbers start at 0 and have no gaps. */
  void published(int number, int publisher, Bytes body, long now) {
    if (number != published) {
      throw new IllegalArgumentException("the next message is " + published + ", not " + number);
    }
    published++;
    open.put(number, new Open(publisher, body, now));
  }

  /** Records a delivery to a node's subscriber. */
  void delivered(int number, int node, Bytes body, long now) {
    if (number < 0 || number >= published) {
      corrupt++;
    } else if (received[node].get(number)) {
      twice++;
    } else {
      received[node].set(number);
      first(number, node, body, now);
    }
  }

  private void first(int number, int node, Bytes body, long now) {
    Open item = open.get(number);
    if (item == null) {
      throw new IllegalStateException("message " + number + " was complete without node " + node);
    }
    if (!item.body.equals(body)) {
      corrupt++;
    }
    if (node != item.publisher) {
      delivered++;
      deliveredTo[node]++;
      latencyMicros.recordValue((now - item.at) / 1_000);
    }
    if (++item.holders == received.length) {
      open.remove(number);
    }
  }

  /** The number of published messages. */
  int published() {
    return published;
  }

  /** The expected deliveries: each message once at every node but its publisher. */
  long expected() {
    return published * (received.length - 1L);
  }

  /** The distinct deliveries at nodes other than the publisher. */
  long delivered() {
    return delivered;
  }

  /** The same for one node. */
  long deliveredTo(int node) {
    return deliveredTo[node];
  }

  /** The number of duplicate deliveries. */
  long twice() {
    return twice;
  }

  /** The deliveries of unknown or altered messages. */
  long corrupt() {
    return corrupt;
  }

  /** The latency that this percentage of deliveries does not exceed; 0 if there were none. */
  double latencyMillis(double percentile) {
    return latencyMicros.getValueAtPercentile(percentile) / 1e3;
  }

  /** A message that some node still lacks. */
  private static final class Open {
    private final int publisher;
    private final Bytes body;
    private final long at;
    private int holders;

    private Open(int publisher, Bytes body, long at) {
      this.publisher = publisher;
      this.body = body;
      this.at = at;
    }
  }
}
