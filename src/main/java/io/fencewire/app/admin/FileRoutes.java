package io.fencewire.app.admin;

import io.fencewire.api.FileFetchOptions;
import io.fencewire.api.FileReference;
import io.fencewire.api.FileStatus;
import io.fencewire.api.FileTopic;
import io.fencewire.api.FileTransfer;
import io.fencewire.app.admin.ReferenceReplay.Outcome;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;

/** The routes for files. The topic is a parameter, because a path can't carry every name. Use it from one context. */
final class FileRoutes {
  /** Where files are uploaded and listed. */
  static final String PATH = "/api/v1/files";

  private static final String TOPIC = "topic";
  private static final int PAGE = 1_000;
  private static final int PAGE_MAX = 10_000;
  private static final long SECONDS_MAX = 3_600;
  private static final Duration REPLAY_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(60);

  private final RestRoutes rest;
  private final AdminConnectionLimiter connections;
  private final Duration portTimeout;
  private final Map<FileUpload, NodeClient> uploads = new LinkedHashMap<>();

  private record Found(FileReference file, Outcome replay) {}

  FileRoutes(RestRoutes rest, AdminConnectionLimiter connections, Duration portTimeout) {
    this.rest = rest;
    this.connections = connections;
    this.portTimeout = portTimeout;
  }

  /** Adds the routes that stream. They must precede the REST routes, which buffer a body and share their permits. */
  void routeTransfers(Router router) {
    router.post(PATH).handler(this::upload);
    router.get(PATH + "/content").handler(this::download);
  }

  /** Adds the other routes, after the REST routes. */
  void routeQueries(Router router) {
    rest.ofNode(router.get(PATH), this::list);
    rest.ofNode(router.get(PATH + "/reference"), (node, routing) -> reference(routing));
    rest.ofNode(router.get(PATH + "/sha256"), (node, routing) -> sha256(routing));
  }

  /** The parameter {@code seconds}. */
  static Duration timeout(QueryParameters query, Duration usual) {
    return query.has("seconds")
        ? Duration.ofSeconds(query.number("seconds", 1, SECONDS_MAX, 1))
        : usual;
  }

  /** The topic of a request, if its client has the right to it. */
  private FileTopic topic(RoutingContext routing) {
    QueryParameters query = new QueryParameters(routing);
    ScopedTokenGuard.require(
        routing,
        CsrfGuard.isRead(routing.request()) ? "fetchFile" : "publishFile",
        JsonObject.of(TOPIC, query.text(TOPIC)));
    return query.parse(TOPIC, rest.node(routing).network()::files);
  }

  private void upload(RoutingContext routing) {
    rest.takeFilePermit(routing);
    FileUpload upload = new FileUpload(routing, topic(routing), portTimeout);
    connections.onUpload(routing.request());
    uploads.put(upload, rest.node(routing));
    upload.respond().onComplete(end -> uploads.remove(upload));
  }

  private void download(RoutingContext routing) {
    rest.takeFilePermit(routing);
    FileTopic topic = topic(routing);
    Duration timeout = timeout(new QueryParameters(routing), FETCH_TIMEOUT);
    byHash(routing, topic)
        .compose(file -> FileDownload.send(routing, topic, file, timeout))
        .onFailure(routing::fail);
  }

  private Future<JsonObject> sha256(RoutingContext routing) {
    rest.takeFilePermit(routing);
    FileTopic topic = topic(routing);
    FileFetchOptions options =
        new FileFetchOptions().setTimeout(timeout(new QueryParameters(routing), FETCH_TIMEOUT));
    return byHash(routing, topic).compose(file -> {
      Sha256Stream digest = new Sha256Stream();
      FileTransfer<Void> transfer = topic.fetch(file, digest, options);
      HttpResponder.onDisconnect(routing, transfer::cancel);
      return transfer.future().map(whole -> JsonObject.of("sha256", digest.finish()));
    });
  }

