package io.fencewire.app.admin;

import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The pipelined commands of one client. They start in order, while there is room for their replies.
 * Only pages that wait for each other are overtaken. When too many commands wait, the socket is not
 * read. If that keeps the client's answers from the node for long, further commands are refused.
 */
final class BridgeCommandQueue {
  /** A full queue delays the client's answers until its oldest command has waited so long. */
  static final int STALL_SECONDS = 3;

  private static final int RUNNING_MAX = 4_096;

  /** The limit of running pages. */
  private static final int PAGES_MAX = 2;

  /** A client may always run one command of this size. */
  private static final int SMALL_BYTES = 8 * 1024;

  /** No command starts while more output than this is queued. */
  private static final int OUTPUT_BYTES_MAX = 1024 * 1024;

  /** The commands whose reply may have the maximum size. */
  private static final Set<String> PAGES = Set.of(
      "replay",
      "latest",
      "deadLetters",
      "readers",
      "groups",
      "presence",
      "devices",
      "trace",
      "files",
      "fetchFile",
      "readChunk");

  /** The commands that would delete or move what an earlier page is to show. */
  private static final Set<String> AFTER_PAGES =
      Set.of("purge", "deleteReader", "retry", "discard", "seek");

  private final BridgeSocket socket;
  private final ByteBudget.Share input;
  private final ByteBudget.Share budget;
  private final BooleanSupplier owesAnswers;
  private final Runnable onFinished;
  private final ArrayDeque<Command> waiting = new ArrayDeque<>();

  // The pages whose turn has come, and that wait for the running ones.
  private final ArrayDeque<Command> waitingPages = new ArrayDeque<>();
  private int running;
  private int pages;
  private boolean isPaused;
  private boolean isPumping;

  private record Command(String verb, Supplier<Future<?>> call, int bytes, long queuedAt) {
    private boolean isPage() {
      return PAGES.contains(verb);
    }
  }

  /**
   * Creates an empty queue.
   *
   * @param owesAnswers whether the node waits for the client's answer to a message
   * @param onFinished is called when a command has freed its part of the shared budget
   */
  BridgeCommandQueue(
      BridgeSocket socket, BridgeMemory memory, BooleanSupplier owesAnswers, Runnable onFinished) {
    this.socket = socket;
    this.input = memory.input().share();
    this.budget = memory.commands().share();
    this.owesAnswers = owesAnswers;
    this.onFinished = onFinished;
  }

  /** Queues a command. Returns false if it is refused. */
  boolean offer(String verb, Supplier<Future<?>> call, int bytes) {
    if (isFull() && blocksAnswers()) {
      return false;
    }
    waiting.add(new Command(verb, call, bytes + BridgeMemory.OVERHEAD, System.nanoTime()));
    input.add(bytes + BridgeMemory.OVERHEAD);
    pump();
    return true;
  }

  /** Starts the commands for which there is room. Also to be called every second. */
  void pump() {
    if (isPumping) {
      return;
    }
    isPumping = true;
    boolean hasAdvanced = true;
    while (hasAdvanced) {
      hasAdvanced = advance();
    }
    isPumping = false;
    if (isPaused != (isFull() && !blocksAnswers())) {
      isPaused = !isPaused;
      socket.setReading(!isPaused);
    }
  }

  /** Starts a command, or sets a page aside. Returns false if all have to wait. */
  private boolean advance() {
    if (!waitingPages.isEmpty() && pages < PAGES_MAX) {
      return startFirst(waitingPages);
    }
    Command next = waiting.peek();
    if (next == null || (!waitingPages.isEmpty() && AFTER_PAGES.contains(next.verb))) {
      return false;
    }
    return next.isPage() ? waitingPages.add(waiting.remove()) : startFirst(waiting);
  }

  private boolean isFull() {
    return !isEmpty() && !input.hasRoom();
  }

  /** Answers come on the same socket, behind the commands that are not read. A client that reads no replies gains nothing from refusals. */
  private boolean blocksAnswers() {
    Command oldest = (waitingPages.isEmpty() ? waiting : waitingPages).element();
    return System.nanoTime() - oldest.queuedAt >= STALL_SECONDS * 1_000_000_000L
        && socket.queuedBytes() < OUTPUT_BYTES_MAX
        && owesAnswers.getAsBoolean();
  }

  private boolean startFirst(ArrayDeque<Command> queue) {
    boolean mayStart = running < RUNNING_MAX
        && (budget.hasRoom() || (running == 0 && queue.element().bytes < SMALL_BYTES))
        && socket.queuedBytes() < OUTPUT_BYTES_MAX;
    if (mayStart) {
      start(queue.remove());
    }
    return mayStart;
  }

  private void start(Command command) {
    int bytes = command.bytes;
    int page = command.isPage() ? 1 : 0;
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
    return waiting.isEmpty() && waitingPages.isEmpty();
  }

  /** Whether the socket is not read. */
  boolean isPaused() {
    return isPaused;
  }
}
