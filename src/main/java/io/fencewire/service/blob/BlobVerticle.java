package io.fencewire.service.blob;

import io.fencewire.api.PeerNetwork;
import io.fencewire.bus.DiskExecutor;
import io.fencewire.bus.DownloadActivity;
import io.fencewire.bus.FileService;
import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.HealthRegistry;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.BlobMessage;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.DirectMessage;
import io.fencewire.bus.message.RoleAnswer;
import io.fencewire.protocol.wire.BlobId;
import io.fencewire.service.history.PeerRightsClient;
import io.fencewire.storage.file.FailureLog;
import io.fencewire.storage.file.StorageDirectory;
import io.fencewire.storage.journal.ContentIndex;
import io.fencewire.storage.journal.DiskJournal;
import io.fencewire.storage.journal.JournalRecord;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.VerticleBase;
import io.vertx.core.eventbus.Message;
import java.io.Closeable;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** The file service of one JVM that runs gossip: it assembles the parts, and runs their periodic work. */
public final class BlobVerticle extends VerticleBase {
  private static final long SWEEP_MILLIS = 5_000;

  /** A stalled disk must not hold the node's stop. */
  private static final long STOP_MILLIS = 10_000;

  private final BlobSettings settings;
  private final @Nullable DiskJournal journal;
  private final ContentIndex contents;
  private final Callable<Scratch> scratchFactory;
  private Supplier<Future<?>> shutdown = Future::succeededFuture;
  private Future<?> sweeping = Future.succeededFuture();

  /** A directory that is deleted when it is closed. */
  public interface Scratch extends Closeable {
    StorageDirectory disk();
  }

  /**
   * Creates the service.
   *
   * @param journal null without a directory
   * @param scratchFactory makes the directory for content in that case, when it is first needed
   */
  public BlobVerticle(
      BlobSettings settings,
      @Nullable DiskJournal journal,
      ContentIndex contents,
      Callable<Scratch> scratchFactory) {
    this.settings = settings;
    this.journal = journal;
    this.contents = contents;
    this.scratchFactory = scratchFactory;
  }

  @Override
  public Future<?> start() {
    LongSupplier nanoTime = RuntimeEnvironment.of(vertx).nanoTime();
    BlobContext node = new BlobContext(
        context,
        new NodeBus(vertx, settings.node()),
        settings,
        journal,
        contents,
        new DiskExecutor(vertx),
        journal == null ? new FailureLog(settings.node(), nanoTime) : journal.failures(),
        new DownloadActivity(),
        nanoTime.getAsLong());
    BlobStore store = new BlobStore(node, scratchFactory);
    DiskJournal disk = journal;
    Future<List<JournalRecord>> loaded =
        disk == null ? Future.succeededFuture(List.of()) : node.onDisk(() -> store.load(disk));
    return loaded.compose(recent -> begin(node, store, recent));
  }

