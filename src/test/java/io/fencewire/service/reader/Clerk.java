package io.fencewire.service.reader;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicBoolean;

/** A program that takes orders and books them into a file, and is killed. */
public final class Clerk {
  private static final int CALLERS = 4;

  private Clerk() {}

  /** Takes a folder, and whether it only books what is there. */
  public static void main(String[] args) {
    Path folder = Path.of(args[0]);
    Vertx vertx = Vertx.vertx();
    Fencewire.start(
            vertx,
            new FencewireOptions()
                .setKeyFile(folder.resolve("key").toString())
                .set("storage.directory", folder.resolve("messages").toString()))
        .onSuccess(node -> {
          boolean onlyBooks = Boolean.parseBoolean(args[1]);
          AtomicBoolean isAtWork = new AtomicBoolean(onlyBooks);
          node.network().read("orders", "billing", order -> {
            book(folder.resolve("ledger"), order.id().toString());
            if (!isAtWork.getAndSet(true)) { // so it is killed in the middle of its work
              for (int caller = 0; caller < CALLERS; caller++) {
                publish(node);
              }
            }
            return Future.succeededFuture();
          });
          if (onlyBooks) {
            vertx.setPeriodic(100, due -> finish(node));
          } else {
            node.network().publish("orders", Buffer.buffer("the first order"));
          }
        })
        .onFailure(problem -> {
          System.out.println(problem);
          System.exit(1);
        });
  }

  private static void book(Path ledger, String order) {
    try {
      Files.writeString(ledger, order + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException problem) {
      throw new IllegalStateException(problem);
    }
  }

  private static void publish(Node node) {
    node.network().publish("orders", Buffer.buffer("an order")).onComplete(published -> {
      System.out.println("published " + published.result());
      publish(node);
    });
  }

  private static void finish(Node node) {
    node.network().readers().onSuccess(all -> {
      if (all.size() == 1 && all.get(0).lag() == 0) {
        System.out.println("booked");
        System.exit(0);
      }
    });
  }
}
