package io.fencewire.app.admin;

import io.fencewire.api.FileReference;
import io.fencewire.api.FileStatus;
import io.fencewire.common.EnumNames;
import io.fencewire.common.Sha256;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One page of files: the node's own list, merged with replayed references. It holds no more references than it shows. */
final class FileListPage {
  private static final int CURSOR_BYTES = 16;

  private final Map<Content, FileStatus> local = new HashMap<>();
  private final TreeMap<String, Entry> entries = new TreeMap<>();
  private final String after;
  private final int most;
  private boolean isAll = true;

  private record Content(String topic, String hash, String author, long size) {
    private static Content of(String topic, FileReference file) {
      return new Content(topic, file.hash(), file.author().toString(), file.size());
    }
  }

  /** The same content may be published under several names. */
  private record Entry(Content content, String name, Instant time) {
    private String cursor() {
      String all = JsonArray.of(content.topic, content.hash, content.author, content.size, name)
          .encode();
      return HexFormat.of()
          .formatHex(Sha256.of(all.getBytes(StandardCharsets.UTF_8)), 0, CURSOR_BYTES);
    }
  }

  /** The page after a cursor. The cursors are in an order that no transfer changes. */
  FileListPage(String after, int most) {
    this.after = after;
    this.most = most;
  }

  /** The first of the node's own files: the running transfers, then those with a problem, then the newest. */
  static JsonObject activeFirst(List<FileStatus> newestFirst, int most) {
    List<JsonObject> files = newestFirst.stream()
        .sorted(Comparator.comparingInt(FileListPage::rank))
        .limit(most)
        .map(status -> json(entry(status), status))
        .toList();
    return JsonObject.of("files", new JsonArray(files), "isAll", newestFirst.size() <= most);
  }

  private static int rank(FileStatus status) {
    if (status.state() == FileStatus.State.FETCHING) {
      return 0;
    }
    if (!status.problem().isEmpty()) {
      return 1;
    }
    return status.isUploading() || status.state() == FileStatus.State.WAITING ? 2 : 3;
  }

  /** Adds a replayed reference. */
  void add(String topic, FileReference file, Instant time) {
    Entry entry = new Entry(Content.of(topic, file), file.name(), time);
    String cursor = entry.cursor();
    Entry known = entries.get(cursor);
    if (known == null || known.time.isBefore(time)) {
      put(cursor, entry);
    }
  }

  private void put(String cursor, Entry entry) {
    if (cursor.compareTo(after) > 0) {
      entries.put(cursor, entry);
    }
    if (entries.size() > most) {
      entries.pollLastEntry();
      isAll = false;
    }
  }

  /** Adds the node's own list, and returns the page. */
  JsonObject merge(List<FileStatus> own) {
    for (FileStatus status : own) {
      Entry entry = entry(status);
      local.put(entry.content, status);
      String cursor = entry.cursor();
      put(cursor, entries.getOrDefault(cursor, entry));
    }
    JsonArray files = new JsonArray();
    entries.forEach(
        (cursor, entry) -> files.add(json(entry, local.get(entry.content)).put("cursor", cursor)));
    return JsonObject.of("files", files, "isAll", isAll);
  }

  private static Entry entry(FileStatus status) {
    FileReference file = status.reference();
    return new Entry(Content.of(status.topic(), file), file.name(), status.time());
  }

  private static JsonObject json(Entry entry, @Nullable FileStatus status) {
    JsonObject sources = new JsonObject();
    if (status != null) {
      status.sources().forEach((peer, bytes) -> sources.put(peer.toString(), bytes));
    }
    return new JsonObject()
        .put("topic", entry.content.topic)
        .put("name", entry.name)
        .put("size", entry.content.size)
        .put("hash", entry.content.hash)
        .put("author", entry.content.author)
        .put("time", entry.time.toString())
        .put("state", EnumNames.of(status == null ? FileStatus.State.ABSENT : status.state()))
        .put("storedBytes", status == null ? 0 : status.storedBytes())
        .put("copies", status == null ? 0 : status.copies())
        .put("isUploading", status != null && status.isUploading())
        .put("sources", sources)
        .put("problem", status == null ? "" : status.problem());
  }
}
