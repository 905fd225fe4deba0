package io.fencewire.app.check;

import io.fencewire.app.admin.AdminTokenFile;
import io.fencewire.app.admin.ScopedTokenFile;
import io.fencewire.app.check.FileFinding.Severity;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.service.blob.BlobCheck;
import io.fencewire.service.members.MembershipFile;
import io.fencewire.service.members.MembershipReader;
import io.fencewire.service.members.OwnerStore;
import io.fencewire.service.reader.ReaderDirectory;
import io.fencewire.service.table.TableReader;
import io.fencewire.storage.file.AppendFile;
import io.fencewire.storage.file.DamageHandler;
import io.fencewire.storage.file.DirectoryGuard;
import io.fencewire.storage.file.DirectoryVersion;
import io.fencewire.storage.file.FileKind;
import io.fencewire.storage.file.NewerFormatException;
import io.fencewire.storage.file.Quarantine;
import io.fencewire.storage.file.SnapshotFile;
import io.fencewire.storage.file.StorageDirectory;
import io.fencewire.storage.journal.JournalCheck;
import io.fencewire.storage.journal.ReaderName;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the files of one directory with the node's own readers, and collects what they report. It blocks. */
final class DirectoryCheck implements DamageHandler {
  private final Path path;
  private final StorageDirectory disk;
  private final List<Report> reports = new ArrayList<>();
  private final Map<String, Set<String>> topics = new HashMap<>();
  private final List<ReaderName> readers = new ArrayList<>();

  private record Report(String name, Severity severity, String problem, String consequence) {}

  private interface Step {
    void run() throws IOException;
  }

  DirectoryCheck(Path path) {
    this.path = path;
    this.disk = StorageDirectory.readOnly(path);
  }

  /** Checks these files, and gives the listener each that is done. */
  List<FileFinding> run(List<String> names, Consumer<String> listener) throws IOException {
    DirectoryGuard guard = DirectoryGuard.reportingTo(this, disk);
    attempt(DirectoryVersion.NAME, "", () -> DirectoryVersion.read(guard));
    if (reports.stream()
        .noneMatch(
            report -> report.severity == Severity.NEWER)) { // else any file may mean something else
      JournalCheck journal = new JournalCheck(disk, guard, this::affects);
      for (String name :
          names.stream().sorted(Comparator.comparingInt(DirectoryCheck::phase)).toList()) {
        attempt(name, "", () -> check(name, guard, journal));
        listener.accept(name);
      }
      checkReaders(new ReaderDirectory(disk, guard));
      findMissing(names);
    }
    return reports.stream().map(this::finding).toList();
  }

  /** Reports the keys and the membership that other files have outlived. */
  private void findMissing(List<String> names) {
    boolean isOwner = names.stream().anyMatch(FileKind.HISTORY::matches);
    if (!disk.has(MembershipFile.NAME)
        && (isOwner || names.stream().anyMatch(FileKind.NODES::matches))) {
      damaged(MembershipFile.NAME, "it is missing");
    }
    if (isOwner && !disk.has(OwnerStore.OWNER_KEY)) {
      reports.add(new Report(
          OwnerStore.OWNER_KEY,
          Severity.DAMAGED,
          "it is missing",
          "restore it, or recover with the root key"));
    }
    for (String name : names) {
      String key = name.replaceFirst("\\.starts$", "");
      if (key.endsWith(".key") && !disk.has(key)) {
        reports.add(new Report(
            key,
            Severity.DAMAGED,
            "it is missing",
            "the node loses its identity, and a member needs an invitation"));
      }
    }
  }

  /** The order that {@link JournalCheck} needs. */
  private static int phase(String name) {
    return FileKind.SEGMENT.matches(name) ? 0 : FileKind.INDEX.matches(name) ? 2 : 1;
  }

  private void check(String name, DirectoryGuard guard, JournalCheck journal) throws IOException {
    FileKind kind = FileKind.of(name);
    if (kind == null) {
      checkOther(name);
      return;
    }
    Step step = switch (kind) {
      case SEGMENT -> () -> journal.checkSegment(name);
      case INDEX -> () -> journal.checkIndex(name);
      case SEGMENT_LIST -> journal::checkList;
      case STORE_STATE -> journal::checkState;
      case LOG_ENDS -> journal::checkEnds;
      case BLOB_ENTRY -> () -> affects(name, BlobCheck.run(disk, guard, name));
      case BLOB_DATA -> () -> BlobCheck.checkEntry(disk, guard, name);
      case BLOB_LOSSES, COPIES, BACKLOG, REVOKED, RESUME, NODES, PROFILES, HUBS, HISTORY ->
        guard.snapshot(name)::readBytes;
      case DELTA, DEVICES, LEDGER -> () -> new AppendFile(disk, guard, name).read(record -> {});
      case TABLE -> () -> checkTable(name, guard);
      case MEMBERSHIP ->
        () -> MembershipReader.check(
            guard, Ed25519Identity.KEY_FORM.create(new SecureRandom())::verify);
      // These are read with the file that they belong to, or have no content.
      case OFFSETS, CURSOR, LETTERS, TABLE_CHANGES, MANIFEST, VERSION, MEMBER_MARKER -> () -> {};
    };
    step.run();
  }

