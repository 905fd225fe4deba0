package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.common.EnumNames;
import io.fencewire.peer.MessageId;
import io.fencewire.storage.journal.SimFolder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * What the disk of a {@link PresetHost} has stored whole, and when. It reads the segments and the
 * {@code .content} files, as docs/internals/formats.md describes them, and asks no node.
 */
final class DiskHistory {
  private static final String CONTENT = ".content";

  final SimFolder folder;

  private final World world;
  private final PresetHost host;
  private final PublicationLedger ledger;
  private final Map<MessageId, List<Copy>> messages = new HashMap<>();
  private final Map<Integer, List<Copy>> contents = new HashMap<>();
  private final Map<String, Integer> contentSerials = new HashMap<>();
  private Set<MessageId> presentMessages = Set.of();
  private Set<Integer> presentContents = Set.of();
  private long bytes;
  private long replacedAt = -1;
  // The deletions that the last backup remembers, and those that the disk has got back from one.
  private LongPredicate inBackup = time -> false;
  private LongPredicate restored = time -> false;
  private boolean hasEvicted;
  private boolean isScanDue;
  private boolean isAbandoned;

  /** What has become of a copy. */
  enum Fate {
    /** It is on the disk. */
    PRESENT,
    /** The node has deleted it, or had not made it durable before a power cut. */
    DELETED,
    /** A restore has taken the disk back to a time before it. */
    ROLLED_BACK,
    /** It was lost with the whole directory or machine. */
    DESTROYED
  }

  /**
   * One stay of a message or a file on this disk.
   *
   * @param groups those that the node had when the stay began
   * @param until {@code Long.MAX_VALUE} while it is present
   */
  record Copy(PresetHost host, Set<String> groups, long since, long until, Fate fate) {
    boolean isPresent() {
      return fate == Fate.PRESENT;
    }

    /** Whether a fault of the machine has ended it. */
    boolean isLost() {
      return fate == Fate.ROLLED_BACK || fate == Fate.DESTROYED;
    }

    @Override
    public String toString() {
      return "%s from %d s%s"
          .formatted(
              host,
              since / SECOND,
              isPresent() ? "" : ", " + EnumNames.of(fate) + " at " + until / SECOND + " s");
    }
  }

  DiskHistory(World world, PresetHost host, PublicationLedger ledger) {
    this.world = world;
    this.host = host;
    this.ledger = ledger;
    this.folder = new SimFolder(world::now, batch -> changed(), batch -> changed());
    folder.onNameChange(name -> {
      if (name.endsWith(CONTENT)) {
        contentSerials.remove(name);
        changed();
      }
    });
  }

  /** Each stay of an accepted message, or of a file's reference together with all of its content. */
  List<Copy> copies(Publication item) {
    List<Copy> references = references(item);
    if (!item.topic.hasFiles || references.isEmpty()) {
      return references;
    }
    List<Copy> whole = new ArrayList<>();
    for (Copy content : contents(item)) {
      for (Copy reference : references) {
        Copy later = content.since > reference.since ? content : reference;
        Copy shorter = content.until < reference.until ? content : reference;
        if (later.since < shorter.until) {
          whole.add(new Copy(host, later.groups, later.since, shorter.until, shorter.fate));
        } else if (shorter.fate == Fate.DELETED) {
          // Retention has deleted the one while the other was on its way.
          whole.add(new Copy(host, shorter.groups, later.since, later.since, Fate.DELETED));
        }
      }
    }
    return whole;
  }

  /** Each stay of an accepted message, or of a file's reference alone. */
  List<Copy> references(Publication item) {
    return messages.getOrDefault(item.id(), List.of());
  }

  /** Each stay of all of a file's content, with or without its reference. */
  List<Copy> contents(Publication item) {
    return contents.getOrDefault(item.serial, List.of());
  }

  /** Whether it has all of this now. */
  boolean has(Publication item) {
    return hasReference(item) && (!item.topic.hasFiles || presentContents.contains(item.serial));
  }

