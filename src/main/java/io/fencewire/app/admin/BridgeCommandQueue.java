package io.fencewire.app.admin;

import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.function.Supplier;

/**
 * The pipelined commands of one client. They start in order, while there is room for their replies.
 * When too many wait, the socket is not read: a client gets backpressure, never a refusal.
 */
final class BridgeCommandQueue {
  private static final int RUNNING_MAX = 4_096;

  /** Commands whose reply may have the maximum size. */
  private static final int PAGES_MAX = 2;

  /** A client may always run one command of this size. */
  private static final int SMALL_BYTES = 8 * 1024;

  /** No command starts while more output than this is queued. */
  private static final int OUTPUT_BYTES_MAX = 1024 * 1024;

  private final BridgeSocket socket;
  private final ByteBudget.Share input;
  private final ByteBudget.Share budget;
  private final Runnable onFinished;
  private final ArrayDeque<Command> waiting = new ArrayDeque<>();
  private int running;
  private int pages;
  private boolean isPaused;
  private boolean isPumping;

  private record Command(Supplier<Future<?>> call, int bytes, boolean isPage) {}

  /** {@code onFinished} is called when a command has freed its part of the shared budget. */
  BridgeCommandQueue(BridgeSocket socket, BridgeMemory memory, Runnable onFinished) {
    this.socket = socket;
    this.input = memory.input().share();
    this.budget = memory.commands().share();
    this.onFinished = onFinished;
  }

  void add(Supplier<Future<?>> call, int bytes, boolean isPage) {
    waiting.add(new Command(call, bytes + BridgeMemory.OVERHEAD, isPage));
    input.add(bytes + BridgeMemory.OVERHEAD);
    pump();
  }

  /** Starts the commands for which there is room. */
  void pump() {
    if (isPumping) {
      return;
    }
    isPumping = true;
    while (!waiting.isEmpty() && mayStart(waiting.element())) {
      start(waiting.remove());
    }
    isPumping = false;
    if (isPaused != (!waiting.isEmpty() && !input.hasRoom())) {
      isPaused = !isPaused;
      socket.setReading(!isPaused);
    }
  }

  private boolean mayStart(Command command) {
    return running < RUNNING_MAX
        && (budget.hasRoom() || (running == 0 && command.bytes < SMALL_BYTES))
        && socket.queuedBytes() < OUTPUT_BYTES_MAX
        && (!command.isPage || pages < PAGES_MAX);
  }

  private void start(Command command) {
    int bytes = command.bytes;
    int page = command.isPage ? 1 : 0;
    input.add(-bytes);
    budget.add(bytes);
    running++;
    pages += page;
    command.call.get().onComplete(replied -> {
      budget.add(-bytes);
      running--;
      pages -= page;
      pump();
      onFinished.run();
    });
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /** Whether the socket is not read. */
  boolean isPaused() {
    return isPaused;
  }
}
