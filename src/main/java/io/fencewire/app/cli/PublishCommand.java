package io.fencewire.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fencewire.api.JsonCommands;
import io.fencewire.api.NotReplicatedException;
import io.fencewire.bus.message.Receipt;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireLimits;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code fencewire publish}: publishes a message through a running node, or a temporary one. */
@Command(
    name = "publish",
    description = {
      "Publishes a message and prints its id. With --bootstrap, --lan or --invitation it needs no running node, and fails unless a peer has the message. The body is TEXT, a file, or standard input, byte for byte, up to 128 KiB.",
      "Without a running node, it succeeds when the node that it has connected to confirms the message. A node that has a storage directory and uses or retains the topic, such as a private network's hub, confirms after writing to disk. Any other may have the message only in memory.",
      "Connected to a gateway, it waits until the gateway's hub has the message. If no hub replies, it succeeds with a note on standard error, although the message has not left the site. To insist on a copy on a hub's disk, add '--replica-role hub' or --replica."
    },
    preprocessor = HeaderMixin.ShortFormExpander.class,
    mixinStandardHelpOptions = true)
public final class PublishCommand implements Callable<Integer> {
  @Mixin
  private final AdminPortMixin admin;

  @Mixin
  private final HeaderMixin headers = new HeaderMixin();

  @Mixin
  private final JoinMixin join = new JoinMixin();

  @Parameters(
      index = "0",
      paramLabel = "TOPIC",
      parameterConsumer = RawArgumentConsumer.class,
      description = "The topic, 1 to 255 bytes long.")
  private String topic = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "TEXT",
      parameterConsumer = RawArgumentConsumer.class,
      description = "The body, sent as UTF-8. Default: standard input.")
  private @Nullable String text;

  @Option(names = "--file", paramLabel = "FILE", description = "Read the body from this file.")
  private @Nullable Path file;

  @Mixin
  private final CopiesMixin copies = new CopiesMixin();

  @Option(
      names = "--message-key",
      paramLabel = "KEY",
      description = "The entity within the topic that the message is about.")
  private @Nullable String key;

  @Option(
      names = {"--ttl", "--time-to-live"},
      paramLabel = "DURATION",
      description = "Consumers skip the message once it is this old, such as 30s or 5m.")
  private @Nullable String timeToLive;

  PublishCommand(AdminPortMixin admin) {
    this.admin = admin;
  }

  @Override
  public Integer call() throws IOException {
    JsonObject item = headers.addTo(new JsonObject());
    byte[] bytes = bytes();
    if (bytes.length == 0
        && text == null
        && file == null
        && !admin.given("--data").isEmpty()) {
      throw new IllegalArgumentException(
          "there is no body; unlike in curl, --data names a directory");
    }
    if (bytes.length > WireLimits.PRIVATE_BODY_MAX) {
      throw new IllegalArgumentException("the body is longer than " + WireLimits.PRIVATE_BODY_MAX
          + " bytes, the limit of a message");
    }
    item.put("topic", topic).put("body", Base64.getEncoder().encodeToString(bytes));
    if (key != null) {
      item.put("key", key);
    }
    if (timeToLive != null) {
      item.put("timeToLive", timeToLive);
    }

    boolean waits = copies.isGiven();
    if (waits) {
      item.put("seconds", Math.max(1, admin.timeout().toSeconds()));
    }
    JsonObject result = join.isGiven()
        ? publishFromHere(item)
        : publishAtNode(item, waits ? AdminPortMixin.GRACE : Duration.ZERO);
    admin.print(result, answer -> answer.getString("id"));
    copies.noteShortfall("message", result, admin.line().getErr());
    return 0;
  }

  private JsonObject publishAtNode(JsonObject item, Duration grace) throws IOException {
    try {
      AdminClient client = admin.client(grace);
      copies.addTo(item, client::identity);
      return client.post("/publish", item);
    } catch (IOException problem) {
      throw JoinMixin.suggestJoining(problem);
    }
  }

  private JsonObject publishFromHere(JsonObject item) throws IOException {
    TopicMessage.check(topic);
    try (TemporaryNode node = join.start(admin)) {
      PeerId peer = join.connect(node);
      copies.addTo(item, who -> node.identity(who).toString());
      JsonObject answer;
      try {
        answer =
            node.await(network -> new JsonCommands(network).execute(item.put("do", "publish")));
      } catch (IOException problem) {
        if (!(problem.getCause() instanceof NotReplicatedException)) {
          throw problem;
        }
        String end = "replication ends with this command"
            + (!copies.namesReplicas()
                ? ". If the peer has a disk, --replica " + peer + " counts it for any topic"
                : "");
        throw UnfinishedCommandException.unconfirmed(
            String.valueOf(problem.getMessage()).replace("replication continues", end), problem);
      }
      MessageId id = MessageId.parse(answer.getString("id"));
      Receipt receipt = node.awaitReceipt(id, admin.timeout());
      if (!copies.needsAny()) {
        check(id, receipt);
      }
      return answer;
    }
  }

  private void check(MessageId id, Receipt receipt) throws IOException {
    switch (receipt) {
      case CONFIRMED -> {}
      case AT_GATEWAY ->
        admin
            .line()
            .getErr()
            .println(
                "note: the gateway has the message, and no hub has answered. To require a hub's copy, add --replica WHO or --replica-role ROLE");
      case NOT_STORED ->
        throw UnfinishedCommandException.unconfirmed(
            "the hub or peer has not stored message " + id
                + " in time, so it may be lost, or arrive later. Check whether a retention rule or the disk is full there",
            null);
      case NONE ->
        throw UnfinishedCommandException.unconfirmed(
            "no peer has confirmed message " + id
                + ", so it may be lost. The peer or its hub has rejected it, does not carry the topic, or has gone",
            null);
    }
  }

  private byte[] bytes() throws IOException {
    if (text != null && file != null) {
      throw new IllegalArgumentException("TEXT and --file " + file + " are two bodies; give one");
    }
    if (text != null) {
      return text.getBytes(UTF_8);
    }
    if (file == null) {
      return start(System.in);
    }
    if (!Files.exists(file) || Files.isDirectory(file)) {
      throw new IllegalArgumentException("--file " + file + ": must be a file that exists");
    }
    try (InputStream in = Files.newInputStream(file)) {
      return start(in);
    }
  }

  /** Reads at most one byte beyond the size limit, which is enough to refuse the body. */
  private static byte[] start(InputStream in) throws IOException {
    return in.readNBytes(WireLimits.PRIVATE_BODY_MAX + 1);
  }
}
