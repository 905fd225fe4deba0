package io.fencewire.bus;

import io.fencewire.bus.message.Letter;
import java.util.function.BiConsumer;

/** The readers of a node in this JVM, as the network's owner sees them. */
public interface DeadLetterSource {
  /** Visits all dead letters, also void ones, each with its topic. Not for an event loop. */
  void forEachLetter(BiConsumer<Letter, String> visitor);

  /** The dead letters of all readers, whether they run or not. */
  long deadLetters();
}
