package io.fencewire.gossip;

import io.fencewire.bus.message.Delivery.Part;
import io.fencewire.bus.message.RoleAnswer.Published;
import io.fencewire.gossip.GossipWorld.Node;
import io.fencewire.gossip.GossipWorld.Reader;
import io.fencewire.gossip.GossipWorld.Wire;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.storage.replica.LocalStore;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;

/**
 * One random course of a small network: what is said, what breaks, and in the end everything heals.
 * Then every subscriber has heard what he was promised.
 */
final class GossipSchedule {
  private static final String ITEMS = "transactions";
  private static final List<String> TOPICS = List.of("news", "chat", ITEMS);
  private static final long MILLI = 1_000_000;

  private final long seed;
  private final Random random;
  private final GossipWorld world;
  private final boolean small;
  private final boolean strict;
  private final boolean mute;
  private final boolean restarts;
  private final boolean cuts;
  private final boolean instances;
  private final boolean lossy;
  private final boolean slowLinks;
  private final List<Node> nodes = new ArrayList<>();
  private final Set<Node> plain = new LinkedHashSet<>();
  private final Set<Node> judges = new LinkedHashSet<>();
  private final Set<Node> slowSigners = new HashSet<>();
  private final Map<Node, Node> siblings = new LinkedHashMap<>();
  private final List<Listener> listeners = new ArrayList<>();
  private final List<Said> said = new ArrayList<>();
  private final List<String> story = new ArrayList<>();
  private int clock;
  private int texts;

  GossipSchedule(long seed) {
    this.seed = seed;
    this.random = new Random(seed * 1_000_003);
    this.world = new GossipWorld(seed);
    this.small = oneIn(5);
    this.strict = oneIn(5);
    this.mute = oneIn(6);
    this.restarts = oneIn(3);
    this.cuts = oneIn(2);
    this.instances = oneIn(3);
    this.lossy = oneIn(3);
    this.slowLinks = oneIn(5);
  }

  /** A subscriber, and after how many happenings he came. */
  private record Listener(Reader reader, int since, boolean all) {}

  /** What was published at once. */
  private record Said(
      Node node,
      String topic,
      List<String> texts,
      List<Published> answers,
      int at,
      AtomicBoolean over) {}

  private boolean oneIn(int many) {
    return random.nextInt(many) == 0;
  }

  private <T> T any(List<T> some) {
    return some.get(random.nextInt(some.size()));
  }

  private void tell(String what) {
    story.add(clock + " " + what);
  }

  /** What is wrong in the end, with the story; or nothing. */
  String run() {
    String problem;
    try {
      begin();
      int happenings = 10 + random.nextInt(50);
      for (clock = 1; clock <= happenings; clock++) {
        happen();
        meet();
        world.run(oneIn(4) ? random.nextInt(4_000) : random.nextInt(200));
      }
      heal();
      problem = problem();
    } catch (RuntimeException | AssertionError e) {
      problem = e + " at " + e.getStackTrace()[0];
    }
    return problem.isEmpty()
        ? ""
        : "seed " + seed + ": " + problem + "\n" + String.join("\n", story) + "\n";
  }

  private void begin() {
    if (slowLinks) {
      world.nanosPerByte = 2_000; // 500 KB a second
    }
    world.listConnections();
    int count = 2 + random.nextInt(5);
    for (int i = 0; i < count; i++) {
      Node node = world.node(small ? 1 << 20 : 64 << 20);
      if (signsOnWorkers()) {
        node.signsInTurn = world.random::nextBoolean;
      }
      if (i >= 2 && oneIn(8)) {
        node.plain();
        plain.add(node);
      } else if ((strict && oneIn(2)) || (mute && oneIn(2))) {
        judges.add(node);
        Random moods = new Random(seed + i);
        node.validator = question -> question.messages().stream().anyMatch(GossipSchedule::isBad)
            ? strict ? ValidationResult.REJECT : ValidationResult.ACCEPT
            : mute && moods.nextInt(4) == 0 ? ValidationResult.EXPIRED : ValidationResult.ACCEPT;
      }
      nodes.add(node);
    }
    tell(count + " nodes" + (small ? ", small" : "") + (strict ? ", strict" : "")
        + (mute ? ", mute" : "") + (restarts ? ", restarts" : "") + (cuts ? ", cuts" : "")
        + (instances ? ", instances" : "") + (lossy ? ", lossy" : "")
        + (slowLinks ? ", slow links" : "") + ", judges "
        + judges.stream().map(this::name).toList() + ", plain "
        + plain.stream().map(this::name).toList());
    for (int i = 1; i < count; i++) {
      Node other = nodes.get(random.nextInt(i));
      // Two plain nodes don't connect, and a plain node gets no item that was sent before it came.
      connect(
          nodes.get(i),
          plain.contains(nodes.get(i)) && plain.contains(other) ? nodes.get(0) : other);
    }
    for (int i = 0; i < count / 2; i++) {
      connect(any(nodes), any(nodes));
    }
    for (Node node : nodes) {
      TOPICS.forEach(topic -> listen(node, topic, false));
    }
    if (lossy) {
      world.lossy = 0.05;
      world.lostTurns = 0.02;
    }
  }

