package io.fencewire.storage.journal;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.peer.MessageId;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;

/** A node that publishes as much as it can, says what was published, and is killed. */
public final class Victim {
  private static final int CALLERS = 20;

  private Victim() {}

  /** Takes the file of its key and the folder of its messages. */
  public static void main(String[] args) {
    Vertx vertx = Vertx.vertx();
    FencewireOptions options =
        new FencewireOptions().setKeyFile(args[0]).set("storage.directory", args[1]);
    Fencewire.start(vertx, options)
        .onSuccess(node -> {
          for (int caller = 0; caller < CALLERS; caller++) {
            publish(node, "topic " + caller % 4, caller);
          }
        })
        .onFailure(problem -> {
          System.out.println(problem);
          System.exit(1);
        });
  }

  private static void publish(Node node, String topic, int size) {
    node.network().publish(topic, Buffer.buffer(new byte[size * 40])).onComplete(published -> {
      MessageId id = published.result();
      System.out.println(id == null ? "failed " + published.cause() : "published " + id);
      publish(node, topic, size);
    });
  }
}
