package io.fencewire.bench.nats;

/** A contender's consumer group. A has the backlog, and B runs the instances. */
interface GroupPort {
  String NAME = "bench";
  int INSTANCES = 4;

  /** On B: starts a node or connection for each instance. Returns their identities as one word. */
  String startInstances() throws Exception;

  /** On A: starts the hub for those instances, and returns its address. */
  String startHub(String folder, String identities) throws Exception;

  /** On A: publishes, and calls back when the message is stored. */
  void store(String key, byte[] body, Runnable done);

  /** On B: connects the instances. */
  default void connect(String address) {}

  /** On B: joins the group with one instance, which runs one handler call at a time. */
  AutoCloseable join(int instance, int batchSize, BatchHandler handler) throws Exception;

  /** On A: how many messages the group has not acknowledged. */
  long lag() throws Exception;

  boolean keepsKeyOrder();
}
