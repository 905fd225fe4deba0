package io.fencewire.app.admin;

/**
 * What all WebSocket clients may hold together.
 *
 * @param input commands that have not started
 * @param commands commands that wait for their reply
 * @param jobs messages that wait for a client's reply
 * @param output messages that wait for a socket
 */
record BridgeMemory(ByteBudget input, ByteBudget commands, ByteBudget jobs, ByteBudget output) {
  /** Is added to the size of each item, for the objects around it. */
  static final int OVERHEAD = 512;

  /** A sixteenth of the heap, from 4 to 64 MiB, for each; and twice that for the output. */
  static BridgeMemory forHeap(long heapBytes) {
    long bytes = Math.max(4L << 20, Math.min(64L << 20, heapBytes / 16));
    return new BridgeMemory(
        new ByteBudget(bytes),
        new ByteBudget(bytes),
        new ByteBudget(bytes),
        new ByteBudget(2 * bytes));
  }

  long used() {
    return input.used() + commands.used() + jobs.used() + output.used();
  }
}
