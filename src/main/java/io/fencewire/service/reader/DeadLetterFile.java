package io.fencewire.service.reader;

import io.fencewire.bus.message.Letter;
import io.fencewire.bus.message.Letter.Changes;
import io.fencewire.bus.message.Letter.KeyRange;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.storage.file.AppendFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A reader's dead letters on disk. Changes are appended, and the file is rewritten when most of it
 * is obsolete. docs/internals/formats.md has the format. The methods block.
 */
final class DeadLetterFile {
  static final String ENDING = ".letters";

  private static final int LETTER = 1;
  private static final int REMOVALS = 2;
  private static final int PUBLISH_TIME = 3;
  private static final int PROOF = 4;

  /** A record's size without its body, with a cause of usual length. */
  private static final int OVERHEAD = 256;

  private static final int SLACK_BYTES = 64 * 1024;

  private final AppendFile file;
  private boolean hasLostRecords;
  private long rewrittenSize;
  private int rewrittenLetters;

  DeadLetterFile(AppendFile file) {
    this.file = file;
  }

  /**
   * Reads all intact records. The next append overwrites an incomplete last one.
   *
   * @param hasTopics whether the reader has a pattern. No record says so: the third release would drop that mark
   * @param hasMarkers whether the offset file would show the letters that a truncation has cost
   */
  Changes read(boolean hasTopics, boolean hasMarkers) throws IOException {
    Changes all = new Changes(new ArrayList<>(), new ArrayList<>());
    hasLostRecords = !file.read(record -> decode(record, hasTopics, all), hasMarkers);
    return all;
  }

  /** Whether damage has cost that read a record. */
  boolean hasLostRecords() {
    return hasLostRecords;
  }

  /** See {@link AppendFile#needsRepair}. */
  boolean needsRepair() {
    return file.needsRepair();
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
    Issuer issuer = Issuer.decode(in);
    return new Letter.Proof(Bytes.wrap(in.array(in.remaining(), "digest")), issuer);
  }

  /** It is too short for a letter, so the third release skips it. */
  private static ByteWriter encodeProof(Letter.Key key, Letter.Proof proof) {
    Issuer issuer = proof.issuer();
    ByteWriter record = new ByteWriter(OVERHEAD).u8(PROOF).u64(key.origin()).u64(key.serial());
    return Issuer.encode(issuer, record).bytes(proof.digest());
  }

  /** Removals come first: a new letter of the same message must not meet the old one. */
  private static List<byte[]> encode(Changes changes) {
    List<ByteWriter> out = new ArrayList<>();
    if (!changes.removed().isEmpty()) {
      ByteWriter record = new ByteWriter(OVERHEAD).u8(REMOVALS);
      changes.removed().forEach(one -> record.u64(one.origin()).u64(one.from()).u64(one.to()));
      out.add(record);
    }
    for (Letter letter : changes.letters()) {
      Letter.Status status = letter.status();
      byte[] cause = status.cause().getBytes(StandardCharsets.UTF_8);
      ByteWriter record = new ByteWriter(OVERHEAD)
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
      out.add(record);
      Letter.Proof proof = letter.proof();
      if (proof != null) {
        out.add(encodeProof(letter.key(), proof));
      }
      Long published = letter.publishedMillis();
      if (published != null) {
        out.add(new ByteWriter(OVERHEAD)
            .u8(PUBLISH_TIME)
            .u64(letter.key().origin())
            .u64(letter.key().serial())
            .u64(published));
      }
    }
    return out.stream().map(ByteWriter::toArray).toList();
  }

  /** Whether most of the file is outdated. It does not block. */
  boolean needsCompaction(DeadLetterQueue queue) {
    long size = file.size();
    long needed = queue.bytes() + (long) OVERHEAD * queue.size();
    boolean hasChangedMuch = size > 2 * rewrittenSize || queue.size() <= rewrittenLetters / 2;
    return size > 2 * needed + SLACK_BYTES && hasChangedMuch;
  }

  boolean isMissing() {
    return !file.canAppend();
  }

  /** Deletes the file, and a temporary one. That needs no free space. */
  void delete() throws IOException {
    file.delete();
  }

  /** Replaces the file atomically. */
  void rewrite(Changes all) throws IOException {
    file.replace(encode(all));
    rewrittenSize = file.size();
    rewrittenLetters = all.letters().size();
  }

  /** Appends and fsyncs. After a failure, the next call writes at the same position. */
  void append(Changes changes) throws IOException {
    file.append(encode(changes));
  }
}
