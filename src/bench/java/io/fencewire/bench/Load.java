package io.fencewire.bench;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/**
 * Has a network say things, and measures what that costs. A delivery is the first arrival of a
 * payload at one of the other nodes.
 */
final class Load implements Network.Receiver {
  private static final int HEADER = 3 * Long.BYTES;
  private static final int LATENCIES_MAX = 4_000_000;
  private static final int PATIENCE_SECONDS = 10;
  private static final double CUT_NANOS = 2e9;
  private static final double CUT_SHARE = 0.2;
  private static final int REST = 20;

  /** Idle nodes are measured for this many times as long: their pings come in waves. */
  private static final int IDLE = 10;

  private final int nodes;
  private final int size;
  private final Map<Long, Payload> underWay = new ConcurrentHashMap<>();
  private final LongAdder delivered = new LongAdder();
  private final long[] latencies = new long[LATENCIES_MAX];
  private final Semaphore window = new Semaphore(0);
  private final AtomicLongArray latest;
  private final LongAdder misplaced = new LongAdder();
  private long last;
  private int measured;

  Load(int nodes, int size) {
    this.nodes = nodes;
    this.size = Math.max(size, HEADER);
    this.latest = new AtomicLongArray(nodes * nodes);
  }

  /** One payload, and who has it. */
  private static final class Payload {
    private final BitSet reached = new BitSet();
  }

  @Override
  public void received(int node, byte[] payload) {
    long now = System.nanoTime();
    ByteBuffer bytes = ByteBuffer.wrap(payload);
    long number = bytes.getLong();
    long sentAt = bytes.getLong();
    int author = (int) bytes.getLong();
    Payload known = underWay.get(number);
    if (author == node || known == null) {
      return;
    }
    if (latest.getAndSet(node * nodes + author, number) >= number) {
      misplaced.increment();
    }
    boolean all;
    synchronized (known) {
      if (known.reached.get(node)) {
        return;
      }
      known.reached.set(node);
      all = known.reached.cardinality() == nodes - 1;
    }
    delivered.increment();
    synchronized (latencies) {
      if (measured < LATENCIES_MAX) {
        latencies[measured++] = now - sentAt;
      }
    }
    if (all) {
      underWay.remove(number);
      window.release();
    }
  }

  /**
   * Nothing is said. Only threads that run Java count: the compiler works on for minutes after the
   * loads before, and a node that runs for days has none of that.
   */
  static Map<String, Double> idle(double seconds) throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep((long) (REST * seconds * 1_000));
    long before = javaNanos();
    long begun = System.nanoTime();
    TimeUnit.MILLISECONDS.sleep((long) (IDLE * seconds * 1_000));
    return Map.of("cpu_percent", 100.0 * (javaNanos() - before) / (System.nanoTime() - begun));
  }

  private static long javaNanos() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    return Arrays.stream(threads.getAllThreadIds())
        .map(threads::getThreadCpuTime)
        .filter(nanos -> nanos > 0)
        .sum();
  }

  /** So many payloads a second, one after the other. */
  Map<String, Double> paced(Network network, double perSecond, double seconds)
      throws InterruptedException {
    Machine before = begin(0);
    long step = (long) (1e9 / perSecond);
    long sent = 0;
    for (long at = before.wallNanos();
        at - before.wallNanos() < seconds * 1e9;
        at += step, sent++) {
      LockSupport.parkNanos(at - System.nanoTime());
      say(network, 0);
    }
    return end(before, sent);
  }

  /** As many payloads as it takes, with so many under way at a time. */
  Map<String, Double> saturated(Network network, int outstanding, double seconds)
      throws InterruptedException {
    Machine before = begin(outstanding);
    long sent = 0;
    while (System.nanoTime() - before.wallNanos() < seconds * 1e9
        && window.tryAcquire(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
      say(network, 0);
      sent++;
    }
    return end(before, sent);
  }

  /** Many say something, one after the other, while a share of all connections is cut every 2 s. */
  Map<String, Double> unrest(FencewireNodes network, int authors, double perSecond, double seconds)
      throws Exception {
    Machine before = begin(0);
    misplaced.reset();
    long step = (long) (1e9 / perSecond);
    long sent = 0;
    double cuts = 0;
    for (long at = before.wallNanos(); at - before.wallNanos() < seconds * 1e9; at += step) {
      LockSupport.parkNanos(at - System.nanoTime());
      if (at - before.wallNanos() > (cuts + 1) * CUT_NANOS) {
        cuts++;
        network.cut(CUT_SHARE);
      }
      say(network, (int) (sent++ % authors));
    }
    Map<String, Double> figures = end(before, sent);
    figures.put("twice_or_out_of_order", (double) misplaced.sum());
    return figures;
  }

  private Machine begin(int outstanding) {
    underWay.clear();
    delivered.reset();
    window.drainPermits();
    window.release(outstanding);
    measured = 0;
    return Machine.now();
  }

  private void say(Network network, int author) {
    byte[] payload = new byte[size];
    ThreadLocalRandom.current().nextBytes(payload);
    underWay.put(++last, new Payload());
    ByteBuffer.wrap(payload).putLong(last).putLong(System.nanoTime()).putLong(author);
    network.broadcast(author, payload);
  }

  /** Waits for what is under way, for a while: what has not come by then is lost. */
  private Map<String, Double> end(Machine before, long sent) throws InterruptedException {
    for (int i = 0; i < PATIENCE_SECONDS * 100 && !underWay.isEmpty(); i++) {
      TimeUnit.MILLISECONDS.sleep(10);
    }
    Machine spent = Machine.now().since(before);
    double deliveries = Math.max(1, delivered.sum());
    Map<String, Double> figures = new TreeMap<>();
    figures.put("deliveries_per_second", deliveries / spent.wallNanos() * 1e9);
    figures.put("lost", (double) sent * (nodes - 1) - delivered.sum());
    figures.put("cpu_micros_per_delivery", spent.cpuNanos() / 1e3 / deliveries);
    figures.put("jit_micros_per_delivery", spent.jitNanos() / 1e3 / deliveries);
    figures.put("bytes_per_payload_byte", spent.bytes() / deliveries / size);
    figures.put("foreign_percent", spent.foreignPercent());
    synchronized (latencies) {
      Arrays.sort(latencies, 0, measured);
      figures.put("p50_millis", measured == 0 ? 0 : latencies[measured / 2] / 1e6);
      figures.put("p99_millis", measured == 0 ? 0 : latencies[(int) (measured * 0.99)] / 1e6);
    }
    return figures;
  }
}
