package io.fencewire.gossip;

import io.fencewire.bus.message.GossipCommand.Publish;
import io.fencewire.bus.message.RoleAnswer.Published;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRunNumber;
import io.fencewire.protocol.wire.TopicMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Signs messages and appends them to this node's logs, one for each topic. Publishes queue here in
 * order until they are validated and the cache has capacity. A large one is written in parts.
 */
final class BatchWriter {
  /** The capacity of the publish queue, in bytes. */
  static final long WAITING_MAX = 32L * 1024 * 1024;

  /** More than a batch takes besides its messages, in the cache or on disk. */
  static final int BATCH_OVERHEAD_MAX = 2_048;

  /** After so many new topics it forgets them all, and continues in new logs as after a restart. */
  static final int TOPICS_MAX = 65_536;

  private static final int OVERHEAD = 64;

  private final Bytes network;
  private final PeerId self;
  private final Batch.Signer signer;
  private final boolean signs;
  private long start;
  private long nextLog;
  private int newTopics;
  private final Map<String, LogTail> tails = new HashMap<>();
  private long waitingBytes;
  private int waiting;
  private boolean hasSibling;
  private List<String> misordered = List.of();
  private Supplier<Bytes> certificate = () -> Bytes.EMPTY;

  /**
   * Without a signer nothing is signed, and batches never leave the node. Peers get their messages
   * one by one, and may have capacity for only some. So each message gets its own batch, and is
   * retried separately.
   *
   * @param start grows with each start of this identity; 0 is its first one
   */
  BatchWriter(
      Bytes network,
      PeerId self,
      Batch.@Nullable Signer signer,
      long start,
      RandomGenerator random) {
    this.network = network;
    this.self = self;
    this.signs = signer != null;
    this.signer = signer != null ? signer : any -> Bytes.wrap(new byte[64]);
    this.start = start;
    this.nextLog = random.nextLong();
  }

  /** The end of one log, and the publishes queued for it. */
  private static final class LogTail {
    private LogId log;
    private final ArrayDeque<Draft> drafts = new ArrayDeque<>(1);
    private long batches;
    private long messages;
    private long time = Long.MIN_VALUE;

    private LogTail(LogId log) {
      this.log = log;
    }
  }

  /** The batches of a part of a publish. The last part has the answer to its caller. */
  record Unsigned(List<Batch> batches, Runnable answer) {}

  /** A queued publish. */
  static final class Draft {
    private final Publish command;
    private final long time;
    private final Consumer<Published> answer;
    private final ValidationResult[] results;
    private final long size;
    private int open;

    // Of the messages that are written; 0 for an invalid one.
    private final List<Long> numbers = new ArrayList<>();
    private String problem = "";
    private String full = "";
    private Published.@Nullable Obstacle obstacle;

    private Draft(Publish command, long time, Consumer<Published> answer) {
      this.command = command;
      this.time = time;
      this.answer = answer;
      this.results = new ValidationResult[command.messages().size()];
      this.open = results.length;
      this.size = size(command.messages());
    }

    /** Records the validation result of one message. */
    void validated(int index, ValidationResult result) {
      results[index] = result;
      open--;
    }

    private boolean isGood(int index) {
      return results[index] == ValidationResult.ACCEPT
          || results[index] == ValidationResult.UNJUDGED;
    }

    private int left() {
      return results.length - numbers.size();
    }

    /** The messages that are not written by now fail. */
    private Runnable end(LogId log, boolean isDenied, int timedOut) {
      numbers.addAll(Collections.nCopies(left(), 0L));
      Published result =
          new Published(log, numbers, problem, null, null, isDenied, timedOut, full, obstacle);
      return () -> answer.accept(result);
    }

    Publish command() {
      return command;
    }

    long deadline() {
      return command.deadline();
    }
  }

  /** Sets what each batch ends with. */
  void certify(Supplier<Bytes> supplier) {
    certificate = supplier;
  }

  PeerId self() {
    return self;
  }

