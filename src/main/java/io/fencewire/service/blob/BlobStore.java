package io.fencewire.service.blob;

import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.BlobId;
import io.fencewire.service.blob.BlobEntry.Content;
import io.fencewire.service.blob.BlobEntry.Integrity;
import io.fencewire.storage.file.FileKind;
import io.fencewire.storage.file.SnapshotFile;
import io.fencewire.storage.file.StorageDirectory;
import io.fencewire.storage.journal.ContentIndex;
import io.fencewire.storage.journal.ContentIndex.ContentMark;
import io.fencewire.storage.journal.ContentIndex.ContentState;
import io.fencewire.storage.journal.DiskJournal;
import io.fencewire.storage.journal.JournalRecord;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The entries of a node and their files. It saves what it is told, reports their facts to the {@link ContentIndex}, and {@link BlobAllocator} and {@link BlobSweeper} decide what is deleted. */
final class BlobStore {

  private static final Logger LOG = LoggerFactory.getLogger(BlobStore.class);
  private static final int SCAN_BYTES = 1 << 20;

  /** A file that its author delivers later than this is evicted by its arrival. That costs another save of its entry. */
  private static final long LATE_MILLIS = 1_000;

  private final BlobContext node;
  private final Callable<BlobVerticle.Scratch> scratchFactory;
  private final Map<BlobId, BlobEntry> entries = new LinkedHashMap<>();
  // The saves that have not begun. A change until then needs no further one.
  private final Map<BlobEntry, Promise<Void>> unsaved = new LinkedHashMap<>();
  private final Set<BlobEntry> awaited = new LinkedHashSet<>();
  private final Map<MessageId, BlobEntry> byMessage = new HashMap<>();
  private final StoreUsage usage;
  private final EntryQuota entryQuota;
  // The content whose entry is missing or damaged. It may be the only copy.
  private final Set<String> orphans = new HashSet<>();
  private BlobVerticle.@Nullable Scratch scratch;
  private @Nullable BlobEntry saving;
  private long latestArrivalMillis;
  private volatile boolean isClosed;

  BlobStore(BlobContext node, Callable<BlobVerticle.Scratch> scratchFactory) {
    this.node = node;
    this.scratchFactory = scratchFactory;
    this.usage = new StoreUsage();
    this.entryQuota = new EntryQuota(node.settings().storage());
  }

  /**
   * Reads the entries, and deletes the parts that a crash has left without one. Blocks, and runs before any other method.
   *
   * @return the last stored batches, whose entries a crash may have lost
   */
  List<JournalRecord> load(DiskJournal journal) throws IOException {
    Set<String> files = new TreeSet<>(journal.disk().names());
    Set<String> stems = new HashSet<>();
    for (String name : files) {
      BlobEntry entry = FileKind.BLOB_ENTRY.matches(name)
          ? journal.guard().snapshot(name).read(BlobEntry::decode)
          : null;
      if (entry != null) {
        stems.add(entry.stem);
        add(entry);
        entry.partBytes = files.contains(entry.stem + BlobFile.PARTIAL)
                && !files.contains(entry.stem + BlobFile.CONTENT)
            ? Math.min(entry.id.size(), journal.disk().size(entry.stem + BlobFile.PARTIAL))
            : entry.id.size();
        setContent(entry, contentOnDisk(journal.disk(), entry, files));
        if (entry.content != Content.COMPLETE && BlobFile.wasWhole(entry.stem, files::contains)) {
          entry.integrity = Integrity.DAMAGED;
        }
      }
    }
    for (String name : files) {
      String stem = name.replace(BlobFile.CONTENT, "");
      if (FileKind.BLOB_DATA.matches(name) && name.endsWith(BlobFile.CONTENT) && stems.add(stem)) {
        orphans.add(stem);
      }
    }
    for (String name : files) {
      if (name.endsWith(BlobUpload.SUFFIX)
          || (FileKind.BLOB_DATA.matches(name)
              && !stems.contains(name.substring(0, name.indexOf('.'))))) {
        journal.disk().delete(name);
      }
    }
    return stems.isEmpty() ? List.of() : journal.recover(SCAN_BYTES).newest();
  }

