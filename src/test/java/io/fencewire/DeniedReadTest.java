package io.fencewire;

import static io.fencewire.PrivateNetworkFixture.await;
import static io.fencewire.PrivateNetworkFixture.publish;
import static io.fencewire.PrivateNetworkFixture.table;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.fencewire.api.Codec;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.Message;
import io.fencewire.api.MessageStream;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PermissionDeniedException;
import io.fencewire.api.ReaderOptions;
import io.fencewire.api.RoleOptions;
import io.fencewire.api.TopicPattern;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** What an application sees of a topic that its node may not read. */
@Tag("slow")
class DeniedReadTest {
  private static final String DENIAL = "role 'till' of member 'anna' may not read 'prices'";

  private final List<String> errors = new CopyOnWriteArrayList<>();
  private final List<String> got = new CopyOnWriteArrayList<>();
  private PrivateNetworkFixture shops;

  @BeforeEach
  void create(@TempDir Path folder) {
    shops = new PrivateNetworkFixture(folder, 2);
  }

  @AfterEach
  void close() {
    shops.close();
  }

  private void permit(String... topics) {
    await(shops.owner.setRole(new RoleOptions("till").addRead(topics)));
  }

  private Future<Void> take(Message<Buffer> message) {
    got.add(message.body().toString());
    return Future.succeededFuture();
  }

  private JsonObject json(JsonObject command) {
    return await(shops
            .vertx
            .eventBus()
            .<JsonObject>request("fencewire.anna.json", command.put("topic", "prices")))
        .body();
  }

  @Test
  void everyKindOfReadFailsWithRoleRightAndTopic() {
    permit("news");
    Node anna =
        shops.start(shops.replica("anna").setInvitation(await(shops.owner.invite("anna", "till"))));
    PeerNetwork network = anna.network();
    network
        .replay("prices")
        .exceptionHandler(problem -> errors.add(problem.getMessage()))
        .caughtUpHandler(all -> errors.add("caught up"))
        .handler(this::take);
    Latest<String> early = table(anna, "prices");
    Future<Void> complete = early.complete();
    shops.connect(anna, shops.hub);

    for (Runnable read : List.<Runnable>of(
        () -> network.subscribe("prices"),
        () -> network.replay("prices"),
        () -> network.topics(TopicPattern.of("prices")).replay(),
        () -> await(network.read("prices", "labels", this::take)),
        () -> table(anna, "prices"),
        () -> await(complete),
        () -> await(early.complete()),
        () -> early.get("milk"),
        early::keys)) {
      assertThatThrownBy(read::run)
          .isInstanceOf(PermissionDeniedException.class)
          .hasMessage(DENIAL);
    }
    for (JsonObject command : List.of(
        JsonObject.of("do", "subscribe"),
        JsonObject.of("do", "replay"),
        JsonObject.of("do", "startReader", "as", "a"),
        JsonObject.of("do", "latest", "key", "sku"))) {
      assertThat(json(command).getMap())
          .containsEntry("error", DENIAL)
          .containsEntry("isDenied", true);
    }
    shops.until(() -> errors, List.of(DENIAL), "what the early replay has reported");
  }

  @Test
  void aLostRightStopsReadersAndTablesUntilItIsBack() {
    permit("prices");
    Node anna = shops.join(shops.replica("anna"), "till");
    await(anna.network()
        .read(
            "prices",
            "labels",
            new ReaderOptions().setExceptionHandler(problem -> errors.add(problem.getMessage())),
            this::take));
    Latest<String> prices = table(anna, "prices");
    publish(shops.hub, "prices", "milk=1");
    shops.until(() -> got, List.of("milk=1"), "the first price");
    shops
        .vertx
        .eventBus()
        .<JsonObject>consumer(
            json(JsonObject.of("do", "subscribe")).getString("address"),
            notice -> errors.add(notice.body().getString("error")));

    permit();
    shops.until(() -> errors, List.of(DENIAL, DENIAL), "the errors in Java and JSON");
    publish(shops.hub, "prices", "milk=2");
    assertThat(prices.isComplete()).isFalse();
    assertThatThrownBy(() -> prices.get("milk")).hasMessage(DENIAL);

    permit("prices");
    shops.until(() -> got, List.of("milk=1", "milk=2"), "the reader continues at its offset");
    await(prices.complete());
    shops.until(() -> prices.get("milk"), "milk=2", "the table continues");
  }