  /** Whether its batches go to peers, which enforce a rate limit. */
  boolean signs() {
    return signs;
  }

  /** The start number of the logs that it writes now. */
  long start() {
    return start;
  }

  /**
   * A verified batch of this log exists. If another JVM or an earlier run of this node wrote it with
   * a higher start number, all topics continue in new logs with that number. Otherwise every later
   * write would be ordered before that batch.
   */
  void observe(LogId log) {
    if (signs && LogRunNumber.start(log) > start && log.author().equals(self)) {
      if (!hasSibling && misordered.isEmpty()) {
        misordered = tails.entrySet().stream()
            .filter(one -> one.getValue().batches > 0 && !TopicMessage.isInternal(one.getKey()))
            .map(Map.Entry::getKey)
            .sorted()
            .toList();
      }
      raiseStart(LogRunNumber.start(log));
    }
  }

  /** The topics that it wrote with too low a start number, as after a restore. Each is returned once. */
  List<String> takeMisordered() {
    List<String> topics = misordered;
    misordered = List.of();
    return topics;
  }

  /**
   * Another JVM of this node writes, too. Logs with one start number are ordered by time, so a clock
   * that goes back needs a new number. Otherwise the order has a cycle, and tables differ.
   */
  void sawSibling() {
    hasSibling = true;
  }

  private void raiseStart(long number) {
    start = number;
    newTopics = 0;
    tails.values().removeIf(tail -> tail.drafts.isEmpty());
    tails.values().forEach(this::followStart);
  }

  /** A publish ends in the log in which it began. */
  private void followStart(LogTail tail) {
    if (LogRunNumber.of(start, tail.log.run()) != tail.log.run()
        && (tail.drafts.isEmpty() || tail.drafts.element().numbers.isEmpty())) {
      tail.log = newLog();
      tail.batches = 0;
      tail.messages = 0;
      tail.time = Long.MIN_VALUE;
    }
  }

  private LogId newLog() {
    return new LogId(self, LogRunNumber.of(start, nextLog++));
  }

  private LogTail tail(String topic) {
    LogTail known = tails.get(topic);
    if (known == null) {
      if (newTopics >= TOPICS_MAX) {
        raiseStart(Math.min(start + 1, LogRunNumber.START_MAX));
      }
      newTopics++;
      known = new LogTail(newLog());
      tails.put(topic, known);
    }
    return known;
  }

  /** Our log of a topic. */
  LogId log(String topic) {
    return tail(topic).log;
  }

  /** Queues a publish; null if the queue is full. */
  @Nullable
  Draft draft(Publish command, long time, Consumer<Published> answer) {
    Draft draft = new Draft(command, time, answer);
    if (waitingBytes + draft.size > WAITING_MAX) {
      return null;
    }
    waitingBytes += draft.size;
    waiting++;
    tail(command.topic()).drafts.add(draft);
    return draft;
  }

  /** The number of queued publishes. */
  int waiting() {
    return waiting;
  }

  /** The next draft of this topic, if it is validated. */
  @Nullable
  Draft peek(String topic) {
    LogTail tail = tails.get(topic);
    Draft next = tail == null ? null : tail.drafts.peek();
    return next != null && next.open == 0 ? next : null;
  }

  /** All queued drafts. */
  List<Draft> drafts() {
    return tails.values().stream().flatMap(tail -> tail.drafts.stream()).toList();
  }

  /** How many of a draft's next messages take about so many bytes; at least one, if any is left. */
  int countWithin(Draft draft, long bytes) {
    int count = 0;
    for (long sum = 0; count < draft.left(); count++) {
      sum += draft.command.messages().get(draft.numbers.size() + count).size()
          + (signs ? OVERHEAD : BATCH_OVERHEAD_MAX);
      if (sum > bytes && count > 0) {
        break;
      }
    }
    return count;
  }

