package io.fencewire.journal;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** All batches of one topic, in the order in which they came. */
public final class TopicReader implements Closeable {
  private final Contents contents = new Contents();
  private final ArrayDeque<Stored> batches;

  /** Reads them all. */
  public TopicReader(DiskJournal journal, String topic, long newest, Predicate<Contents> wants)
      throws IOException {
    batches = new ArrayDeque<>(journal.readTopic(topic));
    batches.forEach(one -> contents.add(one.batch()));
    if (!wants.test(contents)) {
      batches.clear();
      contents.logs().clear();
    }
  }

  public Contents older() {
    return new Contents();
  }

  public Contents contents() {
    return contents;
  }

  public @Nullable Stored next() throws IOException {
    return batches.poll();
  }

  @Override
  public void close() throws IOException {
    batches.clear();
  }
}
