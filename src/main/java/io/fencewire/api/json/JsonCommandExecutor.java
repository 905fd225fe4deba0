package io.fencewire.api.json;

import io.fencewire.api.CodeOptions;
import io.fencewire.api.DirectRequestOptions;
import io.fencewire.api.Envelope;
import io.fencewire.api.From;
import io.fencewire.api.JsonCommands;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerPath;
import io.fencewire.api.PeerRequestOptions;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.Work;
import io.fencewire.api.client.ApiAccess;
import io.fencewire.api.client.EnvelopeCodec;
import io.fencewire.api.reader.ReaderClient;
import io.fencewire.api.subscription.MessageSubscription;
import io.fencewire.api.subscription.SubscriptionStart;
import io.fencewire.bus.JsonMapper;
import io.fencewire.common.EnumNames;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Rtt;
import io.fencewire.peer.SyncStatus;
import io.fencewire.policy.MemberPatterns;
import io.fencewire.policy.PolicyEditor;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Implements {@link JsonCommands#execute}: the commands that leave no subscription or handler behind. */
public final class JsonCommandExecutor {
  private static final long BAN_SECONDS_MAX = Duration.ofDays(365).toSeconds();
  private static final long TIMEOUT_SECONDS_MAX = Duration.ofHours(1).toSeconds();
  private static final long TIMEOUT_SECONDS = 5;
  private static final String COMMANDS =
      "publish, flush, subscribe, unsubscribe, startReader, stopReader, readers, deadLetters, retry, discard, seek, skipped,"
          + " deleteReader, syncStatus, membership,"
          + " consume, leave, groups, replay, latest, purge, request, handle, drain, peers, presence, devices, dismissDevice, trace, createCodes,"
          + " publishFile, startUpload, writeChunk, finishUpload, fetchFile, startDownload, readChunk, transferStatus, cancelTransfer, files,"
          + " startHubDrain, hubDrainStatus, cancelHubDrain, connect, disconnect or ban";

  /** The default number of messages per page. */
  private static final int READ = 100;

  private static final int READ_MAX = 1_000;

  /** Leaves room for a page's first message, after which the next page starts. */
  private static final int EXPIRED_RANGES_MAX = 500;

  private final JsonPort port;
  private final PeerNetwork network;
  private final JsonPresenceCommands presence;
  private final JsonFileCommands files;

  public JsonCommandExecutor(JsonPort port) {
    this.port = port;
    this.network = port.network();
    this.presence = new JsonPresenceCommands(port);
    this.files = new JsonFileCommands(port);
  }

  public Future<JsonObject> execute(@Nullable Object body) {
    try {
      JsonCommandParser request = JsonCommandParser.of(body);
      String command = request.text("do");
      return switch (command) {
        case "publish" -> publish(request);
        case "flush" -> flush(request);
        case "replay" -> replay(request);
        case "purge" -> purge(request);
        case "syncStatus" -> syncStatus(request);
        case "skipped" -> new JsonReaderCommands(port).skipped(request);
        case "readers" -> readers(request);
        case "groups" -> JsonGroupCommands.list(network, request);
        case "startHubDrain" -> new JsonHubDrainCommands(network).start(request);
        case "hubDrainStatus" -> new JsonHubDrainCommands(network).status(request);
        case "cancelHubDrain" -> new JsonHubDrainCommands(network).cancel(request);
        case "deleteReader" -> new JsonReaderCommands(port).delete(request);
        case "deadLetters", "retry", "discard", "seek" ->
          new JsonReaderCommands(port).execute(command, request);
        case "publishFile" -> files.publish(request);
        case "startUpload" -> files.startUpload(request);
        case "writeChunk" -> files.writeChunk(request);
        case "finishUpload" -> files.finishUpload(request);
        case "fetchFile" -> files.fetch(request);
        case "startDownload" -> files.startDownload(request);
        case "readChunk" -> files.readChunk(request);
        case "transferStatus" -> files.status(request);
        case "cancelTransfer" -> files.cancel(request);
        case "files" -> files.list(request);
        case "request" -> request(request);
        case "presence" -> presence.read(request);
        case "devices" -> new JsonDeviceCommands(port).list(request);
        case "createCodes" -> {
          List<String> names = request.texts("names", PolicyEditor::memberName);
          CodeOptions options = new CodeOptions().setReplacement(request.flag("replace"));
          if (request.has("seconds")) {
            request.field(
                "seconds",
                () -> options.setLifetime(
                    Duration.ofSeconds(request.number("seconds", 1, Long.MAX_VALUE))));
          }
          request.end();
          yield network
              .enroller()
              .createCodes(names, options)
              .map(codes -> JsonObject.of("codes", new JsonArray(codes)));
        }
        case "dismissDevice" -> new JsonDeviceCommands(port).dismiss(request);
        case "trace" -> new JsonDeviceCommands(port).trace(request);
        case "peers" -> peers(request);
        case "connect" -> connect(request);
        case "disconnect" -> disconnect(request);
        case "ban" -> ban(request);
        default ->
          throw new JsonCommandParser.Fault(
              "do", "do must be " + COMMANDS + ", not '" + command + "'");
      };
    } catch (RuntimeException problem) {
      return Future.failedFuture(problem);
    }
  }

  private Future<JsonObject> publish(JsonCommandParser request) {
    String topic = request.text("topic", JsonCommandParser::topic);
    Envelope<Buffer> envelope = request.message();
    PublishOptions options = copiesOfPublish(request);
    request.end();
    // Without headers it gets no trace either, as in Java.
    return port.call(() -> port.publish(
            topic,
            EnvelopeCodec.ENVELOPES.encode(envelope),
            !ApiAccess.get().headersToSend(envelope).isEmpty(),
            options))
        .map(result -> {
          JsonObject answer = new JsonObject().put("id", result.id().toString());
          return request.has("minCopies") ? answer.put("copies", result.copies()) : answer;
        });
  }

  private Future<JsonObject> flush(JsonCommandParser request) {
    String topic = request.has("topic") ? request.text("topic", JsonCommandParser::topic) : null;
    PublishOptions options = copies(request, true);
    if (request.has("acceptLoss")) {
      options.setAcceptLoss(request.flag("acceptLoss"));
    }
    request.end();
    return (topic == null
            ? network.flushAndCount(options)
            : network.topic(topic).flushAndCount(options))
        .map(copies -> new JsonObject().put("copies", copies));
  }

  static PublishOptions copiesOfPublish(JsonCommandParser request) {
    return copies(
        request, request.has("replicas") || request.has("replicaRole") || request.has("minCopies"));
  }

  private static PublishOptions copies(JsonCommandParser request, boolean waitsByDefault) {
    long seconds = PublishOptions.DEFAULT_TIMEOUT.toSeconds();
    PublishOptions options = new PublishOptions()
        .setReplicas(request.texts("replicas", PeerId::parse))
        .setTimeout(Duration.ofSeconds(request.number("seconds", 1, TIMEOUT_SECONDS_MAX, seconds)));
    if (request.has("copies") || !waitsByDefault) {
      options.setCopies((int) request.number("copies", 0, PublishOptions.COPIES_MAX, 0));
    }
    if (request.has("minCopies")) {
      options.setMinCopies((int) request.number("minCopies", 1, PublishOptions.COPIES_MAX, 1));
    }
    return request.has("replicaRole")
        ? request.text("replicaRole", options::setReplicaRole)
        : options;
  }

  /** Returns one page of history. The next page starts after its last message. */
  private Future<JsonObject> replay(JsonCommandParser request) {
    String topic = request.selector();
    int most = (int) request.number("most", 1, READ_MAX, READ);
    if (request.has("last") && request.has("after")) {
      throw new JsonCommandParser.Fault("last", "last and after can't be combined");
    }
    SubscriptionStart from = request.has("last")
        ? new SubscriptionStart((int) request.number("last", 1, From.LAST_MAX), null)
        : request.has("after")
            ? new SubscriptionStart(0, request.text("after", MessageId::parse))
            : SubscriptionStart.BEGINNING;
    request.end();
    Promise<JsonObject> answer = Promise.promise();
    JsonArray messages = new JsonArray();
    JsonArray gaps = new JsonArray();
    JsonObject page = new JsonObject().put("messages", messages).put("gaps", gaps);
    JsonPage size = new JsonPage(most);
    Runnable full = () -> answer.tryComplete(page.put("isAll", false));
    JsonArray expired = new JsonArray();
    Map<LogId, JsonObject> lastExpired = new HashMap<>();
    MessageSubscription<Envelope<Buffer>> stream =
        port.subscriptions().open(topic, from, EnvelopeCodec.ENVELOPES);
    stream
        .expiredHandler(message -> {
          if (answer.future().isComplete()) {
            return;
          }
          JsonObject range = lastExpired.get(message.id().log());
          if (range != null && range.getLong("to") + 1 == message.number()) {
            range.put("to", message.number());
            return;
          }
          range = JsonFormat.expiredRange(message);
          if (expired.size() < EXPIRED_RANGES_MAX && size.addBytes("", range)) {
            lastExpired.put(message.id().log(), range);
            page.put("expired", expired.add(range));
          } else {
            page.put("moreExpired", page.getLong("moreExpired", 0L) + 1);
          }
        })
        .exceptionHandler(answer::tryFail)
        .caughtUpHandler(all -> {
          if (!answer.future().isComplete()) {
            boolean isAlone = stream.status().state() == SyncStatus.State.ALONE;
            answer.complete(page.put("isAll", true).put("isAlone", isAlone));
          }
        })
        .topicGapHandler((gapTopic, gap) -> {
          if (!answer.future().isComplete()) {
            JsonObject json = JsonFormat.gap(gapTopic, gap);
            // The next page starts after a message, so a page without one takes every gap.
            if (size.addBytes("", json) || messages.isEmpty()) {
              gaps.add(json);
            } else {
              full.run();
            }
          }
        })
        .handler(message -> {
          if (!answer.future().isComplete()) {
            JsonObject json = JsonFormat.messageWithHeaders(message);
            boolean fits = size.add(json) || messages.isEmpty();
            if (fits) {
              messages.add(json);
            }
            if (!fits || size.isFull()) {
              full.run();
            }
          }
        });
    return answer.future().eventually(stream::cancel);
  }

  private Future<JsonObject> readers(JsonCommandParser request) {
    request.end();
    return new ReaderClient(port.vertx(), port.bus()).known().map(all -> {
      JsonArray readers = new JsonArray();
      all.forEach(one -> readers.add(JsonMapper.ofSelector(one.topic())
          .put("topic", one.topic())
          .put("as", one.name())
          .put("lag", one.lag())
          .put("deadLetters", one.deadLetters())
          .put("isReading", one.isReading())));
      return new JsonObject().put("readers", readers);
    });
  }

  private Future<JsonObject> purge(JsonCommandParser request) {
    String topic = request.selector();
    request.end();
    return network.purge(topic).map(done -> new JsonObject().put("topic", topic));
  }

  /** Sends a request to the named member or peer, or else to any node that handles the topic. */
  private Future<JsonObject> request(JsonCommandParser request) {
    PeerId peer = request.has("peer") ? request.text("peer", PeerId::parse) : null;
    String topic = request.text("topic", JsonCommandParser::topic);
    Envelope<Buffer> body = request.envelope();
    Duration timeout =
        Duration.ofSeconds(request.number("seconds", 1, TIMEOUT_SECONDS_MAX, TIMEOUT_SECONDS));
    String member = request.has("member") ? request.text("member", MemberPatterns::parse) : null;
    if (member != null && peer != null) {
      throw new JsonCommandParser.Fault("member", "give either member or peer");
    }
    boolean isToAny = peer == null && member == null;
    boolean isRepeatable = isToAny && request.flag("repeatable");
    DirectRequestOptions how = new DirectRequestOptions().setTimeout(timeout);
    if (!isToAny && request.has("deadline")) {
      how.setDeadline(request.flag("deadline"));
    }
    request.end();
    Work<Envelope<Buffer>, Envelope<Buffer>> work =
        network.topic(topic).withHeaders().answeredWithHeaders(EnvelopeCodec.RAW);
    Future<Envelope<Buffer>> answer = member != null
        ? work.requestMember(member, body, how)
        : peer != null
            ? work.requestPeer(peer, body, how)
            : work.request(
                body, new PeerRequestOptions().setTimeout(timeout).setIdempotent(isRepeatable));
    return answer.map(given -> JsonMapper.withHeaders(
        JsonMapper.withBody(new JsonObject(), given.value().getBytes()),
        ApiAccess.get().headersToSend(given)));
  }

  boolean hasPresenceCursor(String cursor) {
    return presence.hasCursor(cursor);
  }

  private Future<JsonObject> syncStatus(JsonCommandParser request) {
    request.end();
    return network
        .syncStatus()
        .map(status -> new JsonObject()
            .put("state", EnumNames.of(status.state()))
            .put("replicas", status.replicas())
            .put("missingBatches", status.missingBatches()));
  }

  private Future<JsonObject> peers(JsonCommandParser request) {
    request.end();
    return network.paths().map(JsonCommandExecutor::list);
  }

  private Future<JsonObject> connect(JsonCommandParser request) {
    String address = request.text("address", text -> DialTarget.parse(text).toString());
    request.end();
    return network
        .connect(address)
        .map(connection -> new JsonObject()
            .put("token", connection.token().text())
            .put("peer", connection.peer().toString()));
  }

  private Future<JsonObject> disconnect(JsonCommandParser request) {
    ConnectionToken token = request.text("token", ConnectionToken::parse);
    request.end();
    return network.disconnect(token).map(JsonCommandExecutor::outcome);
  }

  private Future<JsonObject> ban(JsonCommandParser request) {
    PeerId peer = request.text("peer", PeerId::parse);
    long seconds = request.number("seconds", 1, BAN_SECONDS_MAX);
    request.end();
    return network.ban(peer, Duration.ofSeconds(seconds)).map(JsonCommandExecutor::outcome);
  }

  private static JsonObject outcome(Outcome outcome) {
    return new JsonObject().put("outcome", EnumNames.of(outcome));
  }

  private static JsonObject list(List<PeerPath> paths) {
    JsonArray array = new JsonArray();
    paths.forEach(path -> array.add(JsonMapper.of(path.connection())
        .put("state", EnumNames.of(path.status().state()))
        .put("rtt", rtt(path.status().rtt()))
        .put("height", path.status().height())
        .put("path", EnumNames.of(path.kind()))
        .put("pathReason", path.reason().isEmpty() ? null : path.reason())));
    return new JsonObject().put("peers", array);
  }

  private static @Nullable JsonObject rtt(@Nullable Rtt rtt) {
    return rtt == null
        ? null
        : new JsonObject()
            .put("lastMicros", rtt.lastNanos() / 1_000)
            .put("minMicros", rtt.minNanos() / 1_000)
            .put("smoothedMicros", rtt.smoothedNanos() / 1_000);
  }
}
