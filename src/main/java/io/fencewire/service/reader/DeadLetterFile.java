package io.fencewire.service.reader;

import io.fencewire.bus.message.Letter;
import io.fencewire.bus.message.Letter.Changes;
import io.fencewire.bus.message.Letter.KeyRange;
import io.fencewire.common.AtomicFiles;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.storage.file.StorageDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A reader's dead letters on disk. Changes are appended, and the file is rewritten when most of it
 * is obsolete. docs/internals/formats.md has the format. The methods block.
 */
final class DeadLetterFile {
  static final String ENDING = ".letters";

  private static final Logger LOG = LoggerFactory.getLogger(DeadLetterFile.class);
  private static final String HEAD = "fwletter";
  private static final int LETTER = 1;
  private static final int REMOVALS = 2;
  private static final int PUBLISH_TIME = 3;
  private static final int PROOF = 4;

  /** A record's size without its body, with a cause of usual length. */
  private static final int OVERHEAD = 256;

  private static final int SLACK_BYTES = 64 * 1024;

  private final StorageDirectory disk;
  private final String name;
  private long size;
  private long rewrittenSize;
  private int rewrittenLetters;

  DeadLetterFile(StorageDirectory disk, String name) {
    this.disk = disk;
    this.name = name;
  }

  /**
   * Reads all intact records. The next append overwrites an incomplete last one.
   *
   * @param hasTopics whether the reader has a pattern. No record says so: the third release would drop that mark
   */
  Changes read(boolean hasTopics) throws IOException {
    byte[] content = disk.has(name) ? disk.readAll(name) : new byte[0];
    Changes all = new Changes(new ArrayList<>(), new ArrayList<>());
    long damaged = content.length;
    for (RecordScanner.Span span : new RecordScanner(content, HEAD).intactRecords()) {
      try {
        decode(
            StateFileCodec.open(Arrays.copyOfRange(content, span.from(), span.to()), HEAD),
            hasTopics,
            all);
        size = span.to();
        damaged -= Integer.BYTES + span.to() - span.from();
      } catch (WireException unknown) {
        LOG.warn("{}: a record of {} is skipped: {}", disk, name, unknown.getMessage());
      }
    }
    if (damaged > 0) {
      LOG.warn(
          "{}: {} bytes of {} are incomplete or damaged, so dead letters may be missing",
          disk,
          damaged,
          name);
    }
    return all;
  }

  private static void decode(ByteReader in, boolean hasTopics, Changes into) throws WireException {
    int kind = in.u8("kind");
    if (kind == REMOVALS) {
      while (in.remaining() > 0) {
        into.removed().add(new KeyRange(in.u64("origin"), in.u64("first"), in.u64("last")));
      }
      return;
    }
    Letter.Key key = new Letter.Key(in.u64("origin"), in.u64("serial"));
    if (kind == PUBLISH_TIME || kind == PROOF) {
      int last = into.letters().size() - 1;
      if (last >= 0 && into.letters().get(last).key().equals(key)) {
        Letter letter = into.letters().get(last);
        into.letters()
            .set(
                last,
                kind == PROOF
                    ? letter.provenBy(decodeProof(in))
                    : letter.publishedAt(in.u64("publish time")));
      }
      return;
    }
    long revision = in.u64("revision");
    MessageId id = new MessageId(in.log(), in.u64("message"));
    long time = in.u64("time");
    int reason = in.u8("reason");
    if (reason >= Letter.Reason.values().length) {
      throw new WireException("unknown reason " + reason);
    }
    Letter.Status status = new Letter.Status(
        Letter.Reason.values()[reason],
        new String(in.array(in.u16("length"), "cause"), StandardCharsets.UTF_8),
        (int) in.u32("attempts"),
        in.flag("retry"));
    String topic = hasTopics ? TopicMessage.decode(in) : "";
    Bytes body = Bytes.wrap(in.array(in.remaining(), "body"));
    into.letters().add(new Letter(key, revision, id, time, body, status, null, topic, null));
  }

  private static Letter.Proof decodeProof(ByteReader in) throws WireException {
    PeerId issuer = in.flag("has issuer") ? PeerId.of(in.array(PeerId.SIZE, "issuer")) : null;
    return new Letter.Proof(Bytes.wrap(in.array(in.remaining(), "digest")), issuer);
  }

