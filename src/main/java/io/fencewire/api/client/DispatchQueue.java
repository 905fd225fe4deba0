package io.fencewire.api.client;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Iterator;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/**
 * Items that wait for a handler. It gets them in order and one at a time, even if it adds more, or
 * blocks on a virtual thread. The owner limits the size, and uses the queue on one context.
 */
public final class DispatchQueue<E> implements Iterable<E> {
  private final ArrayDeque<E> items = new ArrayDeque<>();
  private final BooleanSupplier isReady;
  private final Consumer<E> handler;
  private final IntPredicate mustYield;
  private final Consumer<Runnable> resumer;
  private final Runnable afterDrain;
  private boolean isDraining;
  private boolean isScheduled;

  /** A queue that never yields. */
  public DispatchQueue(BooleanSupplier isReady, Consumer<E> handler) {
    this(isReady, handler, handled -> false, Runnable::run, () -> {});
  }

  /**
   * A queue that shares its thread with other work.
   *
   * @param isReady whether the handler may get an item now
   * @param mustYield whether a drain stops, given how many items it has handled
   * @param resumer runs the rest of such a drain later
   */
  public DispatchQueue(
      BooleanSupplier isReady,
      Consumer<E> handler,
      IntPredicate mustYield,
      Consumer<Runnable> resumer,
      Runnable afterDrain) {
    this.isReady = isReady;
    this.handler = handler;
    this.mustYield = mustYield;
    this.resumer = resumer;
    this.afterDrain = afterDrain;
  }

  public void add(E item) {
    items.add(item);
  }

  public void addFirst(E item) {
    items.addFirst(item);
  }

  public void addAll(Collection<? extends E> more) {
    items.addAll(more);
  }

  public void clear() {
    items.clear();
  }

  @Override
  public Iterator<E> iterator() {
    return items.iterator();
  }

  /** Hands over items now, unless a drain is running. */
  public void drain() {
    if (isDraining) {
      return;
    }
    isDraining = true;
    try {
      for (int handled = 0; canDispatch() && !mustYield.test(handled); handled++) {
        handler.accept(items.remove());
      }
    } finally {
      isDraining = false;
    }
    if (canDispatch()) {
      schedule(resumer);
    }
    afterDrain.run();
  }

  private boolean canDispatch() {
    return !items.isEmpty() && isReady.getAsBoolean();
  }

  /** Drains in a task of this executor, unless nothing waits or a drain is scheduled. */
  public void schedule(Consumer<Runnable> executor) {
    if (!isScheduled && !items.isEmpty()) {
      isScheduled = true;
      executor.accept(() -> {
        isScheduled = false;
        drain();
      });
    }
  }

  public boolean isScheduled() {
    return isScheduled;
  }
}