  /** The file that the parameter {@code hash} names. */
  private static Future<FileReference> byHash(RoutingContext routing, FileTopic topic) {
    QueryParameters query = new QueryParameters(routing);
    String hash = query.text("hash").toLowerCase(Locale.ROOT);
    if (!FileSearch.HASH.matcher(hash).matches()) {
      throw QueryParameters.invalid("hash", "hash must be 64 hexadecimal digits");
    }
    return query.has("size") || query.has("author")
        ? Future.succeededFuture(FileReference.fromJson(new JsonObject()
            .put("fwfile", 1)
            .put("name", query.text("name", ""))
            .put("size", query.parse("size", Long::valueOf))
            .put("hash", hash)
            .put("author", query.parse("author", PeerId::parse).toString())))
        : find(routing, topic, hash).map(Found::file);
  }

  private Future<JsonObject> reference(RoutingContext routing) {
    rest.takeFilePermit(routing);
    return find(routing, topic(routing), new QueryParameters(routing).text("file"))
        .map(found ->
            JsonObject.of("reference", found.file.toJson(), "problem", found.replay.problem()));
  }

  private static Future<Found> find(RoutingContext routing, FileTopic topic, String wanted) {
    FileSearch search = new FileSearch(wanted);
    return topic
        .list()
        .compose(local -> search
            .stored(local)
            .map(file -> Future.succeededFuture(new Found(file, Outcome.COMPLETE)))
            .orElseGet(() -> replay(routing, topic, search::add)
                .map(outcome -> new Found(search.result(outcome, local), outcome))));
  }

  private static Future<Outcome> replay(
      RoutingContext routing, FileTopic topic, BiConsumer<FileReference, Instant> taker) {
    return ReferenceReplay.run(
        routing, topic, timeout(new QueryParameters(routing), REPLAY_TIMEOUT), taker);
  }

  private Future<JsonObject> list(NodeClient node, RoutingContext routing) {
    boolean isScoped = ScopedTokenGuard.account(routing) != null;

    return page(node, routing)
        .compose(page -> node.fileUsage()
            .map(usage ->
                page.mergeIn(usage).put("uploads", isScoped ? new JsonArray() : uploadsTo(node))));
  }

  private Future<JsonObject> page(NodeClient node, RoutingContext routing) {
    QueryParameters query = new QueryParameters(routing);
    int most = (int) query.number("most", 1, PAGE_MAX, PAGE);
    if (query.flag("activeFirst")) {
      if (query.has(TOPIC) || query.has("after")) {
        throw QueryParameters.invalid(
            "activeFirst", "activeFirst can't be combined with topic or after");
      }
      return readableFiles(node, routing).map(all -> FileListPage.activeFirst(all, most));
    }
    FileListPage page = new FileListPage(query.text("after", ""), most);
    if (!query.has(TOPIC)) {
      return readableFiles(node, routing).map(page::merge);
    }
    FileTopic topic = topic(routing);
    rest.takeFilePermit(routing);
    return topic
        .list()
        .compose(local -> replay(
                routing, topic, (file, time) -> page.add(query.text(TOPIC), file, time))
            .map(outcome -> page.merge(local).put("problem", outcome.problem())));
  }

  /** The files that the node knows, on the topics that the client may read. */
  private static Future<List<FileStatus>> readableFiles(NodeClient node, RoutingContext routing) {
    TokenAccount account = ScopedTokenGuard.account(routing);
    return node.network()
        .files()
        .map(all -> all.stream()
            .filter(file -> account == null
                || account.authorizer().denial("files", JsonObject.of(TOPIC, file.topic())) == null)
            .toList());
  }

  private JsonArray uploadsTo(NodeClient node) {
    return new JsonArray(uploads.entrySet().stream()
        .filter(upload -> upload.getValue().equals(node))
        .map(upload -> upload.getKey().progress())
        .toList());
  }
}
