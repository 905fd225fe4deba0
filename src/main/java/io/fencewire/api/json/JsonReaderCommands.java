package io.fencewire.api.json;

import io.fencewire.api.DeadLetter;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.ReaderAdmin;
import io.fencewire.api.ReaderOptions;
import io.fencewire.api.reader.RetryPolicy;
import io.fencewire.bus.JsonMapper;
import io.fencewire.common.EnumNames;
import io.fencewire.common.TimeParser;
import io.fencewire.peer.MessageId;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The JSON commands for the dead letters and the position of a named reader, and its options. */
final class JsonReaderCommands {
  private static final int PAGE = 100;
  private static final int PAGE_MAX = 1_000;

  private static final Comparator<MessageId> BY_ID =
      Comparator.comparing(MessageId::log).thenComparingLong(MessageId::number);

  private final JsonPort port;
  private final PeerNetwork network;

  JsonReaderCommands(JsonPort port) {
    this.port = port;
    this.network = port.network();
  }

  /** The options of the command {@code continue}. */
  static ReaderOptions options(JsonCommandParser request) {
    ReaderOptions how = new ReaderOptions()
        .setFromNow(request.flag("fromNow"))
        .setDeliverLate(request.flag("deliverLate"))
        .setMaxAttempts(
            (int) request.number("maxAttempts", 1, RetryPolicy.UNLIMITED, RetryPolicy.UNLIMITED));
    if (request.has("timeout")) {
      how.setHandlerTimeout(request.duration("timeout"));
    }

    Duration first = request.has("backoff") ? request.duration("backoff") : null;
    Duration max = request.has("maxBackoff")
        ? request.duration("maxBackoff")
        : Duration.ofMillis(
            Math.max(RetryPolicy.DEFAULT_MAX_BACKOFF_MILLIS, first == null ? 0 : first.toMillis()));
    if (first == null) {
      first = Duration.ofMillis(Math.min(RetryPolicy.DEFAULT_FIRST_BACKOFF_MILLIS, max.toMillis()));
    } else if (first.compareTo(max) > 0) {
      throw new JsonCommandParser.Fault("maxBackoff", "maxBackoff must not be less than backoff");
    }
    return how.setBackoff(first, max);
  }

  /** Executes {@code deadLetters}, {@code retry}, {@code discard} or {@code seek}. */
  Future<JsonObject> execute(String command, JsonCommandParser request) {
    return port.call(() -> find(request)).compose(reader -> switch (command) {
      case "retry" -> change(request, reader::retry, reader::retryAll);
      case "discard" -> change(request, reader::discard, reader::discardAll);
      case "seek" ->
        seek(request, reader)
            .map(done -> port.skippedBySeek(reader))
            .map(skipped -> skipped == 0 ? new JsonObject() : JsonObject.of("skipped", skipped));
      default -> list(request, reader);
    });
  }

  /** Deletes a reader, and counts its dead letters. Fails if there is no such reader. */
  Future<JsonObject> delete(JsonCommandParser request) {
    String selector = request.selector();
    String name = request.text("as");
    request.end();
    return network
        .reader(selector, name)
        .deadLetters()
        .compose(letters ->
            network.deleteReader(selector, name).map(JsonObject.of("deadLetters", letters.size())));
  }

  /** The last gaps that a reader has skipped, oldest first. */
  Future<JsonObject> skipped(JsonCommandParser request) {
    String selector = request.selector();
    String name = request.text("as");
    int most = (int) request.number("most", 1, PAGE_MAX, PAGE);
    request.end();
    return network.skipped(selector, name).map(all -> {
      JsonArray gaps = new JsonArray();
      // A skipped gap does not say which topic of a pattern it had.
      all.subList(Math.max(0, all.size() - most), all.size())
          .forEach(gap -> gaps.add(JsonFormat.gap(JsonMapper.ofSelector(selector), gap)));
      return JsonObject.of("gaps", gaps, "isAll", gaps.size() == all.size());
    });
  }

  private Future<ReaderAdmin> find(JsonCommandParser request) {
    return request.has("group")
        ? JsonGroupCommands.find(network, request.text("group"), "")
            .map(group -> network.reader(JsonGroupCommands.selector(group), group.name()))
        : Future.succeededFuture(network.reader(request.selector(), request.text("as")));
  }

  private static Future<JsonObject> change(
      JsonCommandParser request,
      Function<MessageId, Future<Boolean>> one,
      Supplier<Future<Integer>> all) {
    MessageId id = request.has("id") ? request.text("id", MessageId::parse) : null;
    boolean isAll = request.flag("all");
    request.end();
    if (isAll == (id != null)) {
      throw new JsonCommandParser.Fault("id", "either id or \"all\": true is needed, and not both");
    }
    return (id == null ? all.get() : one.apply(id).map(isFound -> isFound ? 1 : 0))
        .map(count -> new JsonObject().put("count", count));
  }

  private static Future<Void> seek(JsonCommandParser request, ReaderAdmin reader) {
    String to = request.text("to").strip();
    request.end();
    return switch (to.toLowerCase(Locale.ROOT)) {
      case "start" -> reader.seekToStart();
      case "end" -> reader.seekToEnd();
      default ->
        to.matches("[^:]+\\.[^:]+\\.[^:]+")
            ? reader.seek(request.<MessageId>text("to", MessageId::parse))
            : reader.seek(time(to));
    };
  }

  private static Instant time(String text) {
    try {
      return TimeParser.parse(text, null);
    } catch (IllegalArgumentException wrong) {
      throw new JsonCommandParser.Fault(
          "to",
          "to must be start, end, a message id, or a time with its zone such as"
              + " 2027-01-15T08:00:00Z, not '" + text + "': " + wrong.getMessage());
    }
  }

  private Future<JsonObject> list(JsonCommandParser request, ReaderAdmin reader) {
    int most = (int) request.number("most", 1, PAGE_MAX, PAGE);
    MessageId after = request.has("after") ? request.text("after", MessageId::parse) : null;
    request.end();
    return reader.deadLetters().map(all -> page(all, after, most));
  }

  /** By id, so that the next page follows also if its {@code after} is discarded meanwhile. */
  private JsonObject page(List<DeadLetter> all, @Nullable MessageId after, int most) {
    List<DeadLetter> rest = all.stream()
        .filter(letter -> after == null || BY_ID.compare(letter.id(), after) > 0)
        .sorted(Comparator.comparing(DeadLetter::id, BY_ID))
        .toList();
    JsonArray page = new JsonArray();
    JsonPage size = new JsonPage(most);
    for (DeadLetter letter : rest) {
      JsonObject json = JsonFormat.messageWithHeaders(letter.messageWithHeaders())
          .put("reason", EnumNames.of(letter.reason()))
          .put("cause", letter.cause())
          .put("attempts", letter.attempts())
          .put("isRetrying", letter.isRetrying());
      String author = network.membership().status(letter.id().log().author()).name();
      if (!size.add(author.isEmpty() ? json : json.put("authorName", author))) {
        break;
      }
      page.add(json);
    }
    return new JsonObject().put("deadLetters", page).put("isAll", page.size() == rest.size());
  }
}