  private Future<?> begin(BlobContext node, BlobStore store, List<JournalRecord> recent) {
    PeerNetwork peers = PeerNetwork.of(vertx, settings.node());
    PeerRightsClient rights = new PeerRightsClient(node.bus(), peers);
    BlobClient client = new BlobClient(node, peers, rights);
    ReferenceTracker references = new ReferenceTracker(node, store, new LedgerClient(node));
    BlobAllocator allocator = new BlobAllocator(node, store, references);
    BlobFetcher fetcher = new BlobFetcher(node, store, allocator, client);
    BlobReplicator replicator = new BlobReplicator(node, store, fetcher);
    BlobSweeper sweeper = new BlobSweeper(node, store, references, allocator, replicator);
    BlobForwarder forwarder = new BlobForwarder(node, store, client);
    BlobVerifier verifier = new BlobVerifier(node, store, fetcher, replicator);
    BlobKeeper keeper = new BlobKeeper(
        node, store, fetcher, replicator, verifier, references, client, forwarder::check);
    BlobServer server =
        new BlobServer(node, store, fetcher, replicator, verifier, keeper, client, rights);
    BlobService service =
        new BlobService(node, store, allocator, fetcher, replicator, forwarder, server);

    SiblingCopier siblings = new SiblingCopier(node, store, client, replicator);
    Consumer<BlobEntry> check = entry -> {
      siblings.check(entry);
      replicator.check(entry);
      forwarder.check(entry);
    };
    references.onReference(check);
    recent.forEach(references::recovered);
    contents.setPort(new ContentAdapter(node, store, references, keeper));
    store.policyChanged();
    store.all().forEach(check);
    DiskJournal disk = journal;
    if (disk != null) {
      disk.onBatch(references::added);
      vertx.setTimer(SWEEP_MILLIS, due -> checkStore(node, store, disk, references, verifier));
    }
    vertx.setPeriodic(SWEEP_MILLIS, due -> {
      siblings.recheck();
      if (sweeping.isComplete()) {
        sweeping = (node.isHub() ? references.discover() : Future.<Void>succeededFuture())
            .onFailure(reportUnlessClosed(node, store, "look for new files"))
            .transform(discovered -> store.size() > 0 ? sweeper.sweep() : Future.succeededFuture())
            .onFailure(reportUnlessClosed(node, store, "look for ended files"));
      }
    });
    Runnable removeHealthCheck =
        node.bus().health().add(HealthRegistry.Subject.WRITE, service::refusals);

    node.bus().onPolicyChange(() -> {
      store.policyChanged();
      sweeper.deleteCacheOfFormerAuthors();
      forwarder.retryRefused();
    });
    FileService.all(vertx).put(settings.node(), service);
    DownloadActivity.all(vertx).put(settings.node(), node.downloads());
    shutdown = () -> {
      DownloadActivity.all(vertx).remove(settings.node());
      FileService.all(vertx).remove(settings.node());
      removeHealthCheck.run();

      return service.stop().transform(stopped -> store.close());
    };
    peers.onEvent(event -> {
      rights.onEvent(event);
      forwarder.onEvent(event);
    });
    return Future.all(
        peers.handle(BlobId.REQUEST_TOPIC, server::handle),
        node.bus()
            .listen(
                node.bus().addresses().files(node.bus().jvm()),
                message -> heard(message, server, service))
            .completion());
  }

  /** Runs once, when the tables and the readers have started too. */
  private static void checkStore(
      BlobContext node,
      BlobStore store,
      DiskJournal journal,
      ReferenceTracker references,
      BlobVerifier verifier) {
    references.recoverEntries(journal).eventually(verifier::verifyCopies).onFailure(problem -> {
      if (!store.isClosed()) {
        node.failures().report("check the stored files", problem);
      }
    });
  }

  private static void heard(Message<BusRecord> message, BlobServer server, BlobService service) {
    Future<? extends BusRecord> reply;
    if (message.body() instanceof BlobMessage.SiblingRequest request) {
      reply =
          server.handle(request).map(answer -> DirectMessage.Handled.of(BlobCodec.encode(answer)));
    } else {
      reply = Future.succeededFuture(metrics(service.usageNow()));
    }
    reply.onComplete(
        answer -> NodeBus.answer(message, answer),
        problem -> NodeBus.fail(message, 0, BlobContext.describe(problem)));
  }

  private static RoleAnswer.RoleStats metrics(FileService.Usage usage) {
    return new RoleAnswer.RoleStats(
        Map.of(
            "max_bytes",
            usage.maxBytes(),
            "bytes",
            usage.usedBytes(),
            "known",
            usage.files(),
            "fetching",
            usage.fetching()),
        Map.of(
            "fetched_bytes",
            usage.fetchedBytes(),
            "served_bytes",
            usage.servedBytes(),
            "corrupt_chunks",
            usage.corruptChunks()));
  }

  @Override
  public Future<?> stop() {
    Future<?> stopped = shutdown
        .get()
        .onFailure(problem -> LoggerFactory.getLogger(BlobVerticle.class)
            .warn("{}: failed to close the file service", settings.node(), problem));
    return FutureLoops.awaitAtMost(vertx, stopped, STOP_MILLIS);
  }

  /** Work that a stop interrupts has not failed. The next start repeats it. */
  private static Handler<Throwable> reportUnlessClosed(
      BlobContext node, BlobStore store, String action) {
    return problem -> {
      if (!store.isClosed()) {
        node.failures().report(action, problem);
      }
    };
  }
}