  private void checkTable(String name, DirectoryGuard guard) throws IOException {
    String topic = TableReader.topicOf(disk.readAll(name));
    affects(name, topic);
    affects(TableReader.changeFile(name), topic);
    new TableReader(disk, guard).check(name);
  }

  private void checkOther(String name) throws IOException {
    String original = Quarantine.originalOf(name);
    if (original != null || TextFileKind.isSetAside(name)) {
      reports.add(new Report(
          name,
          Severity.SET_ASIDE,
          "a node has found this damage",
          "health shows it until you delete this file"));
      if (original != null && FileKind.TABLE.matches(original)) {
        affects(name, TableReader.topicOf(disk.readAll(name)));
      }
      return;
    }
    if (ScopedTokenFile.matches(path.resolve(name))) {
      attempt(name, "the admin port accepts no scoped token", () -> {
        if (ScopedTokenFile.isNewer(path.resolve(name))) {
          throw new NewerFormatException("a newer release has written " + name);
        }
        ScopedTokenFile.check(path.resolve(name));
      });
      return;
    }
    if (AdminTokenFile.matches(path.resolve(name))) {
      attempt(
          name,
          "a node with an admin port does not start; delete the file, and it creates a new token",
          () -> AdminTokenFile.read(path.resolve(name)));
      return;
    }
    TextFileKind kind = TextFileKind.of(path.resolve(name));
    if (kind != null) {
      attempt(
          name,
          kind.consequence,
          () -> kind.check(path.resolve(name), warning -> outdated(name, "it " + warning)));
    }
  }

  private void checkReaders(ReaderDirectory directory) throws IOException {
    for (String file : directory.offsetFiles()) {
      attempt(file, "", () -> {
        Stream.ofNullable(ReaderDirectory.nameOf(disk, file)).forEach(readers::add);
        directory.check(file);
      });
    }
  }

  /** One unreadable file does not end the check. */
  private void attempt(String name, String consequence, Step step) {
    try {
      step.run();
    } catch (NewerFormatException newer) {
      reports.add(new Report(name, Severity.NEWER, String.valueOf(newer.getMessage()), ""));
    } catch (FileSystemException unreadable) {
      reports.add(new Report(name, Severity.DAMAGED, "it can't be read: " + unreadable, ""));
    } catch (IOException | IllegalArgumentException damage) {
      reports.add(
          new Report(name, Severity.DAMAGED, String.valueOf(damage.getMessage()), consequence));
    }
  }

  private void affects(String name, @Nullable String topic) {
    if (topic != null && !TopicMessage.isInternal(topic)) {
      topics.computeIfAbsent(name, none -> new TreeSet<>()).add(topic);
    }
  }

  private FileFinding finding(Report report) {
    Set<String> named = topics.getOrDefault(report.name, new TreeSet<>());
    String original = Objects.requireNonNullElse(Quarantine.originalOf(report.name), report.name);
    List<ReaderName> affected = List.of();
    if (ReaderDirectory.isReaderFile(original)) {
      affected =
          readers.stream().filter(reader -> original.startsWith(reader.stem())).toList();
      affected.forEach(reader -> named.add(TopicSelector.text(reader.topic())));
    } else if (!FileKind.TABLE.matches(original) && !FileKind.TABLE_CHANGES.matches(original)) {
      affected = readers.stream()
          .filter(reader -> named.stream().anyMatch(TopicSelector.of(reader.topic())::matches))
          .toList();
    }
    return new FileFinding(
        path.resolve(report.name),
        report.severity,
        report.problem,
        report.consequence,
        List.copyOf(named),
        affected);
  }

  @Override
  public void damaged(String name, String problem) {
    reports.add(new Report(
        name,
        Severity.DAMAGED,
        problem,
        problem.equals(SnapshotFile.REPAIRED)
            ? "the next start repairs it"
            : Objects.requireNonNull(FileKind.of(name)).consequence()));
  }

  @Override
  public void unusable(String name, String problem) {
    damaged(name, problem);
  }

  @Override
  public void outdated(String name, String problem) {
    reports.add(new Report(name, Severity.NOTE, problem, ""));
  }
}
