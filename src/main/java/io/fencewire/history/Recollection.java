package io.fencewire.history;

import io.fencewire.api.PeerStream;
import io.fencewire.journal.Contents;
import io.fencewire.journal.DiskJournal;
import io.fencewire.journal.Stored;
import io.fencewire.journal.TopicReader;
import io.fencewire.message.Delivery.Position;
import io.fencewire.message.HistoryMessage.Others;
import io.fencewire.message.HistoryMessage.Recall;
import io.fencewire.message.HistoryMessage.Recalled;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.wire.Batch;
import io.fencewire.wire.ByteReader;
import io.fencewire.wire.WireException;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The old messages for one subscriber, from this node and from others that keep its topic. */
final class Recollection implements Visit.Host {
  /** So much is read at a time, and answered at a time. */
  private static final int PART = 256 * 1024;

  /** Delivery begins when all who were found have said what they have, or after this time. */
  private static final long GATHERING_MILLIS = 15_000;

  /** How many nodes are asked. */
  private static final int NODES_MAX = 24;

  private final Shell shell;
  private final Recall asked;
  private final Map<LogId, Position> skipped = new HashMap<>();
  private final Map<Merge.Source, Visit> visits = new HashMap<>();
  private final Set<PeerId> keepers = new HashSet<>();
  private Merge merge = new Merge(Map.of(), true);
  private Merge.@Nullable Source own;
  private @Nullable TopicReader reader;
  private @Nullable Stored first;
  private final List<Batch> held = new ArrayList<>();
  private @Nullable Consumer<Recalled> answer;
  private Others others = Others.ASKED;
  private Line.@Nullable Turn turn;
  private @Nullable Throwable failure;
  private @Nullable String fetchError;
  private int opening;
  private long timer = -1;
  private boolean isEnough;
  private boolean isReading;
  private boolean begun;
  private boolean over;

  /** What the node does for it. */
  interface Shell {
    /** The journal on disk, if there is one. */
    @Nullable
    DiskJournal journal();

    /** What memory has of a topic, where there is no disk. */
    Future<List<Batch>> held(String topic);

    /** Runs something that reads files or checks signatures. */
    <T> Future<T> work(Callable<T> task);

    /** Looks for nodes that take streams on this topic, see {@link KeeperSearch#begin}. */
    Future<Others> search(String service, boolean hasPeers, Consumer<PeerId> found);

    Future<PeerStream> open(PeerId peer, String topic);

    /** Needs other nodes, see {@link Line#enter}. */
    Line.Turn enter(Runnable begin, Runnable end);

    void leave(Line.Turn turn);

    /** Which of these their authors have signed. */
    List<Batch> genuine(List<Batch> batches);

    /** Which of these the validator of the topic accepts. One without a verdict is skipped. */
    Future<List<Batch>> judged(List<Batch> batches, PeerId from, Consumer<Throwable> skipped);

    /** Logs and counts a failure. */
    void report(String action, Throwable cause);

    long setTimer(long millis, Runnable task);

    void cancelTimer(long timer);

    long wallMillis();
  }

  Recollection(Shell shell, Recall asked) {
    this.shell = shell;
    this.asked = asked;
  }

  /** The subscriber wants the next ones. */
  void next(Consumer<Recalled> taker) {
    answer = taker;
    pump();
  }

  void begin() {
    DiskJournal journal = shell.journal();
    Future<Catalogue> opened = journal == null
        ? shell.held(asked.topic()).map(this::remembered)
        : shell.work(() -> open(journal));
    opened.onComplete(done -> {
      if (over) {
        close();
        return;
      }
      if (done.failed()) {
        fail(done.cause());
        return;
      }
      Map<LogId, Long> places = new HashMap<>();
      asked.places().forEach(place -> places.put(place.log(), place.batch()));
      skipped.forEach((log, place) -> places.merge(log, place.batch(), Math::max));
      Merge made = new Merge(places, asked.others());
      own = made.add(done.result());
      merge = made;
      Merge.Source here = own;
      long now = shell.wallMillis();
      held.forEach(batch -> made.came(here, batch, now - batch.age()));
      held.clear();
      if (reader == null) {
        made.ended(here, true);
      }
      if (asked.others() && !isEnough) {
        search();
      } else {
        start();
      }
      pump();
    });
  }

  // This node itself.

  private Catalogue remembered(List<Batch> batches) {
    MessageId after = asked.after();
    int from = 0;
    for (int i = 0; after != null && i < batches.size(); i++) {
      if (has(batches.get(i), after)) {
        batches.subList(0, i + 1).forEach(batch -> skip(batch, after));
        from = i;
      }
    }
    isEnough =
        asked.newest() > 0 && batches.stream().mapToLong(Batch::count).sum() >= asked.newest();
    Catalogue all = new Catalogue();
    batches.subList(from, batches.size()).forEach(all::add);
    held.addAll(batches.subList(from, batches.size()));
    return all;
  }