  /** It is too short for a letter, so the third release skips it. */
  private static ByteWriter encodeProof(Letter.Key key, Letter.Proof proof) {
    PeerId issuer = proof.issuer();
    ByteWriter record = StateFileCodec.begin(HEAD).u8(PROOF).u64(key.origin()).u64(key.serial());
    return (issuer == null ? record.u8(0) : record.u8(1).bytes(issuer.toBytes()))
        .bytes(proof.digest());
  }

  /** Removals come first: a new letter of the same message must not meet the old one. */
  private static byte[] encode(Changes changes) {
    ByteWriter out = new ByteWriter(4_096);
    if (!changes.removed().isEmpty()) {
      ByteWriter record = StateFileCodec.begin(HEAD).u8(REMOVALS);
      changes.removed().forEach(one -> record.u64(one.origin()).u64(one.from()).u64(one.to()));
      frame(record, out);
    }
    for (Letter letter : changes.letters()) {
      Letter.Status status = letter.status();
      byte[] cause = status.cause().getBytes(StandardCharsets.UTF_8);
      ByteWriter record = StateFileCodec.begin(HEAD)
          .u8(LETTER)
          .u64(letter.key().origin())
          .u64(letter.key().serial())
          .u64(letter.revision());
      record
          .log(letter.id().log())
          .u64(letter.id().number())
          .u64(letter.time())
          .constant(status.reason())
          .u16(cause.length)
          .bytes(cause)
          .u32(status.attempts())
          .u8(status.isRetrying() ? 1 : 0);
      if (!letter.topic().isEmpty()) {
        TopicMessage.encode(letter.topic(), record);
      }
      record.bytes(letter.body());
      frame(record, out);
      Letter.Proof proof = letter.proof();
      if (proof != null) {
        frame(encodeProof(letter.key(), proof), out);
      }
      Long published = letter.publishedMillis();
      if (published != null) {
        frame(
            StateFileCodec.begin(HEAD)
                .u8(PUBLISH_TIME)
                .u64(letter.key().origin())
                .u64(letter.key().serial())
                .u64(published),
            out);
      }
    }
    return out.toArray();
  }

  private static void frame(ByteWriter record, ByteWriter out) {
    byte[] bytes = StateFileCodec.finish(record);
    out.u32(bytes.length).bytes(bytes);
  }

  /** Whether most of the file is outdated. It does not block. */
  boolean needsCompaction(DeadLetterQueue queue) {
    long needed = queue.bytes() + (long) OVERHEAD * queue.size();
    boolean hasChangedMuch = size > 2 * rewrittenSize || queue.size() <= rewrittenLetters / 2;
    return size > 2 * needed + SLACK_BYTES && hasChangedMuch;
  }

  boolean isMissing() {
    return size == 0 || !disk.has(name);
  }

  /** Deletes the file, and a temporary one. That needs no free space. */
  void delete() throws IOException {
    disk.delete(name + AtomicFiles.TEMPORARY);
    disk.delete(name);
    size = 0;
    disk.fsyncDirectory();
  }

  /** Replaces the file atomically. */
  void rewrite(Changes all) throws IOException {
    byte[] content = encode(all);
    try {
      disk.replace(name, content);
    } catch (IOException problem) {
      if (!isMissing() && !hasSize()) {
        size = 0; // it failed after the rename, so an append would go to the wrong position
      }
      throw problem;
    }
    size = content.length;
    rewrittenSize = size;
    rewrittenLetters = all.letters().size();
  }

  private boolean hasSize() {
    try (StorageDirectory.Input file = disk.open(name)) {
      return file.size() == size;
    } catch (IOException unknown) {
      return false;
    }
  }

  /** Appends and fsyncs. After a failure, the next call writes at the same position. */
  void append(Changes changes) throws IOException {
    byte[] records = encode(changes);
    try (StorageDirectory.Output file = disk.update(name)) {
      file.truncate(size);
      file.write(ByteBuffer.wrap(records), size);
      file.fsync();
    }
    size += records.length;
  }
}
