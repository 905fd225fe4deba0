package io.fencewire.protocol.wire;

import io.fencewire.peer.Failure;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The drain messages between a worker and its callers. Each travels in a {@link Reply}, so released
 * nodes accept it: they show the text of a refusal, and ignore a reply that matches no request.
 */
public final class DrainNotice {
  /** The text of a refusal that hands a request back. */
  public static final String HANDED_BACK = "the worker is draining, and has not begun the request";

  /** The id of a notice and of its acknowledgement. Requests count from 1. */
  public static final long ID = 0;

  /** The caller has read the notice, and sends no more requests of applications. */
  public static final Reply ACK = new Reply(ID, Failure.BUSY, utf8("drain noted"));

  private static final String PREFIX = "draining after ";
  private static final Pattern NOTICE = Pattern.compile(PREFIX + "([0-9]{1,10})");
  private static final int NOTICE_BYTES_MAX = PREFIX.length() + 10;

  private DrainNotice() {}

  /** The notice: no request of an application that follows this one will be begun. */
  public static Reply after(long lastId) {
    return new Reply(ID, Failure.BUSY, utf8(PREFIX + lastId));
  }

  /** The id that a notice names; empty if the reply is no notice. */
  public static OptionalLong parse(Reply reply) {
    if (reply.id() != ID
        || reply.failure() != Failure.BUSY
        || reply.body().size() > NOTICE_BYTES_MAX) {
      return OptionalLong.empty();
    }
    Matcher notice = NOTICE.matcher(new String(reply.body().toArray(), StandardCharsets.UTF_8));
    return notice.matches()
        ? OptionalLong.of(Long.parseLong(notice.group(1)))
        : OptionalLong.empty();
  }

  /** Whether a request was sent after another. Ids have 32 bits, and wrap around. */
  public static boolean isAfter(long id, long lastId) {
    return (int) (id - lastId) > 0;
  }

  /** The refusal that hands a request back. */
  public static Reply handBack(long id, Failure failure) {
    return new Reply(id, failure, utf8(HANDED_BACK));
  }

  private static Bytes utf8(String text) {
    return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
  }
}