  private static boolean has(Batch batch, MessageId id) {
    return batch.log().equals(id.log())
        && batch.first() <= id.number()
        && id.number() < batch.first() + batch.count();
  }

  /** It came before the message after which the subscriber begins, or with it. */
  private void skip(Batch batch, MessageId after) {
    Position next = has(batch, after)
        ? new Position(batch.log(), batch.number(), batch.first())
        : new Position(batch.log(), batch.number() + 1, batch.first() + batch.count());
    skipped.merge(batch.log(), next, (one, other) -> one.batch() > other.batch() ? one : other);
  }

  /** The subscriber does not want any of these. */
  private void skip(LogId log, Contents.Part part) {
    long last = part.batches().all().lastEntry().getValue();
    skipped.put(log, new Position(log, last + 1, part.behind()));
  }

  private Catalogue open(DiskJournal journal) throws IOException {
    journal.awaitKept(); // else what came in the last second would be missing
    MessageId after = asked.after();
    boolean[] found = {after == null};
    TopicReader all = new TopicReader(journal, asked.topic(), asked.newest(), some -> {
      found[0] |= after != null && mayHave(some, after);
      if (!found[0]) {
        some.logs().forEach(this::skip);
      }
      return found[0] && hasNews(some);
    });
    all.older().logs().forEach((log, part) -> {
      if (!all.contents().logs().containsKey(log)) { // else the replay begins within it
        skip(log, part);
      }
    });
    isEnough = asked.newest() > 0 && all.contents().messages() >= asked.newest();
    Catalogue has = Catalogue.of(all.contents());
    if (after != null && found[0]) {
      try {
        Stored next = all.next();
        while (next != null) {
          skip(next.batch(), after);
          if (has(next.batch(), after)) {
            first = next;
            break;
          }
          next = all.next();
        }
      } catch (IOException problem) {
        all.close();
        throw problem;
      }
    } else if (after != null) {
      skipped.clear(); // nobody knows what came before it
    }
    reader = all;
    return has;
  }

  private static boolean mayHave(Contents some, MessageId id) {
    Contents.Part part = some.logs().get(id.log());
    return part != null && part.behind() > id.number();
  }

  /** Whether the subscriber has not had all of it. */
  private boolean hasNews(Contents some) {
    Map<LogId, Long> places = new HashMap<>();
    asked.places().forEach(place -> places.put(place.log(), place.batch()));
    return some.logs().entrySet().stream()
        .anyMatch(entry -> entry.getValue().batches().all().lastEntry().getValue()
            >= places.getOrDefault(entry.getKey(), asked.others() ? 1L : Long.MAX_VALUE));
  }

  private void readOwn() {
    TopicReader from = reader;
    Merge.Source source = own;
    if (from == null || source == null || isReading || source.bytes() > PART) {
      return;
    }
    isReading = true;
    shell
        .work(() -> {
          List<Stored> some = new ArrayList<>();
          int bytes = 0;
          Stored next = first == null ? from.next() : first;
          first = null;
          while (next != null) {
            some.add(next);
            bytes += next.batch().size();
            next = bytes < PART ? from.next() : null;
          }
          return some;
        })
        .onComplete(read -> {
          isReading = false;
          if (over) {
            close(from);
            return;
          }
          if (read.failed()) {
            fail(read.cause());
            return;
          }
          List<Stored> some = read.result();
          long now = shell.wallMillis();
          for (Stored one : some) {
            long age = one.batch().age();
            Batch aged = one.batch().aged(age + Math.max(0, now - one.time()));
            merge.came(source, aged, one.time() - age);
          }
          if (some.isEmpty()) {
            reader = null;
            close(from);
            ask(merge.ended(source, true));
          }
          pump();
        });
  }

  private void close(TopicReader from) {
    shell
        .work(() -> {
          from.close();
          return from;
        })
        .onFailure(problem -> shell.report("close a segment", problem));
  }

  // Others.

  private void search() {
    shell
        .search(Frames.service(asked.topic()), asked.hasPeers(), peer -> {
          if (keepers.size() < NODES_MAX) {
            keepers.add(peer);
          }
        })
        .onComplete(done -> {
          others = done.succeeded() ? done.result() : Others.ASKED;
          if (keepers.isEmpty() || over) {
            start();
          } else {
            turn = shell.enter(this::visitAll, this::rest);
          }
        });
  }

