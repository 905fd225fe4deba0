package io.fencewire.service.reach;

import io.fencewire.bus.message.DirectMessage.FindProviders;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.PeerId;
import io.fencewire.service.reach.LookupMessage.Subject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Decides which edge nodes get a lookup message. A query goes to those that have registered its key,
 * and an answer to those that have asked.
 */
final class LookupRouter {
  /** An edge node that can't list its keys registers this one, and gets all messages. */
  static final int ANY = 0;

  static final int KEYS_MAX = 2_048;

  /** Beyond so many keys of all edge nodes, a further one gets all messages. */
  private static final int TOTAL_KEYS_MAX = 131_072;

  /** The providers that get a query for a few. They don't hear each other's offers. */
  private static final int SAMPLE = 8;

  /** A query still reaches an edge node that registers within this time. */
  private static final long QUERY_NANOS = 3_000_000_000L;

  private static final long ANSWER_NANOS = 30_000_000_000L;
  private static final int QUERIES_MAX = 1_024;

  /** Beyond so many open questions, an edge node that asks gets all messages. */
  static final int QUESTIONS_MAX = 32_768;

  private static final int ANSWERS_MAX = 64;

  private final RandomGenerator random;
  private final BiConsumer<PeerId, LookupMessage> send;
  private final Map<PeerId, Set<Integer>> keysOf = new LinkedHashMap<>();
  private final Map<Integer, Set<PeerId>> owners = new HashMap<>();
  private final Map<Integer, Map<PeerId, Question>> askers = new LinkedHashMap<>();
  private final Map<Integer, RecentQuery> recent = new BoundedMap<>(QUERIES_MAX);
  private int totalKeys;
  private int questions;

  /** A provider answers each query, and one asker needs its answer once. */
  private record Question(long at, Set<Integer> answers) {}

  private record RecentQuery(LookupMessage message, long at) {}

  LookupRouter(RandomGenerator random, BiConsumer<PeerId, LookupMessage> send) {
    this.random = random;
    this.send = send;
  }

  /** Replaces the keys of an edge node: those of its identity and services, and of the nodes behind it. */
  void register(PeerId edge, Set<Integer> wanted, long now) {
    Set<Integer> before = remove(edge);
    Set<Integer> keys = totalKeys + wanted.size() > TOTAL_KEYS_MAX ? Set.of(ANY) : wanted;
    keysOf.put(edge, keys);
    totalKeys += keys.size();
    keys.forEach(
        key -> owners.computeIfAbsent(key, none -> new LinkedHashSet<>(2)).add(edge));
    for (int key : keys.contains(ANY) ? recent.keySet() : keys) {
      RecentQuery query = recent.get(key);
      if (query != null && now - query.at < QUERY_NANOS && !before.contains(key)) {
        send.accept(edge, query.message);
      }
    }
  }

  /** Returns the keys that it had. */
  Set<Integer> remove(PeerId edge) {
    Set<Integer> keys = Objects.requireNonNullElse(keysOf.remove(edge), Set.of());
    keys.forEach(key -> owners.computeIfPresent(
        key, (same, all) -> all.remove(edge) && all.isEmpty() ? null : all));
    totalKeys -= keys.size();
    return keys;
  }

  boolean has(PeerId edge) {
    return keysOf.containsKey(edge);
  }

  List<PeerId> edges() {
    return List.copyOf(keysOf.keySet());
  }

  /** False for an edge node that has registered other keys only. */
  boolean mayConcern(PeerId peer, int key) {
    Set<Integer> keys = keysOf.get(peer);
    return keys == null || keys.contains(key) || keys.contains(ANY);
  }

  /** The keys of all edge nodes but one. */
  Stream<Integer> keysWithout(PeerId edge) {
    return keysOf.entrySet().stream()
        .filter(one -> !one.getKey().equals(edge))
        .flatMap(one -> one.getValue().stream());
  }

  /** A peer has had a query published. */
  void asked(PeerId peer, int key, long now) {
    // Drops the expired questions of this key, and the keys that have no others.
    for (Iterator<Map<PeerId, Question>> oldest = askers.values().iterator();
        oldest.hasNext() && expire(oldest.next(), now); ) {
      oldest.remove();
    }
    if (questions >= QUESTIONS_MAX) {
      if (has(peer) && !ownersOf(ANY).contains(peer)) {
        register(peer, Set.of(ANY), now);
      }
      return;
    }
    Map<PeerId, Question> all =
        Objects.requireNonNullElseGet(askers.remove(key), () -> new LinkedHashMap<>(2));
    askers.put(key, all);
    expire(all, now);
    questions += all.remove(peer) == null ? 1 : 0;
    all.put(peer, new Question(now, Collections.newSetFromMap(new BoundedMap<>(ANSWERS_MAX))));
  }

  private boolean expire(Map<PeerId, Question> all, long now) {
    for (Iterator<Question> oldest = all.values().iterator();
        oldest.hasNext() && now - oldest.next().at > ANSWER_NANOS; ) {
      oldest.remove();
      questions--;
    }
    return all.isEmpty();
  }

  /** An edge node may publish a query itself. Its answers go the way of queries for that node. */
  void seen(LookupMessage message, Subject subject, long now) {
    if (subject.isQuery()) {
      List.copyOf(ownersOf(LookupMessage.key(message.author())))
          .forEach(edge -> asked(edge, subject.key(), now));
    }
  }

  /** Sends a message to the edge nodes that it concerns. */
  void route(LookupMessage message, Subject subject, long now) {
    ProviderQuery wanted = subject.wanted();
    if (!subject.isQuery()) {
      Map<PeerId, Question> all = askers.getOrDefault(subject.key(), new HashMap<>());
      int answer = Objects.hash(message.author(), message.body());
      expire(all, now);
      ownersOf(ANY).forEach(edge -> send.accept(edge, message));
      all.forEach((edge, question) -> {
        if (has(edge) && !ownersOf(ANY).contains(edge) && question.answers.add(answer)) {
          send.accept(edge, message);
        }
      });
    } else if (wanted == null || wanted.odds() != FindProviders.NOBODY) {
      recent.remove(subject.key());
      recent.put(subject.key(), new RecentQuery(message, now));
      Stream.concat(ownersOf(ANY).stream(), recipients(subject).stream())
          .distinct()
          .forEach(edge -> send.accept(edge, message));
    }
  }

  private Collection<PeerId> recipients(Subject query) {
    ProviderQuery wanted = query.wanted();
    Set<PeerId> all = ownersOf(query.key());
    if (wanted == null
        || ProviderQuery.isOfHistory(wanted.service())
        || wanted.odds() >= 0
        || all.size() <= SAMPLE) {
      return all;
    }
    List<PeerId> some = new ArrayList<>(all);
    Collections.shuffle(some, new Random(random.nextLong()));
    return some.subList(0, SAMPLE);
  }

  private Set<PeerId> ownersOf(int key) {
    return owners.getOrDefault(key, Set.of());
  }
}
