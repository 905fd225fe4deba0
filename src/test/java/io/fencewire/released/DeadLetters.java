package io.fencewire.released;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.PeerNetwork;
import io.fencewire.api.ReaderOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.concurrent.TimeUnit;

/** Gives the commands for readers something to show. */
public final class DeadLetters {
  private DeadLetters() {}

  /** Leaves the stopped reader "printer" of "invoices" with one dead letter. Returns its id. */
  public static String leaveOne(PeerNetwork network) {
    String id = await(network.publish("invoices", Buffer.buffer("tea"))).toString();
    PeerNetwork.Subscription reader = await(network.read(
        "invoices",
        "printer",
        new ReaderOptions().setMaxAttempts(1),
        invoice -> Future.failedFuture("no paper")));
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    while (await(network.reader("invoices", "printer").deadLetters()).isEmpty()) {
      assertThat(System.nanoTime() - end).as("a dead letter within 20 s").isNegative();
    }
    await(reader.cancel());
    return id;
  }
}
