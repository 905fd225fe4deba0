package io.fencewire.storm;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.SingleTimer;
import io.fencewire.bus.TimerSet;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.impl.EventBusImpl;
import io.vertx.core.impl.VertxImpl;
import io.vertx.core.impl.utils.ConcurrentCyclicSequence;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a node holds when all is quiet, and what must be there again after a storm.
 *
 * @param files open ones of this process, by what they are, sockets included
 * @param timers periodic ones of the whole Vert.x, by the class that set them
 * @param oneShots its other armed timers, likewise
 * @param consumers of the whole event bus, those that wait for an answer included
 * @param entries connections in the server's table
 * @param sockets that the server has open
 * @param heartbeats generations that the heartbeat holds
 */
record Balance(
    Map<String, Long> files,
    Map<String, Long> timers,
    Map<String, Long> oneShots,
    long consumers,
    long entries,
    long sockets,
    long heartbeats) {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final long HEAP_SLACK_BYTES = 12L << 20;

  /** As it is now. */
  static Balance of(StormNode node) {
    Map<String, Long> gauges = node.stats().gauges();
    return new Balance(
        openFiles(),
        timersOf(node.vertx(), true),
        timersOf(node.vertx(), false),
        consumersOf(node.vertx()),
        gauges.get("connections"),
        gauges.get("sockets"),
        node.heartbeat().gauges().get("generations"));
  }

  /** As it is once no connection is left, and nothing changes for a while. */
  static Balance atRest(StormNode node) {
    long end = System.nanoTime() + PATIENCE.toNanos();
    Balance earlier = of(node);
    while (true) {
      LockSupport.parkNanos(Duration.ofMillis(300).toNanos());
      Balance later = of(node);
      if (later.equals(earlier) && later.entries + later.sockets + later.heartbeats == 0) {
        return later;
      }
      assertThat(System.nanoTime() - end).as("no rest: " + later).isNegative();
      earlier = later;
    }
  }

  /** Waits until it is again as it was, and says what is not. */
  void isRestored(StormNode node) {
    long end = System.nanoTime() + PATIENCE.toNanos();
    Balance now = of(node);
    while (!now.isNoMoreThan(this) && System.nanoTime() - end < 0) {
      LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
      now = of(node);
    }
    assertThat(now.timersBeyond(this)).as("leaked timers").isEmpty();
    assertThat(now.isNoMoreThan(this))
        .as("after the storm there is %s; before it there was %s; %s", now, this, openSockets())
        .isTrue();
  }

  /** The kernel's lines for this process's sockets. One that was reset has none. */
  private static List<String> openSockets() {
    Set<String> inodes = descriptors()
        .map(Balance::target)
        .filter(target -> target.startsWith("socket:"))
        .map(target -> target.replaceAll("\\D", ""))
        .collect(Collectors.toSet());
    List<String> lines = new ArrayList<>();
    for (String table : List.of("tcp", "tcp6", "udp", "udp6", "unix")) {
      try (Stream<String> all = Files.lines(Path.of("/proc/self/net", table))) {
        all.filter(line -> Stream.of(line.split(" ")).anyMatch(inodes::contains))
            .forEach(line -> lines.add(table + " " + line));
      } catch (IOException problem) {
        lines.add(table + " " + problem);
      }
    }
    return lines;
  }

  /** Tests that ran before in this JVM may close their last files meanwhile. */
  private boolean isNoMoreThan(Balance before) {
    return count(files) <= count(before.files)
        && timersBeyond(before).isEmpty()
        && new Balance(
                before.files, timers, before.oneShots, consumers, entries, sockets, heartbeats)
            .equals(before);
  }

  private List<String> timersBeyond(Balance before) {
    return Stream.concat(
            excess("periodic", timers, before.timers),
            excess("one-shot", oneShots, before.oneShots))
        .toList();
  }

  private static Stream<String> excess(
      String kind, Map<String, Long> now, Map<String, Long> before) {
    return now.keySet().stream()
        .filter(owner -> now.get(owner) > before.getOrDefault(owner, 0L))
        .map(owner -> "%s of %s: %d, was %d"
            .formatted(kind, owner, now.get(owner), before.getOrDefault(owner, 0L)));
  }

  private static Map<String, Long> timersOf(Vertx vertx, boolean periodic) {
    Map<?, ?> armed = (Map<?, ?>) field(VertxImpl.class, "timeouts", vertx);
    return armed.values().stream()
        .filter(timer -> field(timer.getClass(), "periodic", timer).equals(periodic))
        .map(timer -> ownerOf(field(timer.getClass(), "handler", timer)))
        .collect(Collectors.groupingBy(owner -> owner, TreeMap::new, Collectors.counting()));
  }

  /** The class that declares a handler. TimerSet and SingleTimer only wrap that of their caller. */
  private static String ownerOf(Object handler) {
    Class<?> type = handler.getClass();
    if (type.getNestHost() == TimerSet.class || type.getNestHost() == SingleTimer.class) {
      for (Field captured : type.getDeclaredFields()) {
        if (captured.getType() == Runnable.class) {
          return ownerOf(field(type, captured.getName(), handler));
        }
      }
    }
    return type.getNestHost().getSimpleName();
  }

  /** The heap that is in use, garbage apart. */
  static long heapBytes() {
    for (int i = 0; i < 3; i++) {
      System.gc();
    }
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  /** That the heap has not grown by more than chance. */
  static void isHeapRestored(long before) {
    long after = heapBytes();
    System.out.printf("heap: %d KiB before, %d KiB after%n", before >> 10, after >> 10);
    assertThat(after).as("heap in use after the storm").isLessThan(before + HEAP_SLACK_BYTES);
  }

  private static long count(Map<String, Long> files) {
    return files.values().stream().mapToLong(Long::longValue).sum();
  }

  private static Map<String, Long> openFiles() {
    return descriptors()
        .collect(Collectors.groupingBy(Balance::kind, TreeMap::new, Collectors.counting()));
  }

  private static Stream<File> descriptors() {
    File[] all = new File("/proc/self/fd").listFiles();
    return Stream.of(Objects.requireNonNull(all, "this takes a /proc"));
  }

  /** Where the descriptor leads; sockets and pipes have numbers there, which are left out. */
  private static String kind(File descriptor) {
    return target(descriptor).replaceFirst(":\\[\\d+]$", "");
  }

  private static String target(File descriptor) {
    try {
      return Files.readSymbolicLink(descriptor.toPath()).toString();
    } catch (IOException closed) { // as the one that has listed the directory
      return "closed";
    }
  }

  private static long consumersOf(Vertx vertx) {
    Map<?, ?> byAddress = (Map<?, ?>) field(EventBusImpl.class, "handlerMap", vertx.eventBus());
    long count = 0;
    for (Object handlers : byAddress.values()) {
      count += ((ConcurrentCyclicSequence<?>) handlers).size();
    }
    return count;
  }

  /** Vert.x counts its timers and consumers, and tells nobody. */
  private static Object field(Class<?> type, String name, Object owner) {
    try {
      Field field = type.getDeclaredField(name);
      field.setAccessible(true);
      return field.get(owner);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(e.getMessage(), e);
    }
  }
}