  /** Whether it has this message now, or this file's reference. */
  boolean hasReference(Publication item) {
    return presentMessages.contains(item.id());
  }

  /** Whether its node has deleted this message, or this file's reference or content, as far as its present disk remembers. */
  boolean hasEvicted(Publication item) {
    return Stream.concat(references(item).stream(), contents(item).stream())
        .anyMatch(copy -> copy.fate == Fate.DELETED && remembered().test(copy.until));
  }

  /** Whether its node has deleted anything, or has stored so many bytes of messages and content. */
  boolean isFilled(long limit) {
    return hasEvicted || bytes >= limit;
  }

  /** When it was last wiped or restored; negative if never. */
  long replacedAt() {
    return replacedAt;
  }

  void cutPower() {
    replace(() -> folder.cutPower(world.generator()), Fate.DELETED);
  }

  void wipe() {
    replace(folder::lose, Fate.DESTROYED);
    hasEvicted = false;
  }

  private LongPredicate remembered() {
    long since = replacedAt;
    return restored.or(time -> time > since);
  }

  void backUp() {
    long now = world.now();
    inBackup = remembered().and(time -> time < now);
    folder.backUp(world.generator());
  }

  void restore() {
    replace(folder::restore, Fate.ROLLED_BACK);
    restored = inBackup;
  }

  /** From now on the disk counts as empty, whatever its node does. */
  void abandon() {
    replace(() -> isAbandoned = true, Fate.DESTROYED);
  }

  private void replace(Runnable change, Fate fate) {
    scan(Fate.DELETED);
    restored = fate == Fate.DELETED ? restored : time -> false;
    replacedAt = fate == Fate.DELETED ? replacedAt : world.now();
    change.run();
    contentSerials.clear();
    scan(fate);
  }

  /** It scans after the node's task, because a task may move a message from one file to another. */
  private void changed() {
    if (!isScanDue) {
      isScanDue = true;
      world.after(0, () -> {
        isScanDue = false;
        scan(Fate.DELETED);
      });
    }
  }

  private void scan(Fate ofMissing) {
    Set<MessageId> foundMessages = new HashSet<>();
    Set<Integer> foundContents = new HashSet<>();
    bytes = 0;
    if (!isAbandoned) {
      for (SimFolder.BatchRecord record : folder.records()) {
        foundMessages.addAll(MessageLedger.ids(record.batch()));
        bytes += record.length();
      }
      for (String name : folder.names()) {
        Publication file = name.endsWith(CONTENT)
            ? ledger.find(contentSerials.computeIfAbsent(name, this::verify))
            : null;
        if (file != null) {
          foundContents.add(file.serial);
          bytes += file.size;
        }
      }
    }
    update(messages, presentMessages, foundMessages, ofMissing);
    update(contents, presentContents, foundContents, ofMissing);
    presentMessages = foundMessages;
    presentContents = foundContents;
  }

  /** The serial number of the file whose content this is, byte for byte; else -1. */
  private int verify(String name) {
    byte[] content = folder.read(name);
    Publication file = ledger.find(Publication.serialOf(content));
    return file != null && Arrays.equals(content, file.content()) ? file.serial : -1;
  }

  private <K> void update(Map<K, List<Copy>> stays, Set<K> before, Set<K> found, Fate ofMissing) {
    for (K key : found) {
      if (!before.contains(key)) {
        stays
            .computeIfAbsent(key, none -> new ArrayList<>())
            .add(new Copy(host, host.runningGroups(), world.now(), Long.MAX_VALUE, Fate.PRESENT));
      }
    }
    for (K key : before) {
      if (!found.contains(key)) {
        List<Copy> all = Objects.requireNonNull(stays.get(key));
        Copy last = all.remove(all.size() - 1);
        all.add(new Copy(host, last.groups, last.since, world.now(), ofMissing));
        hasEvicted |= ofMissing == Fate.DELETED;
      }
    }
  }
}