  @Test
  void aReaderWithoutAnExceptionHandlerLogsOneLine() {
    Logger logger = (Logger) LoggerFactory.getLogger(MessageStream.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    logger.addAppender(log);
    try {
      permit("prices");
      await(
          shops.join(shops.replica("anna"), "till").network().read("prices", "labels", this::take));
      permit();
      shops.until(
          () -> log.list.stream().map(ILoggingEvent::getFormattedMessage).toList(),
          List.of("anna: reader 'labels' of 'prices' waits for the right to read: " + DENIAL),
          "the log");
    } finally {
      logger.detachAppender(log);
    }
  }

  @Test
  void aDeviceCannotOverwriteAKeyThatHasAnotherAuthor() {
    Node anna = shops.join(shops.replica("anna"), "member");
    Latest<JsonObject> states = anna.network()
        .topic("prices", Codec.json())
        .latestByMessage(
            "states", message -> Key.of(message.author() + "/" + message.body().getString("sku")));
    publish(anna, "prices", JsonObject.of("sku", "milk", "cents", 1).encode());
    publish(shops.hub, "prices", JsonObject.of("sku", "milk", "cents", 2).encode());

    shops.until(states::size, 2, "a key for each author");
    assertThat(states.get(anna.identity() + "/milk").getInteger("cents")).isOne();
    assertThat(json(JsonObject.of("do", "latest", "key", "sku", "byAuthor", true))
            .getJsonObject("values")
            .fieldNames())
        .isEqualTo(states.keys());
  }

  @Test
  void aSuspendedMemberIsToldWhyItsReadsWait() {
    permit("prices");
    Node anna = shops.join(shops.replica("anna"), "till");
    await(shops.owner.suspend("anna"));
    shops.until(() -> !shops.policy(anna).status().isActive(), "it is suspended");

    anna.network()
        .replay("prices")
        .exceptionHandler(problem -> errors.add(problem.getMessage()))
        .handler(this::take);
    Latest<String> prices = table(anna, "prices");

    assertThatThrownBy(() -> prices.get("milk"))
        .hasMessageContaining("is suspended, and may not read");
    shops.until(() -> errors.toString().contains("is suspended"), "the replay is told");
    assertThat(json(JsonObject.of("do", "replay")).getString("error")).contains("is suspended");

    publish(shops.hub, "prices", "milk=1");
    await(shops.owner.resume("anna"));
    shops.connect(anna, shops.hub);
    shops.until(() -> got, List.of("milk=1"), "the replay continues");
  }

  @Test
  void theOwnerRepairsARestrictedHub() {
    permit("prices");
    Node anna = shops.join(shops.replica("anna"), "till");
    String role = shops.policy(shops.hub).status().role();
    RoleOptions hub = new RoleOptions(role).addPublish("*").addHandle("*").addRequest("*");
    await(shops.owner.setRole(hub.setRead(List.of())));
    publish(shops.hub, "prices", "milk=1");

    await(shops.owner.setRole(hub.addRead("*")));

    assertThat(PrivateNetworkFixture.replay(anna, "prices")).containsExactly("milk=1");
  }

  @Test
  void aKeyThatIsInvitedAgainHasOnlyItsNewRole() {
    permit("news");
    await(shops.join(shops.replica("anna"), "member").close());
    publish(shops.hub, "prices", "milk=1");
    publish(shops.hub, "news", "open");

    Node anna = shops.connect(
        shops.start(
            shops.replica("anna").setInvitation(await(shops.owner.invite("berta", "till")))),
        shops.hub);

    assertThat(PrivateNetworkFixture.replay(anna, "news")).containsExactly("open");
    assertThatThrownBy(() -> anna.network().replay("prices"))
        .isInstanceOf(PermissionDeniedException.class);
  }
}