  /** The most space that a draft's next messages take. */
  long storedBytesMax(Draft draft, int count) {
    int from = draft.numbers.size();
    long size = size(draft.command.messages().subList(from, from + count));
    long batches =
        signs && count > 1 ? 1 + count / Batch.MESSAGES_MAX + 2 * size / Batch.SIZE_MAX : count;
    return size + batches * BATCH_OVERHEAD_MAX;
  }

  private static long size(List<Bytes> messages) {
    long size = 0;
    for (Bytes body : messages) {
      size += OVERHEAD + body.size();
    }
    return size;
  }

  /** Numbers the next messages of the draft that {@link #peek} has returned. */
  Unsigned next(Draft draft, int count) {
    String topic = draft.command.topic();
    LogTail tail = tail(topic);
    if (signs && hasSibling && draft.time < tail.time && start < LogRunNumber.START_MAX) {
      raiseStart(start + 1);
    }
    tail.time = draft.time;
    List<Bytes> good = new ArrayList<>();
    int from = draft.numbers.size();
    boolean hasEnded = false;
    for (int i = from; i < from + count && !hasEnded; i++) {
      if (draft.isGood(i)) {
        good.add(draft.command.messages().get(i));
        draft.numbers.add(tail.messages + good.size());
      } else {
        draft.numbers.add(0L);
        draft.problem = "publish on topic '" + topic + "' failed validation: " + draft.results[i];
        hasEnded = draft.command.isSequence();
        if (hasEnded && draft.results[i].isOpen()) {
          draft.obstacle = Published.Obstacle.NO_VERDICT;
        }
      }
    }
    List<Batch> batches = number(topic, good, draft.time);
    return new Unsigned(
        batches, draft.left() > 0 && !hasEnded ? () -> {} : draft.end(remove(draft), false, 0));
  }

  /** Fails the rest of a draft with a timeout. */
  Unsigned timeOut(Draft draft) {
    return new Unsigned(List.of(), draft.end(remove(draft), false, draft.left()));
  }

  /** Fails the rest of a draft, because its retention rule is full. */
  Unsigned refuseFull(Draft draft, String cause) {
    draft.full = cause;
    return timeOut(draft);
  }

  /** Fails the rest of a draft, because the node is closing. */
  Unsigned refuseClosing(Draft draft, String problem) {
    draft.obstacle = Published.Obstacle.CLOSING;
    return refuse(draft, problem, false);
  }

  /** Fails the rest of a draft with this problem. */
  Unsigned refuse(Draft draft, String problem, boolean isDenied) {
    draft.problem = problem;
    return new Unsigned(List.of(), draft.end(remove(draft), isDenied, 0));
  }

  /** Returns the draft's log. */
  private LogId remove(Draft draft) {
    LogTail tail = tail(draft.command.topic());
    LogId log = tail.log;
    tail.drafts.remove(draft);
    waitingBytes -= draft.size;
    waiting--;
    followStart(tail);
    return log;
  }

  /** Signs batches. It may be called on any thread. */
  List<Batch> sign(List<Batch> batches) {
    return signs
        ? batches.stream().map(batch -> batch.signedBy(network, signer)).toList()
        : batches;
  }

  /** Writes and signs messages. */
  List<Batch> write(String topic, List<Bytes> messages, long time) {
    return sign(number(topic, messages, time));
  }

  /** Writes messages in as few batches as possible, because each costs one signature. */
  private List<Batch> number(String topic, List<Bytes> messages, long time) {
    LogTail tail = tail(topic);
    List<Batch> batches = new ArrayList<>();
    int togetherMax = signs ? Batch.MESSAGES_MAX : 1;
    int from = 0;
    while (from < messages.size()) {
      int to = from + 1;
      int size = messages.get(from).size();
      while (to < messages.size()
          && to - from < togetherMax
          && size + messages.get(to).size() <= Batch.SIZE_MAX) {
        size += messages.get(to++).size();
      }
      List<Bytes> part = messages.subList(from, to);
      batches.add(Batch.unsigned(
          tail.log, ++tail.batches, tail.messages + 1, time, topic, part, certificate.get()));
      tail.messages += part.size();
      from = to;
    }
    return batches;
  }
}