  private boolean signsOnWorkers() {
    return seed % 4 == 3;
  }

  private static boolean isBad(Bytes text) {
    return new String(text.toArray(), StandardCharsets.UTF_8).startsWith("bad");
  }

  private String name(Node node) {
    for (Map.Entry<Node, Node> pair : siblings.entrySet()) {
      if (pair.getValue() == node) {
        return name(pair.getKey()) + "'";
      }
    }
    return String.valueOf(nodes.indexOf(node));
  }

  private void connect(Node one, Node other) {
    if (!(plain.contains(one) && plain.contains(other)) && world.connect(one, other) != null) {
      tell("connect " + name(one) + " " + name(other));
    }
  }

  private void listen(Node node, String topic, boolean all) {
    listeners.add(new Listener(node.subscribe(topic, all), clock, all));
  }

  /** Instances say every now and then that they are there. */
  private void meet() {
    siblings.forEach((one, other) -> {
      one.meet(other);
      other.meet(one);
    });
  }

  private void happen() {
    Node node = any(nodes);
    switch (random.nextInt(16)) {
      case 0 -> {
        List<Wire> wires = node.wires().toList();
        if (cuts && !wires.isEmpty()) {
          Wire wire = any(wires);
          tell("cut " + name(node) + " " + name(wire.other(node)));
          wire.cut();
        }
      }
      case 1 -> connect(node, any(nodes));
      case 2 -> {
        if (restarts && oneIn(2)) {
          restart(node);
        }
      }
      case 3 -> {
        Reader reader = any(listeners).reader;
        tell("pause at " + name(reader.node) + " " + reader.topic);
        reader.pause();
      }
      case 4 -> listeners.forEach(one -> one.reader.resume());
      case 5 -> {
        String topic = any(TOPICS);
        boolean all = oneIn(2);
        tell("subscribe at " + name(node) + " " + topic + (all ? " all" : ""));
        listen(node, topic, all);
      }
      case 6 -> {
        Reader reader = any(listeners).reader;
        tell("attach again at " + name(reader.node) + " " + reader.topic);
        reader.attach();
      }
      case 7 -> {
        if (instances && !plain.contains(node)) {
          sibling(node);
        }
      }
      case 8 -> {
        node.judgingNanos = oneIn(3) ? random.nextLong(2_000) * MILLI : 100_000;
        if (signsOnWorkers() && node.judgingNanos > MILLI) {
          slowSigners.add(node);
        }
        tell("judging at " + name(node) + " takes " + node.judgingNanos / MILLI);
      }
      default -> publish(siblings.containsKey(node) && oneIn(2) ? siblings.get(node) : node);
    }
  }

  private void restart(Node node) {
    tell("restart " + name(node));
    List<Node> others = new ArrayList<>();
    node.wires().forEach(wire -> others.add(wire.other(node)));
    Node sibling = siblings.get(node);
    over(node);
    if (sibling != null) {
      sibling.lose(node);
    }
    node.restart();
    if (oneIn(2)) {
      node.wall += (random.nextInt(3) - 1) * 86_400_000L;
    }
    for (Listener listener : listeners) {
      if (listener.reader.node == node) {
        listener.reader.attach(node); // it is in a process of its own
      }
    }
    others.forEach(other -> connect(node, other));
  }

  private void over(Node node) {
    for (Said one : said) {
      one.over.compareAndSet(false, one.node == node);
    }
  }

  private void sibling(Node node) {
    Node there = siblings.get(node);
    if (there == null) {
      Node other = world.sibling(node);
      other.validator = node.validator;
      siblings.put(node, other);
      tell("another instance of " + name(node));
      if (oneIn(2)) {
        connect(any(nodes.stream().filter(one -> one != node).toList()), other);
      }
    } else if (oneIn(3)) {
      tell(name(there) + " leaves");
      over(there);
      for (Listener listener : listeners) {
        if (listener.reader.node == there) {
          listener.reader.attach(node);
        }
      }
      world.leave(there);
      siblings.remove(node);
    } else if (oneIn(2)) {
      tell(name(there) + " takes " + name(node) + " for gone");
      there.lose(node);
    } else {
      for (Listener listener : listeners) {
        if (listener.reader.node == node && oneIn(2)) {
          tell("reader of " + listener.reader.topic + " moves to " + name(there));
          listener.reader.attach(there);
        }
      }
    }
  }

