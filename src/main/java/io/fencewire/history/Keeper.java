package io.fencewire.history;

import io.fencewire.api.PeerStream;
import io.fencewire.journal.DiskJournal;
import io.fencewire.journal.Stored;
import io.fencewire.journal.TopicReader;
import io.fencewire.peer.Budget;
import io.fencewire.wire.ByteReader;
import io.fencewire.wire.WireException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Gives old messages from the journal on disk to nodes that ask for them. */
final class Keeper {
  /** The reset code of a stream whose messages could not be read from disk. */
  static final int READ_ERROR = 2;

  /** So much is read and written at a time. */
  private static final int PIECE = 64 * 1024;

  /** Bytes of all questions that are heard or answered now; a long list is one. */
  private static final int QUESTIONS_MAX = 32 * 1024 * 1024;

  /** A peer that says nothing, or takes nothing, for so long gives its place back. */
  private static final long SILENCE_MILLIS = 60_000;

  /** A peer that waits for an answer hears so often that it takes longer. */
  private static final long PATIENCE_MILLIS = 2_000;

  private final Vertx vertx;
  private final DiskJournal journal;
  private final WorkerExecutor readers;
  private final LongSupplier wallMillis;
  private final Budget rate;
  private final Door door;
  private long questions;
  private long given;

  Keeper(
      Vertx vertx,
      DiskJournal journal,
      WorkerExecutor readers,
      Door door,
      long bytesPerSecond,
      LongSupplier wallMillis) {
    this.vertx = vertx;
    this.journal = journal;
    this.readers = readers;
    this.door = door;
    this.wallMillis = wallMillis;
    this.rate = new Budget(bytesPerSecond, 1);
  }

  /** How many bytes it has given. */
  long given() {
    return given;
  }

  /** A peer wants old messages of this topic. */
  void serve(PeerStream stream, String topic) {
    if (door.enter(stream)) {
      new Guest(stream, topic).begin();
    }
  }

  /** One peer, as long as it asks. Its questions are answered one after the other. */
  private final class Guest implements Words.Reader {
    private final PeerStream stream;
    private final String topic;
    private @Nullable Words words;
    private int question;
    private long newest;
    private long silence = -1;
    private long patience = -1;
    private boolean over;

    private Guest(PeerStream stream, String topic) {
      this.stream = stream;
      this.topic = topic;
    }

    private void begin() {
      words = new Words(stream, this);
      arm();
    }

    private void arm() {
      vertx.cancelTimer(silence);
      silence = vertx.setTimer(SILENCE_MILLIS, silent -> stream.reset(0));
    }

    @Override
    public boolean hasRoom(int bytes) {
      if (questions + bytes > QUESTIONS_MAX) {
        return false;
      }
      questions += bytes;
      question += bytes;
      return true;
    }

    @Override
    public void ended(@Nullable Throwable why) {
      over = true;
      questions -= question;
      vertx.cancelTimer(silence);
      vertx.cancelTimer(patience);
      door.leave(stream);
      var unused = stream.end(); // fails only if the peer is gone, which needs no answer
    }

    @Override
    public void heard(@Nullable ByteReader word) throws WireException {
      if (word == null) {
        throw new WireException("nothing is asked");
      }
      arm();
      int kind = word.u8("kind");
      if (kind == Frames.ASK) {
        newest = word.u64("newest");
        answer(list());
      } else if (kind == Frames.GIVE) {
        answer(give(Catalogue.decode(word)));
      } else {
        throw new WireException("nothing is asked by " + kind);
      }
    }

    private void answer(Future<?> written) {
      read(false);
      patience = vertx.setPeriodic(PATIENCE_MILLIS, late -> write(Frames.patience()));
      written.onComplete(end -> {
        vertx.cancelTimer(patience);
        if (end.failed()) {
          if (end.cause() instanceof IOException) {
            journal.failures().report("read messages for a peer", end.cause());
          }
          stream.reset(end.cause() instanceof IOException ? READ_ERROR : 0);
        } else if (!over) {
          questions -= question;
          question = 0;
          read(true);
        }
      });
    }

    private void read(boolean really) {
      if (words != null) {
        words.readOn(really);
      }
    }

    private Future<Void> write(Buffer bytes) {
      return stream.write(bytes).onSuccess(taken -> {
        if (!over) {
          arm();
        }
      });
    }

    private Future<Void> list() {
      return readers
          .executeBlocking(
              () -> {
                try (TopicReader reader = new TopicReader(journal, topic, newest, some -> true)) {
                  return Frames.list(Catalogue.of(reader.contents()));
                }
              },
              false)
          .compose(this::write);
    }

    private Future<Void> give(Catalogue some) {
      Promise<Void> all = Promise.promise();
      readers
          .executeBlocking(
              () -> new TopicReader(
                  journal,
                  topic,
                  newest,
                  contents -> contents.logs().keySet().stream()
                      .anyMatch(log -> some.logs().containsKey(log))),
              false)
          .onFailure(all::fail)
          .onSuccess(reader -> {
            all.future().onComplete(done -> close(reader));
            give(reader, some, all);
          });
      return all.future();
    }

    private void give(TopicReader reader, Catalogue some, Promise<Void> all) {
      readers
          .executeBlocking(() -> read(reader, some), false)
          .compose(piece -> {
            given += piece.length();
            rate.take(piece.length(), System.nanoTime());
            return piece.length() == 0
                ? write(Frames.end()).map(true)
                : write(piece).compose(taken -> rest()).map(false);
          })
          .onFailure(all::fail)
          .onSuccess(isLast -> {
            if (isLast) {
              all.complete();
            } else {
              give(reader, some, all);
            }
          });
    }

    private Future<?> rest() {
      long nanos = rate.freeAt() - System.nanoTime();
      return rate.isOver(System.nanoTime())
          ? vertx.timer(Math.max(1, nanos), TimeUnit.NANOSECONDS)
          : Future.succeededFuture();
    }

    private Buffer read(TopicReader reader, Catalogue some) throws IOException {
      Buffer piece = Buffer.buffer();
      Stored next = reader.next();
      while (next != null) {
        if (some.has(next.batch().log(), next.batch().number())) {
          long age = next.batch().age() + Math.max(0, wallMillis.getAsLong() - next.time());
          piece.appendBuffer(Frames.batch(next.batch(), age));
          if (piece.length() >= PIECE) {
            return piece;
          }
        }
        next = reader.next();
      }
      return piece;
    }

    private void close(TopicReader reader) {
      readers
          .executeBlocking(
              () -> {
                reader.close();
                return reader;
              },
              false)
          .onFailure(problem -> journal.failures().report("close a segment", problem));
    }
  }
}
