package io.fencewire.common;

/**
 * Divides the reserve of a limit among authors. Each may have what is free, divided by the number of authors. So authors
 * that never release anything leave a part of the reserve, even if they come one after another: k of them leave 1/(k+1).
 */
public final class AuthorShare {
  private AuthorShare() {}

  /**
   * Whether an author may add to what it has. One that has nothing always may.
   *
   * @param authors how many authors have something
   */
  public static boolean allows(long own, long added, int authors, long free) {
    return own == 0 || own + added <= free / Math.max(1, authors);
  }
}