  /** A backup may lack one of the files, or have a short one. Such content counts as a part, which is verified before use. */
  private static Content contentOnDisk(StorageDirectory disk, BlobEntry entry, Set<String> files)
      throws IOException {
    String content = entry.stem + BlobFile.CONTENT;
    String hashes = entry.stem + BlobFile.HASHES;
    if (!files.contains(content)) {
      return files.contains(entry.stem + BlobFile.PARTIAL) ? Content.PARTIAL : Content.NONE;
    }
    disk.delete(entry.stem + BlobFile.PARTIAL);
    return files.contains(hashes)
            && disk.size(hashes) == new BlobLayout(entry.id.size()).hashBytes()
            && disk.size(content) == entry.id.size()
        ? Content.COMPLETE
        : Content.PARTIAL;
  }

  /** The directory. A temporary one is created on its first use. Blocks. */
  synchronized StorageDirectory disk() throws IOException {
    if (isClosed) {
      throw node.stopped();
    }
    DiskJournal journal = node.journal();
    if (journal != null) {
      return journal.disk();
    }
    if (scratch == null) {
      try {
        scratch = scratchFactory.call();
      } catch (Exception problem) {
        throw new IOException(
            "this node has no storage.directory, and can't create a temporary one: " + problem,
            problem);
      }
    }
    return scratch.disk();
  }

  /** Blocks. */
  BlobFile file(BlobEntry entry) throws IOException {
    return new BlobFile(disk(), entry);
  }

  /** Whether some content has no entry. It gets one when its id is looked up. */
  boolean hasOrphans() {
    return !orphans.isEmpty();
  }

  /** Deletes such content after a search has found no reference, as after a crash during a publish. Damage may have hidden one. */
  Future<Void> deleteOrphans(DiskJournal journal) {
    List<String> stems =
        journal.guard().damagedFiles().isEmpty() ? List.copyOf(orphans) : List.of();
    stems.forEach(orphans::remove);
    return node.inOrder(() -> {
      for (String stem : stems) {
        LOG.info(
            "{}: deleting {}{}, to which nothing refers",
            node.settings().node(),
            stem,
            BlobFile.CONTENT);
        BlobFile.delete(disk(), stem);
      }
    });
  }

  // Entries.

  @Nullable
  BlobEntry find(BlobId id) {
    return orphans.isEmpty() || !orphans.contains(new BlobEntry(id).stem)
        ? entries.get(id)
        : findOrAdd(id);
  }

  BlobEntry findOrAdd(BlobId id) {
    BlobEntry entry = entries.get(id);
    if (entry == null) {
      entry = new BlobEntry(id);
      entry.timeMillis = node.wallMillis();
      entry.usedAt = node.now();
      add(entry);
      if (orphans.remove(entry.stem)) {
        entry.isWanted = true;
        entry.hasLostReferences = true;
        setContent(entry, Content.COMPLETE);
        saveInBackground(entry);
      }
    }
    return entry;
  }

  private void add(BlobEntry entry) {
    entries.put(entry.id, entry);
    entryQuota.add(entry.id);
    entry.references.forEach(one -> byMessage.put(one.id(), entry));
    changed(entry);
  }

  /** Whether it has not been removed. */
  boolean has(BlobEntry entry) {
    return entry.equals(entries.get(entry.id));
  }

  /** The entry that a message is known to refer to; else null. */
  @Nullable
  BlobEntry find(MessageId message) {
    return byMessage.get(message);
  }

  /** Adds a reference, or completes one. Returns whether that is a change, which the caller has to save. */
  boolean addReference(BlobEntry entry, BlobEntry.Reference reference) {
    if (entry.references.size() == BlobEntry.REFERENCES_MAX
        && !entry.hasReference(reference.id())) {
      byMessage.remove(entry.references.get(0).id());
    }
    if (has(entry)) {
      byMessage.put(reference.id(), entry);
    }
    return entry.add(reference);
  }

  /** Why a file can have no new entry; null if it can, or has one. */
  @Nullable
  String entryRefusal(BlobId id) {
    return find(id) == null ? entryQuota.refusal(id) : null;
  }

  EntryQuota entryQuota() {
    return entryQuota;
  }

  /** Counts an entry again, and tells replication its facts. */
  void changed(BlobEntry entry) {
    if (has(entry)) {
      usage.update(entry, true);
      if (entry.arrivalMillis() > latestArrivalMillis
          && entry.arrivalMillis() <= node.wallMillis() + BlobRetentionPolicy.CLOCK_STEP_MILLIS) {
        latestArrivalMillis = entry.arrivalMillis();
      }
      ContentState state = entry.state(node.settings().storage().fileBytes(), node.policy());
      entry.messages().forEach((log, numbers) -> report(entry, log, numbers, state));
    }
  }

