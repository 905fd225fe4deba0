package example;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.Scanner;

/**
 * Notes that several people write, and that are there in the morning though all of them were off:
 * {@code Notebook FOLDER [ADDRESS OF ANOTHER]}.
 */
public final class Notebook {
  private Notebook() {}

  public static void main(String[] args) {
    FencewireOptions options = new FencewireOptions()
        .setNetwork("notebook")
        .setKeyFile(args[0] + ".key")
        .setListen("0.0.0.0", 0) // so that other machines can reach it
        .setStorageDirectory(args[0]);
    if (args.length > 1) {
      options.setBootstrap(args[1]);
    }
    Vertx vertx = Vertx.vertx();
    Node node = Fencewire.start(vertx, options).await();
    if (args.length > 1) {
      node.network().connect(args[1]).otherwiseEmpty().await(); // the other may be off
    }
    System.out.println("Others join with: Notebook FOLDER "
        + node.address().replace("0.0.0.0", "ADDRESS-OF-THIS-MACHINE"));

    Promise<Void> all = Promise.promise();
    node.network()
        .replay("notes")
        .caughtUpHandler(all::complete)
        .handler(note -> System.out.println(note.body()));
    all.future().await();

    Scanner keyboard = new Scanner(System.in);
    while (keyboard.hasNextLine()) {
      node.network().publish("notes", Buffer.buffer(keyboard.nextLine())).await();
    }
    vertx.close().await();
  }
}
