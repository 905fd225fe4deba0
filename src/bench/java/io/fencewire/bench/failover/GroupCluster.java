package io.fencewire.bench.failover;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;

/** Servers that keep a consumer group alive, with a publisher and an instance in this JVM. */
interface GroupCluster {
  /** Starts everything. The handler gets the number in each message. */
  void start(LongConsumer handler) throws Exception;

  /** Completes when the message is stored so that it survives the loss of a server, or as well as the remaining servers can. */
  CompletionStage<?> publish(long number);

  /** The server that delivers now. */
  MachineProcess deliveringServer() throws Exception;

  /** Starts a server again, and waits until it could take over. */
  void restart(MachineProcess server) throws Exception;

  void stop() throws Exception;

  /** A message of 100 bytes. */
  static byte[] body(long number) {
    return ByteBuffer.allocate(100).putLong(number).array();
  }
}
