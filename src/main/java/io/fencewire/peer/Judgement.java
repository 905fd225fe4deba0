package io.fencewire.peer;

/** The result of a validator. */
public enum Judgement {
  /** Deliver and forward the message. */
  ACCEPT,
  /** Drop the message, without a penalty. */
  IGNORE,
  /** Drop the message as invalid. An author that keeps publishing such messages is throttled. */
  REJECT
}
