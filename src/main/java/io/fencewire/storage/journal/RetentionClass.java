package io.fencewire.storage.journal;

import org.jspecify.annotations.Nullable;

/** The topics that share one quota and one retention time. Instances are compared by identity. */
public final class RetentionClass {
  /** Topics without a rule that this node uses. */
  public static final RetentionClass WANTED = new RetentionClass(null, Origin.CONFIGURED);

  /** All other topics without a rule. */
  public static final RetentionClass OTHERS = new RetentionClass(null, Origin.CONFIGURED);

  /** Where its limits come from. */
  public enum Origin {
    /** The configuration states them. */
    CONFIGURED,
    /** They are derived from the node's consumer groups. */
    GROUPS,
    /** They are those of the outbox. */
    OUTBOX
  }

  private final @Nullable RetentionRule rule;
  private final Origin origin;

  RetentionClass(@Nullable RetentionRule rule, Origin origin) {
    this.rule = rule;
    this.origin = origin;
  }

  public Origin origin() {
    return origin;
  }

  /** The rule that gives it space of its own; null for the two classes that share the rest. */
  public @Nullable RetentionRule rule() {
    return rule;
  }

  /** Whether it refuses new messages when it is full. Then nothing of it is evicted. */
  public boolean refuses() {
    return rule != null && rule.backpressure() != null;
  }

  /**
   * Which of the two shared classes is evicted from when they are full. Topics in use have three
   * quarters of the space, and the others have the rest.
   *
   * @param others the bytes that {@link #OTHERS} uses
   * @param max the shared space
   */
  public static RetentionClass tooLarge(long others, long max) {
    return others > max / 4 ? OTHERS : WANTED;
  }

  @Override
  public String toString() {
    return rule != null ? rule.topic() : this == WANTED ? "WANTED" : "OTHERS";
  }
}
