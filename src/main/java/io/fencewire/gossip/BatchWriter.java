package io.fencewire.gossip;

import io.fencewire.bus.message.GossipCommand.Publish;
import io.fencewire.bus.message.RoleAnswer.Published;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRunNumber;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Signs messages and appends them to this node's logs, one for each topic. Publishes queue here in
 * order until they are validated and the cache has capacity.
 */
final class BatchWriter {
  /** The capacity of the publish queue, in bytes. */
  static final long WAITING_MAX = 32L * 1024 * 1024;

  /** More than a batch takes besides its messages, in the cache or on disk. */
  static final int BATCH_OVERHEAD_MAX = 2_048;

  private static final int OVERHEAD = 64;

  private final Bytes network;
  private final PeerId self;
  private final Batch.Signer signer;
  private final boolean signs;
  private long start;
  private final long firstTopic;
  private final Map<String, LogTail> tails = new HashMap<>();
  private long waitingBytes;
  private int waiting;
  private boolean hasSibling;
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
    this.firstTopic = random.nextLong();
  }

  /** The end of one log, and the publishes queued for it. */
  private static final class LogTail {
    private LogId log;
    private final ArrayDeque<Draft> drafts = new ArrayDeque<>();
    private long batches;
    private long messages;
    private long time = Long.MIN_VALUE;

    private LogTail(LogId log) {
      this.log = log;
    }
  }

  /** The batches of one publish, and what tells its caller. */
  record Unsigned(List<Batch> batches, Runnable answer) {}

  /** A queued publish. */
  static final class Draft {
    private final Publish command;
    private final long time;
    private final Consumer<Published> answer;
    private final ValidationResult[] results;
    private final long size;
    private int open;

    private Draft(Publish command, long time, Consumer<Published> answer) {
      this.command = command;
      this.time = time;
      this.answer = answer;
      this.results = new ValidationResult[command.messages().size()];
      this.open = results.length;
      this.size =
          command.messages().stream().mapToLong(body -> OVERHEAD + body.size()).sum();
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
      raiseStart(LogRunNumber.start(log));
    }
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
    for (LogTail tail : tails.values()) {
      tail.log =
          new LogId(self, LogRunNumber.of(start, tail.log.run())); // keeps the bits of the topic
      tail.batches = 0;
      tail.messages = 0;
      tail.time = Long.MIN_VALUE;
    }
  }

  private LogTail tail(String topic) {
    LogTail known = tails.get(topic);
    if (known == null) {
      known = new LogTail(new LogId(self, LogRunNumber.of(start, firstTopic + tails.size())));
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

  /** Drops the expired drafts of this topic, and returns the next one if it is validated. */
  @Nullable
  Draft peek(String topic, long now) {
    LogTail tail = tail(topic);
    while (!tail.drafts.isEmpty() && tail.drafts.peek().open == 0) {
      if (now - tail.drafts.element().deadline() <= 0) {
        return tail.drafts.element();
      }
      take(tail); // its caller gets a timeout
    }
    return null;
  }

  private Draft take(LogTail tail) {
    Draft draft = tail.drafts.remove();
    waitingBytes -= draft.size;
    waiting--;
    return draft;
  }

  /** The most space that a draft's batches take. */
  long storedBytesMax(Draft draft) {
    int count = draft.results.length;
    long batches = signs ? 1 + count / Batch.MESSAGES_MAX + 2 * draft.size / Batch.SIZE_MAX : count;
    return draft.size + batches * BATCH_OVERHEAD_MAX;
  }

  /**
   * Numbers the next draft of this topic; null if there is none, or it is not validated yet.
   *
   * @param denial if not null, the drafts fail with it
   */
  @Nullable
  Unsigned next(String topic, @Nullable String denial, long now) {
    LogTail tail = tail(topic);
    while (peek(topic, now) != null) {
      Draft draft = take(tail);
      if (denial != null) {
        draft.answer.accept(Published.denied(tail.log, draft.results.length, denial));
      } else {
        return write(topic, tail, draft);
      }
    }
    return null;
  }

  private Unsigned write(String topic, LogTail tail, Draft draft) {
    if (signs && hasSibling && draft.time < tail.time && start < LogRunNumber.START_MAX) {
      raiseStart(start + 1);
    }
    tail.time = draft.time;
    List<Bytes> good = new ArrayList<>();
    List<Long> numbers = new ArrayList<>();
    String problem = "";
    for (int i = 0; i < draft.results.length; i++) {
      if (draft.isGood(i)) {
        good.add(draft.command.messages().get(i));
        numbers.add(tail.messages + good.size());
      } else {
        numbers.add(0L);
        problem = "publish on topic '" + topic + "' failed validation: " + draft.results[i];
      }
    }
    Published result = new Published(tail.log, numbers, problem, null);
    return new Unsigned(number(topic, good, draft.time), () -> draft.answer.accept(result));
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
