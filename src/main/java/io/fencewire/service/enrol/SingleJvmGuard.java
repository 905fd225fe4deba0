package io.fencewire.service.enrol;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.MemberMessage.Document;
import io.fencewire.protocol.wire.Bytes;
import io.vertx.core.Future;
import java.util.function.Function;

/**
 * Lets only one JVM of a clustered node apply for a name, and only one run an enroller. Each JVM has a directory of its
 * own, so a second one would lack the grant, or would repeat the ledger's serials.
 */
final class SingleJvmGuard {
  private static final long ANSWER_MILLIS = 10_000;

  private SingleJvmGuard() {}

  /**
   * Fails if another JVM of the node has this claim. It listens before it asks, so of two JVMs that start together at least one fails.
   *
   * @param claim the same in each JVM that would do the same work
   */
  static Future<Void> claim(NodeBus bus, String claim, String refusal) {
    Function<String, String> address = jvm -> bus.addresses().enrolment(jvm) + ".claims." + claim;
    Document empty = new Document(Bytes.EMPTY);
    return bus.makeKnown(bus.listen(
            address.apply(bus.jvm()), Document.class, message -> NodeBus.answer(message, empty)))
        .compose(listening -> bus.fromEach(
            bus.members().stream().filter(jvm -> !jvm.equals(bus.jvm())),
            jvm -> bus.ask(
                new NodeBus.RemoteListener(jvm, address.apply(jvm)),
                empty,
                ANSWER_MILLIS,
                Document.class)))
        .compose(others -> others.isEmpty()
            ? Future.succeededFuture()
            : Future.failedFuture(new IllegalStateException(refusal)));
  }
}
