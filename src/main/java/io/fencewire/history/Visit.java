package io.fencewire.history;

import io.fencewire.api.PeerException;
import io.fencewire.api.PeerStream;
import io.fencewire.peer.PeerId;
import io.fencewire.wire.Batch;
import io.fencewire.wire.ByteReader;
import io.fencewire.wire.WireException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Another node that has old messages of a topic, as long as it is asked for them. */
final class Visit implements Words.Reader {
  /** A node that has no place for us now is asked again after so long, and so often. */
  private static final long AGAIN_MILLIS = 1_000;

  private static final int TRIES = 8;

  /** A node that owes something and says nothing for so long is given up. */
  private static final long SILENCE_MILLIS = 5_000;

  /** So often in a row it may say that it takes longer. */
  private static final int DELAYS_MAX = 30;

  /** Bytes that wait for their check. */
  private static final int UNCHECKED_MAX = 256 * 1024;

  private static final int OVERHEAD = 64;

  private final Recollection.Shell shell;
  private final String topic;
  private final Host host;
  private final List<Word> unchecked = new ArrayList<>();
  private Promise<ByteReader> first = Promise.promise();
  private @Nullable PeerStream stream;
  private @Nullable Words words;
  private int bytes;
  private boolean isChecking;
  private boolean isWanted = true;
  private int owed; // ends that have not come
  private int open; // and those before which something is unchecked
  private int delays;
  private long timer = -1;
  private @Nullable Throwable gone;
  private boolean over;

  /** Gets what the node has. */
  interface Host {
    /** A batch that is genuine, and when it was published. */
    void came(Visit visit, Batch batch, long at);

    /** Something that the node has is left out. */
    void failed(Visit visit, String cause);

    /** All that was asked for has come, or the node has gone; or there is only news. */
    void ended(Visit visit, boolean isOver, boolean isGone);
  }

  /** A batch, or the end of an answer. */
  private record Word(@Nullable Batch batch, long at) {}

  Visit(Recollection.Shell shell, String topic, Host host) {
    this.shell = shell;
    this.topic = topic;
    this.host = host;
  }

  /** Goes to a node, and answers with what it says first. */
  Future<ByteReader> begin(PeerId peer, String service, Buffer question) {
    return begin(peer, service, question, TRIES);
  }

  private Future<ByteReader> begin(PeerId peer, String service, Buffer question, int tries) {
    return shell
        .open(peer, service)
        .compose(opened -> begin(opened, question))
        .recover(why -> tries > 1 && !over && Door.wasBusy(why)
            ? rested().compose(again -> begin(peer, service, question, tries - 1))
            : Future.failedFuture(why));
  }

  private Future<ByteReader> begin(PeerStream opened, Buffer question) {
    first = Promise.promise();
    gone = null;
    stream = opened;
    words = new Words(opened, this);
    say(question);
    arm();
    return first.future();
  }

  private Future<Void> rested() {
    Promise<Void> rested = Promise.promise();
    shell.setTimer(AGAIN_MILLIS, rested::complete);
    return rested.future();
  }

  private void arm() {
    shell.cancelTimer(timer);
    timer = shell.setTimer(SILENCE_MILLIS, () -> {
      boolean isPaused = words != null && words.isPaused();
      if (first.future().isComplete() && (open == 0 || isPaused || isChecking)) {
        arm();
      } else {
        lost(new IllegalStateException("it says nothing"));
      }
    });
  }

  private void say(Buffer something) {
    if (stream != null && something.length() > 0) {
      var unused = stream.write(something);
    }
  }

  /** Says something, or nothing; batches follow, and a word at their end. */
  void expect(Buffer question) {
    say(question);
    owed++;
    open++;
    arm();
  }

  private void lost(Throwable why) {
    gone = why;
    if (!over && why instanceof PeerException reset && reset.code() == Keeper.READ_ERROR) {
      String cause = "peer " + Objects.requireNonNull(stream).peer() + " could not read its disk";
      shell.report("fetch old messages", new IllegalStateException(cause, why));
      host.failed(this, cause);
    } else if (!over && open > 0) {
      shell.report("fetch old messages", why);
    }
    if (first.tryFail(why)) {
      shell.cancelTimer(timer);
      reset();
    } else if (!over) {
      end();
      host.ended(this, true, true);
    }
  }

  @Override
  public void heard(@Nullable ByteReader word) throws WireException {
    delays = Frames.isPatience(word) ? delays + 1 : 0;
    if (delays <= DELAYS_MAX) {
      arm();
    }
    if (delays > 0 || over) {
      return;
    }
    if (!first.future().isComplete()) {
      if (word == null) {
        throw new WireException("it begins with nothing");
      }
      first.complete(word);
    } else if (owed == 0) {
      throw new WireException("nothing was asked");
    } else if (word == null) {
      owed--;
      unchecked.add(new Word(null, 0));
    } else {
      long at = shell.wallMillis() - word.u64("age");
      Batch batch = Batch.decode(word);
      unchecked.add(new Word(batch, at));
      bytes += OVERHEAD + batch.size();
    }
    check();
  }

  /** What has come is used, also if the node has gone since. */
  @Override
  public void ended(@Nullable Throwable why) {
    if (gone == null) { // else it was given up here
      gone = why == null ? new IllegalStateException("it has ended") : why;
      check();
    }
  }

  /** Anybody could have written it: signatures are checked, and the validator is asked. */
  private void check() {
    readOn(isWanted);
    if (isChecking || over) {
      return;
    }
    if (unchecked.isEmpty()) {
      if (gone != null) {
        lost(gone);
      }
      return;
    }
    isChecking = true;
    List<Word> some = List.copyOf(unchecked);
    unchecked.clear();
    bytes = 0;
    IdentityHashMap<Batch, Long> times = new IdentityHashMap<>();
    List<Batch> batches = new ArrayList<>();
    for (Word word : some) {
      if (word.batch != null && word.batch.topic().equals(topic)) {
        batches.add(word.batch);
        times.put(word.batch, word.at);
      }
    }
    PeerId from = Objects.requireNonNull(stream).peer();
    shell
        .work(() -> shell.genuine(batches))
        .compose(genuine -> shell.judged(
            genuine, from, why -> host.failed(this, "the validator did not answer: " + why)))
        .onComplete(good -> {
          isChecking = false;
          if (good.succeeded()) {
            good.result()
                .forEach(batch -> host.came(this, batch, Objects.requireNonNull(times.get(batch))));
          } else {
            shell.report("verify fetched batches", good.cause());
            host.failed(this, good.cause().toString());
          }
          long ends = some.stream().filter(word -> word.batch == null).count();
          open -= (int) ends;
          host.ended(this, ends > 0 && open == 0, false);
          check();
        });
  }

  /** Reads on if there is room. */
  void readOn(boolean hasRoom) {
    isWanted = hasRoom;
    if (words != null && !over) {
      words.readOn(hasRoom && bytes < UNCHECKED_MAX);
    }
  }

  /** Nothing more is wanted. */
  void end() {
    if (!over) {
      over = true;
      shell.cancelTimer(timer);
      reset();
    }
  }

  private void reset() {
    if (stream != null) {
      stream.reset(0);
    }
  }
}
