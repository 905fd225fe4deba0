package io.fencewire.api;

import io.fencewire.api.client.EnvelopeCodec;
import io.fencewire.api.json.JsonCommandExecutor;
import io.fencewire.api.json.JsonCommandParser;
import io.fencewire.api.json.JsonFormat;
import io.fencewire.api.subscription.MessageSubscription;
import io.fencewire.peer.Gap;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Executes JSON commands from the event bus or the admin port. Each is one call of
 * {@link PeerNetwork}. Errors have the format of {@link #error}, and the same text on both
 * transports.
 */
public final class JsonCommands {
  private static final int STREAM_CREDIT = 64 * 1024;

  private final JsonCommandExecutor executor;

  /** Creates an executor for this network. */
  public JsonCommands(PeerNetwork network) {
    this.executor = new JsonCommandExecutor(new NetworkAdapter(network.forJson()));
  }

  /**
   * Executes a command. Fails with an {@link IllegalArgumentException} for an invalid command, a
   * {@link DialException} for a failed dial, a {@link PeerException} for a failed request, and an
   * {@link IllegalStateException} if the node can't execute it now.
   */
  public Future<JsonObject> execute(@Nullable Object body) {
    return executor.execute(body);
  }

  /**
   * Starts a stream for a remote client. While it is paused, it holds little more than one batch.
   *
   * @param from null for live messages only
   */
  public static MessageStream<Buffer> stream(
      PeerNetwork network, String topic, @Nullable From from) {
    return remoteStream(network, topic, from, EnvelopeCodec.BYTES);
  }

  /** Like {@link #stream}, with headers. */
  public static MessageStream<Envelope<Buffer>> streamWithHeaders(
      PeerNetwork network, String topic, @Nullable From from) {
    return remoteStream(network, topic, from, EnvelopeCodec.ENVELOPES);
  }

  private static <T> MessageStream<T> remoteStream(
      PeerNetwork network, String topic, @Nullable From from, Codec<T> codec) {
    MessageSubscription<T> stream = network.stream(topic, from, codec);
    stream.setCredit(STREAM_CREDIT);
    return new MessageStream<>(stream);
  }

  /** A command's topic, or the reserved name of its pattern. Throws unless it has one valid field of the two. */
  public static String selector(JsonObject command) {
    return JsonCommandParser.of(command).selector();
  }

  /** Converts a message to JSON, with its headers, key and time to live. */
  public static JsonObject messageWithHeaders(Message<Envelope<Buffer>> message) {
    return JsonFormat.messageWithHeaders(message);
  }

  /** The notice of an expired message. It has a gap's fields and no id, so no client takes it for a message. */
  public static JsonObject expired(Message<Envelope<Buffer>> message) {
    return JsonFormat.expired(message);
  }

  /** Converts a message to JSON. */
  public static JsonObject message(Message<Buffer> message) {
    return JsonFormat.message(message);
  }

  /** Converts a gap to JSON. */
  public static JsonObject gap(String topic, Gap gap) {
    return JsonFormat.gap(topic, gap);
  }

  /**
   * The reply to a failed command: the text in {@code error}, the offending field in {@code key}.
   */
  public static JsonObject error(Throwable problem) {
    return JsonFormat.error(problem);
  }

  /** Whether a valid command has failed because the node is absent, closing or full. */
  public static boolean isUnavailable(Throwable problem) {
    return JsonFormat.isUnavailable(problem);
  }
}
