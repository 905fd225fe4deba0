package io.fencewire.app.admin;

/** A number of bytes that clients share. Each may take half. One that has none may exceed the limit
 * by as much again, so that others can't starve it. */
final class ByteBudget {
  private final long limit;
  private long used;

  ByteBudget(long limit) {
    this.limit = limit;
  }

  /** One client's part. */
  final class Share {
    private long own;

    boolean hasRoom() {
      return own == 0 ? used < 2 * limit : used < limit && own < limit / 2;
    }

    void add(long bytes) {
      own += bytes;
      used += bytes;
    }

    void clear() {
      add(-own);
    }

    long bytes() {
      return own;
    }
  }

  Share share() {
    return new Share();
  }

  boolean isExceeded() {
    return used > limit;
  }

  long used() {
    return used;
  }
}
