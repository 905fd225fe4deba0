import io.fencewire.*;
import io.vertx.core.*;
import io.vertx.core.buffer.Buffer;

public class Hello {
  public static void main(String[] args) {
    Vertx vertx = Vertx.vertx();
    Node alice = Fencewire.start(vertx).await();
    Node bob = Fencewire.start(vertx, new FencewireOptions().setBootstrap(alice.address()))
        .await();
    bob.network().connect(alice.address()).await();

    bob.network()
        .subscribe("news")
        .handler(news -> System.out.println("Bob hears: " + news.body()));
    alice.network().publish("news", Buffer.buffer("Hello, everybody!")).await();

    alice.network().handle("sum", question -> Future.succeededFuture(Buffer.buffer("42")));
    Buffer answer =
        bob.network().request(alice.identity(), "sum", Buffer.buffer("6 * 7")).await();
    System.out.println("Alice answers: " + answer);
    alice.close().await(); // waits until Bob has confirmed the news
    vertx.close().await();
  }
}