  /** A removed member is no source. Revoked content is not fetched, so it is not missing, until the owner approves it. */
  void policyChanged() {
    entries.values().forEach(entry -> entry.holders.removeIf(node::isRemoved));
    all().stream()
        .filter(entry -> entry.isWanted && entry.content != Content.COMPLETE)
        .forEach(this::changed);
  }

  private void report(BlobEntry entry, LogId log, RangeSet numbers, ContentState state) {
    Set<ContentMark> marks = EnumSet.allOf(ContentMark.class);
    marks.removeIf(mark -> !switch (mark) {
      case PUBLISHED -> entry.isPublished && log.author().equals(node.self());
      case AT_SIBLING -> entry.isAtSibling;
      case PINNED -> entry.isPinned;
      case REFUSED -> entry.isRefused && state == ContentState.MISSING;
      case EVICTED_AT_HUB -> entry.isKnownAsEvicted() && entry.content != Content.COMPLETE;
    });
    node.contents().set(log, numbers, new ContentIndex.ContentFacts(state, marks));
  }

  /** Its author delivers or publishes it, so its age counts from its arrival, even if the clock was set back. Returns whether the caller has to save it. */
  boolean noteArrival(BlobEntry entry) {
    if (entry.deliveredMillis > entry.timeMillis) {
      return false;
    }
    long wall = node.wallMillis();
    if (latestArrivalMillis > wall + BlobRetentionPolicy.CLOCK_STEP_MILLIS) {
      latestArrivalMillis = wall;
    }
    long arrival = latestArrivalMillis > wall + LATE_MILLIS
        ? latestArrivalMillis + 1
        : entry.content == Content.COMPLETE && entry.verifiedMillis > 0
            ? entry.verifiedMillis
            : wall;
    boolean isLate = arrival - entry.timeMillis > LATE_MILLIS;
    entry.deliveredMillis =
        isLate ? arrival : entry.timeMillis + 1; // a repeated question changes nothing
    latestArrivalMillis = Math.max(latestArrivalMillis, entry.deliveredMillis);
    return isLate;
  }

  StoreUsage usage() {
    return usage;
  }

  private void drop(BlobEntry entry) {
    if (entry.isHeld && entry.holders.isEmpty() && !entry.references.isEmpty()) {
      node.failures()
          .report("pass a device's file to a hub", entry.id + " is deleted before a hub had it");
    }
    entry.drop();
  }

  /** A copy of the list of all entries. */
  List<BlobEntry> all() {
    return List.copyOf(entries.values());
  }

  int size() {
    return entries.size();
  }

  long usedBytes() {
    return usage.total().usedBytes();
  }

  void setContent(BlobEntry entry, Content content) {
    if (has(entry)) {
      if (entry.content == Content.COMPLETE) {
        entry.integrity = content == Content.PARTIAL ? Integrity.DAMAGED : Integrity.UNCHECKED;
      }
      entry.partBytes = content == Content.PARTIAL && entry.content == Content.COMPLETE
          ? entry.id.size()
          : content == Content.NONE ? 0 : entry.partBytes;
      entry.content = content;
      changed(entry);
    }
  }

  /** All its pieces have just been hashed and fsynced. */
  void setVerified(BlobEntry entry) {
    setContent(entry, Content.COMPLETE);
    entry.integrity = Integrity.INTACT;
    entry.verifiedMillis = node.wallMillis();
    entry.isNotFound = false;
    changed(entry);
  }

  boolean isClosed() {
    return isClosed;
  }

  /** Keeps an entry and its content until {@link #release}. */
  void acquire(BlobEntry entry) {
    entry.users++;
  }

  void release(BlobEntry entry) {
    entry.usedAt = node.now();
    if (--entry.users == 0
        && entry.references.isEmpty()
        && entry.content == Content.NONE
        && !entry.isWanted) {
      removeInBackground(entry);
    }
  }

  /** Saves an entry for a transfer that waits. That comes before a burst of new references, each of which needs an fsync. */
  Future<Void> save(BlobEntry entry) {
    if (node.journal() == null) {
      changed(entry);
      return Future.succeededFuture();
    }
    awaited.add(entry);
    return enqueue(entry);
  }

