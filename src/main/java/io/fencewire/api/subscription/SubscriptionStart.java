package io.fencewire.api.subscription;

import io.fencewire.api.From;
import io.fencewire.peer.MessageId;
import org.jspecify.annotations.Nullable;

/**
 * Where a replay starts: the value of a {@link From}.
 *
 * @param last how many of the newest messages it wants; 0 for all
 * @param after the message after which it starts, if any
 */
public record SubscriptionStart(int last, @Nullable MessageId after) {
  public static final SubscriptionStart BEGINNING = new SubscriptionStart(0, null);
}
