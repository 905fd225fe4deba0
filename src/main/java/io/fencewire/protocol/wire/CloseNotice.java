package io.fencewire.protocol.wire;

import io.fencewire.peer.Failure;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Precedes the close of an unused connection, and lists the requests that were begun and get no reply. The peer
 * may send all others again. Like a {@link DrainNotice} it travels in a {@link Reply} that belongs to no request.
 */
public final class CloseNotice {
  /** A notice lists at most this many requests. */
  public static final int IDS_MAX = 1_024;

  private static final String PREFIX = "closing; begun:";
  private static final int BYTES_MAX = PREFIX.length() + IDS_MAX * 11;

  private CloseNotice() {}

  /** The notice that lists these requests. */
  public static Reply of(Collection<Long> begun) {
    StringBuilder text = new StringBuilder(PREFIX);
    begun.forEach(id -> text.append(' ').append(id));
    return new Reply(
        DrainNotice.ID, Failure.BUSY, Bytes.wrap(text.toString().getBytes(StandardCharsets.UTF_8)));
  }

  /** The requests that a notice lists; null if the reply is no notice. */
  public static @Nullable Set<Long> parse(Reply reply) {
    if (reply.id() != DrainNotice.ID
        || reply.failure() != Failure.BUSY
        || reply.body().size() > BYTES_MAX) {
      return null;
    }
    String text = new String(reply.body().toArray(), StandardCharsets.UTF_8);
    if (!text.equals(PREFIX) && !text.startsWith(PREFIX + " ")) {
      return null;
    }
    Set<Long> begun = new HashSet<>();
    String[] words = text.substring(PREFIX.length()).split(" ", -1);
    for (int i = 1; i < words.length; i++) {
      if (!words[i].matches("[0-9]{1,10}")) {
        return null;
      }
      begun.add(Long.parseLong(words[i]));
    }
    return begun;
  }
}