  /** Saves an entry as it is when its turn comes. The directory's guard retries a failure, and health shows it. */
  void saveInBackground(BlobEntry entry) {
    if (node.journal() != null) {
      enqueue(entry)
          .onFailure(problem -> node.failures().report("save the entry of a file", problem));
    } else {
      changed(entry);
    }
  }

  private Future<Void> enqueue(BlobEntry entry) {
    entry.isSaved = false;
    changed(entry);
    Future<Void> saved =
        unsaved.computeIfAbsent(entry, same -> Promise.promise()).future();
    saveNext();
    return saved;
  }

  /** Whether a save of this entry waits or runs. */
  boolean isSaving(BlobEntry entry) {
    return entry.equals(saving) || unsaved.containsKey(entry);
  }

  private void saveNext() {
    if (saving != null || unsaved.isEmpty()) {
      return;
    }
    BlobEntry entry =
        (awaited.isEmpty() ? unsaved.keySet() : awaited).iterator().next();
    awaited.remove(entry);
    Promise<Void> saved = Objects.requireNonNull(unsaved.remove(entry));
    byte[] content = has(entry) ? entry.encode() : null;
    saving = entry;
    node.inOrder(() -> {
          if (content != null && !isClosed) {
            snapshot(entry.fileName()).writeOrKeep(content);
          }
        })
        .onComplete(end -> {
          saving = null;
          entry.isSaved = end.succeeded() && !unsaved.containsKey(entry);
          changed(entry);
          saveNext();
          saved.handle(end);
        });
  }

  private SnapshotFile snapshot(String name) {
    return Objects.requireNonNull(node.journal()).guard().snapshot(name);
  }

  /** Deletes an entry's content, and fetches it no more. The entry stays while its messages do. */
  Future<Void> evict(BlobEntry entry) {
    drop(entry);
    setContent(entry, Content.NONE);
    // The deletion comes first, because a full disk can't save the entry.
    return node.inOrder(() -> file(entry).delete()).onSuccess(deleted -> saveInBackground(entry));
  }

  /** Deletes an entry and its content. */
  Future<Void> remove(BlobEntry entry) {
    boolean hasContent = entry.content != Content.NONE;
    ContentState unfetched =
        entry.lacksRoom && !entry.isWanted ? ContentState.TOO_OLD : ContentState.UNWANTED;
    drop(entry);
    setContent(entry, Content.NONE);
    if (!entries.remove(entry.id, entry)) {
      return Future.succeededFuture();
    }
    usage.update(entry, false);
    entryQuota.remove(entry.id);
    entry
        .messages()
        .forEach((log, numbers) ->
            report(entry, log, numbers, entry.isEvicted ? entry.evictedState() : unfetched));
    DiskJournal journal = node.journal();
    entry.messages().keys().stream()
        .filter(log -> journal != null && journal.storedMessages(log).isEmpty())
        .forEach(node.contents()::forget);
    entry.references.forEach(one -> byMessage.remove(one.id(), entry));
    return node.inOrder(() -> {
      if (hasContent || node.journal() != null) {
        file(entry).delete();
      }
      if (node.journal() != null) {
        snapshot(entry.fileName()).delete();
      }
    });
  }

  /** The same without a wait. The next start deletes what a failure leaves. */
  void removeInBackground(BlobEntry entry) {
    remove(entry).onFailure(problem -> {
      if (!isClosed) {
        node.failures().report("delete a file's content", problem);
      }
    });
  }

  /** Finishes the saves, and deletes a temporary directory. */
  Future<Void> close() {
    long uncopied = entries.values().stream()
        .filter(one -> one.isPublished && one.isOnlyCopy() && !one.references.isEmpty())
        .count();
    if (node.journal() == null && uncopied > 0) {
      LOG.warn(
          "{}: deleting {} published files of which no node has confirmed a copy; call flush before the close, or set storage.directory",
          node.settings().node(),
          uncopied);
    }
    return Future.join(unsaved.values().stream().map(Promise::future).toList())
        .transform(saved -> node.inOrder(this::closeDisk));
  }

  private synchronized void closeDisk() throws IOException {
    isClosed = true;
    if (scratch != null) {
      scratch.close();
    }
  }
}
