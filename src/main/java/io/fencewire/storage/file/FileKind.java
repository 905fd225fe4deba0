package io.fencewire.storage.file;

import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Each kind of file in a storage or membership directory, and what its damage means.
 * docs/internals/formats.md has the formats.
 */
public enum FileKind {
  /** Messages. */
  SEGMENT(
      "\\p{Nd}{19}-(wanted|others|fetched)\\.log",
      "fwjournl",
      Layout.SEGMENT,
      "unreadable messages are fetched again, or become a gap"),
  /** A segment's index. */
  INDEX(
      "\\p{Nd}{19}-(wanted|others|fetched)\\.idx",
      "fwsegidx",
      Layout.OTHER,
      "it is rebuilt from its segment"),
  /** The segments at the last clean stop. */
  SEGMENT_LIST(
      "segments\\.state",
      "fwseglst",
      Layout.SNAPSHOT,
      "a segment that is missing with its index is not noticed"),
  /** The store's id, floors and verdicts. */
  STORE_STATE(
      "store\\.state",
      "fwstates",
      Layout.RECORDS,
      "purged messages may be fetched again, and partly refused batches may become a gap"),
  /** The last batches of evicted logs. */
  LOG_ENDS(
      "ends\\.state",
      "fwlogend",
      Layout.RECORDS,
      "a reader that is behind may get no gap for evicted messages"),
  /** Other nodes' acknowledgements. */
  COPIES(
      "copies\\.state",
      "fwcopies",
      Layout.SNAPSHOT,
      "the replicas are asked for their copies again"),
  /** The offsets that readers have reported. */
  BACKLOG(
      "backlog\\.state",
      "fwbacklg",
      Layout.SNAPSHOT,
      "nothing is freed until the readers report again"),
  /** The ids of revoked messages. */
  REVOKED(
      "revoked\\.state",
      "fwrevoke",
      Layout.SNAPSHOT,
      "consumer groups learn only of the revoked messages that are still stored"),
  /** Resume marks. */
  RESUME("resume\\.state", "fwresume", Layout.SNAPSHOT, "a resume by message id repeats messages"),
  /** What has changed since one of the files with an entry for each log was written whole. */
  DELTA(
      "(copies|backlog|resume)\\.delta",
      "fwdeltas",
      Layout.RECORDS,
      "the node starts from an older state, so it asks again or repeats more"),
  /** A hub's device list. */
  DEVICES(
      "devices\\.state",
      "fwdevice",
      Layout.RECORDS,
      "devices that only this hub has seen are missing from its list until they connect again"),
  /** An enroller's codes and grants. */
  LEDGER(
      "[0-9a-f]{64}\\.ledger",
      "fwledger",
      Layout.RECORDS,
      "its enroller grants no further name; retire it, and add another"),
  /** A reader's offsets. */
  OFFSETS(
      "[0-9a-f]{32}\\.reader",
      "fwreader",
      Layout.OTHER,
      "the reader may repeat messages, and skips none"),
  /** A reader's start, gaps and attempts. */
  CURSOR(
      "[0-9a-f]{32}\\.cursor",
      "fwcursor",
      Layout.SNAPSHOT,
      "the reader may forget its gaps, and get messages from before its start"),
  /** A reader's dead letters. */
  LETTERS(
      "[0-9a-f]{32}\\.letters",
      "fwletter",
      Layout.RECORDS,
      "the reader goes back to the messages of lost dead letters"),
  /** A table's snapshot. */
  TABLE(
      "[0-9a-f-]{32,}\\.table",
      "fwtables",
      Layout.SNAPSHOT,
      "the table keeps its intact values, and fetches the others from logs and other nodes"),
  /** A table's changes since its snapshot. */
  TABLE_CHANGES(
      "[0-9a-f-]{32,}\\.changes",
      "fwchange",
      Layout.RECORDS,
      "the table reads its latest changes again from logs and other nodes"),
  /** What the node knows of a published file. */
  BLOB_ENTRY(
      "[0-9a-f]{32}\\.blob", "fwblobid", Layout.SNAPSHOT, "it is rebuilt from the file's message"),
  /** A published file's content, whole or in part, or the hashes of its chunks. */
  BLOB_DATA(
      "[0-9a-f]{32}\\.(content|partial|hashes)",
      "",
      Layout.OTHER,
      "no damaged byte is delivered, and the damaged chunks are fetched again"),
  /** How many own files were deleted without a copy. */
  BLOB_LOSSES(
      "blobs\\.state",
      "fwbloblo",
      Layout.SNAPSHOT,
      "a flush does not report the files that were deleted without a copy"),
  /** The oldest release that may open the directory. */
  VERSION("directory\\.version", "fwdirver", Layout.SNAPSHOT, "it is written again"),
  /** An empty file that marks a member's directory. */
  MEMBER_MARKER("private", "", Layout.OTHER, "it is written again"),
  /** A member's network and policy. */
  MEMBERSHIP(
      "membership",
      "fwmember",
      Layout.SNAPSHOT,
      "restore it from a backup. Without one, a node joins again if you delete the file and set a new network.invitation, and an owner recovers with the root key"),
  /** A manifest, named by its hash. */
  MANIFEST(
      "[0-9a-f]{64}\\.manifest", "", Layout.OTHER, "it is fetched again, and replays wait for it"),
  /** The nodes that a member has met. */
  NODES(
      "nodes",
      "fwmnodes",
      Layout.SNAPSHOT,
      "a removal may overlook replicas that have not connected since"),
  /** The profiles of those nodes. */
  PROFILES(
      "profiles",
      "fwprofil",
      Layout.SNAPSHOT,
      "a removal asks more nodes until they have connected again"),
  /** The hubs that a member knows. */
  HUBS(
      "hubs",
      "fwhublst",
      Layout.SNAPSHOT,
      "the node dials only its bootstrap addresses until a peer has reported the hubs again"),
  /** What an owner has signed. */
  HISTORY(
      "history",
      "fwsigned",
      Layout.SNAPSHOT,
      "restore the directory, or recover with the root key");

  /** How the bytes of a file are checked. */
  public enum Layout {
    /** A {@link SnapshotFile}, with one checksum at its end. */
    SNAPSHOT,
    /** An {@link AppendFile}, with a checksum for each record. */
    RECORDS,
    /** A header with a checksum, and records that are too many to read at once. */
    SEGMENT,
    /** No checksum covers a format number. */
    OTHER
  }

  private final Pattern names;
  private final String magic;
  private final Layout layout;
  private final String consequence;

  FileKind(String names, String magic, Layout layout, String consequence) {
    this.names = Pattern.compile(names);
    this.magic = magic;
    this.layout = layout;
    this.consequence = consequence;
  }

  /** The kind of the file with this name; null if it is not one of ours. */
  public static @Nullable FileKind of(String name) {
    return Stream.of(values()).filter(kind -> kind.matches(name)).findFirst().orElse(null);
  }

  /** Whether a file of this name is of this kind. */
  public boolean matches(String name) {
    return names.matcher(name).matches();
  }

  /** The eight letters that name its format; empty if it has none. */
  public String magic() {
    return magic;
  }

  public Layout layout() {
    return layout;
  }

  /** What follows from damage, for an operator. */
  public String consequence() {
    return consequence;
  }

  /** Whether going on without the file could admit a removed member. */
  boolean failsClosed() {
    return this == MEMBERSHIP || this == HISTORY;
  }

  /** Whether a damaged file stays in place, until its intact parts replace it. */
  boolean isSalvaged() {
    return this == TABLE;
  }
}
