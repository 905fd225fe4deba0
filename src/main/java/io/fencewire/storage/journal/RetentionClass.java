package io.fencewire.storage.journal;

import org.jspecify.annotations.Nullable;

/** A retention class: the topics that share a part of the space. Rows are compared by identity. */
public final class RetentionClass {
  /** Topics without a rule that this node uses. */
  public static final RetentionClass WANTED = new RetentionClass(null);

  /** All other topics without a rule. */
  public static final RetentionClass OTHERS = new RetentionClass(null);

  private final @Nullable RetentionRule rule;

  RetentionClass(@Nullable RetentionRule rule) {
    this.rule = rule;
  }

  /** The rule that gives it space of its own; null for the two rows that share the rest. */
  public @Nullable RetentionRule rule() {
    return rule;
  }

  /**
   * Which of the two shared rows loses its oldest when they are full: topics in use have three
   * quarters of the space, and the others have the rest.
   *
   * @param others how much of it the others have
   * @param max how much there is
   */
  public static RetentionClass tooLarge(long others, long max) {
    return others > max / 4 ? OTHERS : WANTED;
  }

  @Override
  public String toString() {
    return rule != null ? rule.topic() : this == WANTED ? "WANTED" : "OTHERS";
  }
}