  private void visitAll() {
    timer = shell.setTimer(GATHERING_MILLIS, this::start);
    opening = keepers.size();
    keepers.forEach(peer -> visit(peer).onComplete(listed -> {
      opening--;
      if (opening == 0) {
        start();
      }
    }));
  }

  /** Asks a node what it has. */
  private Future<?> visit(PeerId peer) {
    Visit visit = new Visit(shell, asked.topic(), this);
    return visit
        .begin(peer, Frames.service(asked.topic()), Frames.ask(asked.newest()))
        .onSuccess(list -> add(visit, list));
  }

  private void add(Visit visit, ByteReader list) {
    try {
      Catalogue has = Catalogue.decode(list);
      if (!begun && !over) { // else it was too slow
        visits.put(merge.add(has), visit);
        return;
      }
    } catch (WireException unreadable) {
      // as if it had nothing
    }
    visit.end();
  }

  /** It is kept here, too, for the day on which that node is off. */
  @Override
  public void came(Visit visit, Batch batch, long at) {
    sourceOf(visit).ifPresent(source -> merge.came(source, batch, at));
    DiskJournal journal = shell.journal();
    if (journal != null && journal.hasRoom()) {
      journal.addFetched(batch, at);
    }
  }

  /** The subscriber gets the error with the next answer, and the replay continues. */
  @Override
  public void failed(Visit visit, String cause) {
    fetchError = "old messages may be missing: " + cause;
  }

  /** It has given all that it was asked for, or is gone; and there may be room for more. */
  @Override
  public void ended(Visit visit, boolean isOver, boolean isGone) {
    if (isOver) {
      sourceOf(visit).ifPresent(source -> ask(merge.ended(source, isGone)));
    }
    pump();
  }

  private Optional<Merge.Source> sourceOf(Visit visit) {
    return visits.entrySet().stream()
        .filter(entry -> entry.getValue() == visit)
        .map(Map.Entry::getKey)
        .findFirst();
  }

  private void start() {
    shell.cancelTimer(timer);
    if (!begun && !over) {
      begun = true;
      ask(merge.begin());
      pump();
    }
  }

  private void ask(Map<Merge.Source, Catalogue> wanted) {
    wanted.forEach((source, some) -> {
      Visit visit = visits.get(source);
      if (visit != null && !some.isEmpty()) {
        visit.expect(Frames.give(some));
      }
    });
  }

  // To the subscriber.

  /** The subscriber gets the error, and asks again from its offsets. */
  private void fail(Throwable cause) {
    shell.report("read messages for a replay", cause);
    failure = cause;
    pump();
  }

  private void pump() {
    Consumer<Recalled> taker = answer;
    Throwable cause = failure;
    if (cause != null) {
      if (taker != null) {
        answer = null;
        close();
        taker.accept(new Recalled(List.of(), List.of(), false, others, cause.toString()));
      }
      return;
    }
    if (taker != null && own != null && !over) {
      List<Batch> batches = new ArrayList<>();
      int bytes = 0;
      Batch next = merge.next();
      while (next != null) {
        batches.add(next);
        bytes += next.size();
        next = bytes < PART ? merge.next() : null;
      }
      if (!batches.isEmpty() || merge.isOver()) {
        answer = null;
        boolean isLast = merge.isOver();
        String error = fetchError;
        fetchError = null;
        taker.accept(new Recalled(List.copyOf(skipped.values()), batches, isLast, others, error));
        if (isLast) {
          close();
        }
      }
    }
    if (!over) {
      readOwn();
      visits.forEach((source, visit) -> visit.readOn(source.bytes() < PART));
      if (begun && reader == null && visits.keySet().stream().noneMatch(Merge.Source::owes)) {
        leave();
      }
    }
  }

  /** Other nodes are needed no more. */
  private void leave() {
    visits.values().forEach(Visit::end);
    if (turn != null) {
      shell.leave(turn);
      turn = null;
    }
  }

  /** Others wait for their turn: the subscriber has to ask again, and goes on from where it is. */
  private void rest() {
    Consumer<Recalled> taker = answer;
    close();
    if (taker != null) {
      taker.accept(new Recalled(List.copyOf(skipped.values()), List.of(), false, others));
    }
  }

  /** What it has read ahead of a deleted topic is not delivered. */
  void forget(String topic) {
    if (!over && asked.topic().equals(topic)) {
      rest();
    }
  }

  /** Nobody asks any more. */
  void close() {
    over = true;
    shell.cancelTimer(timer);
    leave();
    TopicReader from = reader;
    reader = null;
    if (from != null && !isReading) {
      close(from);
    }
  }

  boolean isOver() {
    return over;
  }
}