  private void publish(Node node) {
    String topic = plain.contains(node) ? ITEMS : any(TOPICS);
    int calls = oneIn(5) ? 1 + random.nextInt(40) : 1;
    int count = topic.equals(ITEMS) || oneIn(2) ? 1 : 1 + random.nextInt(5);
    int size = oneIn(4) ? random.nextInt(oneIn(3) ? 100_000 : 20_000) : 0;
    tell(name(node) + " says on " + topic + " " + calls + " x " + count + " of " + size);
    for (int call = 0; call < calls; call++) {
      List<String> some = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        String text = oneIn(10) && !topic.equals(ITEMS) ? "again" : "text " + ++texts;
        some.add((oneIn(20) && strict ? "bad " : "") + text + " ".repeat(size));
      }
      said.add(new Said(
          node,
          topic,
          some,
          node.publish(topic, some.toArray(String[]::new)),
          clock,
          new AtomicBoolean()));
    }
  }

  private void heal() {
    world.lossy = 0;
    world.lostTurns = 0;
    nodes.forEach(node -> node.judgingNanos = 100_000);
    siblings.values().forEach(node -> node.judgingNanos = 100_000);
    listeners.forEach(one -> one.reader.resume());
    tell("all heals");
    for (Node node : nodes) {
      if (node != nodes.get(0)) {
        connect(node, nodes.get(0));
      }
    }
    // Peers that ask each other for an evicted batch give it up after 30 s, and only then find the
    // log's next hole.
    for (int second = 0;
        second < 60 || (second < 100 && nodes.stream().anyMatch(node -> node.gauge("missing") > 0));
        second++) {
      meet();
      world.run(1_000);
    }
  }

  // The promise.

  private String problem() {
    for (Said one : said) {
      // Past its deadline a publish gets no answer: its caller has had a timeout.
      boolean late = (slowLinks || slowSigners.contains(one.node)) && one.answers.isEmpty();
      if (one.answers.size() != 1 && !one.over.get() && !late) {
        return one.answers.size() + " answers to what " + name(one.node) + " said at " + one.at;
      }
    }
    Set<Node> all = new LinkedHashSet<>(nodes);
    all.addAll(siblings.values());
    for (Node node : all) {
      for (String gauge : List.of("pending", "missing", "waiting")) {
        if (node.gauge(gauge) != 0) {
          return name(node) + " has " + node.gauge(gauge) + " " + gauge;
        }
      }
    }
    for (Listener listener : listeners) {
      String problem = listener.reader.topic.equals(ITEMS) ? items(listener) : logs(listener);
      if (!problem.isEmpty()) {
        return "who listens at " + name(listener.reader.node) + " to " + listener.reader.topic
            + " since " + listener.since + (listener.all ? " to all" : "") + ": " + problem;
      }
    }
    return "";
  }

  private boolean isCalm() {
    return !small && !mute && !restarts && !cuts;
  }

  private String items(Listener listener) {
    Set<String> heard = new HashSet<>();
    // A replay's fetches bypass the cache, so it may get an item from two logs. MessageStream drops
    // the second.
    for (String text : listener.reader.texts) {
      if (!heard.add(text) && !restarts && !instances && !listener.all) {
        return "heard twice: " + text.strip();
      }
    }
    for (List<Long> numbers : listener.reader.numbers.values()) {
      if (Set.copyOf(numbers).size() < numbers.size()) {
        return "heard twice from one log: " + numbers;
      }
    }
    for (Said one : said) {
      boolean good = one.texts.stream().noneMatch(text -> text.startsWith("bad"));
      if (isCalm()
          && !lossy
          && good
          && !one.answers.isEmpty()
          && one.topic.equals(ITEMS)
          && one.at > listener.since
          && !heard.containsAll(one.texts)) {
        return "not heard: " + one.texts.get(0).strip();
      }
    }
    return "";
  }

  private String logs(Listener listener) {
    Map<LogId, List<Part>> courses = new HashMap<>();
    for (Part part : listener.reader.parts) {
      if (part.gap() != null || part.batch() != null) {
        LogId log = part.gap() != null ? part.gap().log() : part.batch().log();
        courses.computeIfAbsent(log, none -> new ArrayList<>()).add(part);
      }
    }
    Map<LogId, TreeMap<Long, String>> logs = new LinkedHashMap<>();
    Map<LogId, Long> first = new HashMap<>();
    Set<LogId> over = new HashSet<>();
    Set<String> bad = new HashSet<>();
    for (Said one : said) {
      if (one.topic.equals(listener.reader.topic) && !one.answers.isEmpty()) {
        Published answer = one.answers.get(0);
        boolean tainted = one.texts.stream().anyMatch(text -> text.startsWith("bad"));
        for (int i = 0; i < one.texts.size(); i++) {
          long number = answer.numbers().get(i);
          if (number != 0) {
            logs.computeIfAbsent(answer.log(), none -> new TreeMap<>())
                .put(number, one.texts.get(i));
            if (one.at > listener.since || listener.all) {
              first.merge(answer.log(), number, Math::min);
            }
            if (tainted) {
              bad.add(answer.log() + " " + number);
            }
          }
        }
        if (one.over.get()) {
          over.add(answer.log());
        }
      }
    }
    for (Map.Entry<LogId, TreeMap<Long, String>> entry : logs.entrySet()) {
      LogId log = entry.getKey();
      long next = 0;
      long begun = 0;
      for (Part part : courses.getOrDefault(log, List.of())) {
        long from = part.gap() != null ? part.gap().from() : part.batch().first();
        long to = part.gap() != null ? part.gap().to() : from + part.batch().count() - 1;
        if (begun == 0) {
          begun = from;
          next = from;
        }
        if (from < next) {
          return "twice or out of order: " + log + " " + from + ".." + to + " after " + (next - 1)
              + (part.gap() != null ? " " + part.gap() : "");
        }
        for (long number = next; number < from; number++) {
          if (!bad.contains(log + " " + number)) {
            return "lost in silence: " + log + " " + number + " before " + from;
          }
        }
        if (part.gap() != null && isCalm() && !strict && !lossy) {
          return "a gap without a reason: " + part.gap();
        }
        next = to + 1;
        for (int i = 0; part.batch() != null && i < part.batch().count(); i++) {
          String text = new String(part.batch().message(i), StandardCharsets.UTF_8);
          if (!text.equals(entry.getValue().get(from + i))) {
            return "wrong text: " + log + " " + (from + i);
          }
        }
      }
      if (plain.contains(listener.reader.node)) {
        continue;
      }
      long should = first.getOrDefault(log, Long.MAX_VALUE);
      boolean isAllSeen = nodes.size() == 2 && !restarts && !cuts && !instances && !lossy;
      if ((isCalm() || (isAllSeen && listener.since == 0)) && should < Long.MAX_VALUE) {
        for (long number = should;
            number < (begun == 0 ? Long.MAX_VALUE : begun)
                && number <= entry.getValue().lastKey();
            number++) {
          if (!bad.contains(log + " " + number)) {
            return "not heard at the beginning: " + log + " " + number + ", heard from " + begun;
          }
        }
      }
      boolean unknown =
          mute || (small && (cuts || restarts)); // nobody he reaches may know of the last ones
      for (long number = next;
          next > 0
              && !over.contains(log)
              && !unknown
              && number <= entry.getValue().lastKey();
          number++) {
        if (!bad.contains(log + " " + number) && !isUndetectable(listener, log, number)) {
          return "lost in silence at the end: " + log + " " + number + " of "
              + entry.getValue().lastKey();
        }
      }
    }
    return "";
  }

  /**
   * Whether a log's tail from this message on was lost on its way to a subscriber's node, and no peer
   * has it any more. No batch can then prove a gap.
   */
  private boolean isUndetectable(Listener listener, LogId log, long number) {
    PeerId id = listener.reader.node.id;
    List<Node> here = world.nodes.stream().filter(node -> node.id.equals(id)).toList();
    return small
        && lossy
        && !listener.all
        && !log.author().equals(id)
        && here.stream().allMatch(node -> node.lastArrived.getOrDefault(log, 0L) < number)
        && here.stream()
            .flatMap(node -> node.wires().map(wire -> wire.other(node)))
            .noneMatch(peer -> holdsFrom(peer, log, number));
  }

  /** Whether a node's cache has this message of a log, or a later one. */
  private static boolean holdsFrom(Node node, LogId log, long number) {
    LocalStore store = node.replication().store();
    return LongStream.rangeClosed(1, store.highest(log))
        .mapToObj(batch -> store.inMemory(log, batch))
        .anyMatch(held -> held != null && held.batch().first() + held.batch().count() > number);
  }
}
