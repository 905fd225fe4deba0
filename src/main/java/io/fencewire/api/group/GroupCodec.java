package io.fencewire.api.group;

import static io.fencewire.protocol.wire.WireException.within;

import io.fencewire.api.Message;
import io.fencewire.api.client.LogText;
import io.fencewire.api.reader.DispatchPolicy;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.GroupMessage;
import io.fencewire.protocol.wire.GroupMessage.CallEnd;
import io.fencewire.protocol.wire.GroupMessage.CallResult;
import io.fencewire.protocol.wire.GroupMessage.Chunk;
import io.fencewire.protocol.wire.GroupMessage.HubPhase;
import io.fencewire.protocol.wire.GroupMessage.HubStatus;
import io.fencewire.protocol.wire.GroupMessage.Intent;
import io.fencewire.protocol.wire.GroupMessage.Join;
import io.fencewire.protocol.wire.GroupMessage.Joined;
import io.fencewire.protocol.wire.GroupMessage.Poll;
import io.fencewire.protocol.wire.GroupMessage.Rejected;
import io.fencewire.protocol.wire.GroupMessage.Rejection;
import io.fencewire.protocol.wire.GroupMessage.StatePart;
import io.fencewire.protocol.wire.GroupMessage.Update;
import io.fencewire.protocol.wire.GroupMessage.Updated;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireException;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The bytes of a {@link GroupMessage}, and of the calls in a session's chunks. */
final class GroupCodec {
  private static final int TEXT_CHARS = 320;

  /** No call has this id. It marks the list of revoked messages. */
  private static final long REVOKED = 0;

  /** No issuer has this key. It marks an enroller's grant. */
  private static final PeerId NAMED = PeerId.of(new byte[PeerId.SIZE]);

  private GroupCodec() {}

  /**
   * The messages for one call of a handler.
   *
   * @param issuers what the authors' certificates say, by which the instance finds their names in its policy
   */
  record GroupCall(long id, List<Message<Buffer>> messages, Map<PeerId, Issuer> issuers) {}

  static Bytes encode(GroupMessage message) {
    ByteWriter out = new ByteWriter(64);
    if (message instanceof Join join) {
      TopicMessage.encode(join.group(), out.u8(1));
      TopicMessage.encode(join.selector(), out);
      // A hub of 0.6.0 sends its revoked messages only after the last byte.
      out.u16(join.batchSize()).u64(join.batchWaitMillis()).u8(1);
    } else if (message instanceof Poll poll) {
      TopicMessage.encode(poll.group(), out.u8(2));
      out.u64(poll.session())
          .constant(poll.intent())
          .u16(poll.capacity())
          .u64(poll.received())
          .u8(poll.results().size());
      for (CallResult result : poll.results()) {
        writeText(out.u64(result.call()).constant(result.end()).u16(result.index()), result.why());
      }
    } else if (message instanceof Joined joined) {
      out.u8(3)
          .u64(joined.session())
          .u64(joined.timeoutMillis())
          .u8(joined.hasStandbys() ? 1 : 0)
          .u8(1); // an instance of 0.6.0 reports final failures only after this byte
    } else if (message instanceof Chunk chunk) {
      out.u8(4).u32(chunk.bytes().size()).bytes(chunk.bytes());
    } else if (message instanceof Rejected rejected) {
      writeText(out.u8(5).constant(rejected.kind()), rejected.why());
    } else if (message instanceof Update update) {
      TopicMessage.encode(update.group(), out.u8(6));
      TopicMessage.encode(update.selector(), out);
      StatePart part = update.part();
      writeStatus(out, update.status()).u8(part == null ? 0 : 1);
      if (part != null) {
        out.u64(part.receiverRun()).u64(part.transfer()).u32(part.total()).u32(part.offset());
        out.u32(part.bytes().size()).bytes(part.bytes());
      }
      writeFlags(out, update.wantsFsync(), update.status());
    } else if (message instanceof Updated updated) {
      writeStatus(out.u8(7), updated.status())
          .u32(updated.received())
          .u8(updated.isFlushed() ? 1 : 0);
      writeFlags(out, updated.isFsynced(), updated.status());
    }
    return Bytes.wrap(out.toArray());
  }

  /** Ignores trailing bytes, which a later release may add. */
  static GroupMessage decode(Bytes bytes) throws WireException {
    ByteReader in = ByteReader.of(bytes);
    int kind = in.u8("kind");
    return switch (kind) {
      case 1 ->
        new Join(
            TopicMessage.decode(in),
            TopicMessage.decode(in),
            (int) within(in.u16("batch size"), 1, DispatchPolicy.BATCH_SIZE_MAX, "batch size"),
            within(in.u64("batch wait"), 0, 1L << 40, "batch wait"));
      case 2 ->
        new Poll(
            TopicMessage.decode(in),
            in.u64("session"),
            in.constant(Intent.values(), "intent"),
            (int) within(in.u16("capacity"), 0, DispatchPolicy.CONCURRENCY_MAX, "capacity"),
            within(in.u64("received"), 0, Long.MAX_VALUE, "received"),
            readResults(in));
      case 3 ->
        new Joined(
            in.u64("session"),
            within(in.u64("timeout"), 1, 1L << 40, "timeout"),
            in.flag("standbys"));
      case 4 -> new Chunk(in.bytes(in.u32("length"), "chunk"));
      case 5 -> new Rejected(in.constant(Rejection.values(), "rejection"), readText(in));
      case 6 -> readUpdate(in);
      case 7 -> readUpdated(in);
      default -> throw new WireException("a group message has the unknown kind " + kind);
    };
  }

  private static Update readUpdate(ByteReader in) throws WireException {
    String group = TopicMessage.decode(in);
    String selector = TopicMessage.decode(in);
    HubStatus status = readStatus(in);
    StatePart part = in.flag("part") ? readPart(in) : null;
    boolean wantsFsync = in.remaining() > 0 && in.flag("fsync");
    return new Update(
        group,
        selector,
        status.stalled(in.remaining() > 0 && in.flag("stalled")),
        part,
        wantsFsync);
  }

  private static Updated readUpdated(ByteReader in) throws WireException {
    HubStatus status = readStatus(in);
    int received = (int) within(in.u32("received"), 0, GroupMessage.TRANSFER_BYTES, "received");
    boolean isFlushed = in.flag("flushed");
    boolean isFsynced = in.remaining() > 0 && in.flag("fsynced");
    return new Updated(
        status.stalled(in.remaining() > 0 && in.flag("stalled")), received, isFlushed, isFsynced);
  }

  /** The trailing flags of an update and of its reply. Those at the end are left out if they are false. */
  private static void writeFlags(ByteWriter out, boolean isOfFsync, HubStatus status) {
    if (isOfFsync || status.isStalled()) {
      out.u8(isOfFsync ? 1 : 0);
    }
    if (status.isStalled()) {
      out.u8(1);
    }
  }

  private static ByteWriter writeStatus(ByteWriter out, HubStatus status) {
    return out.u64(status.run())
        .u64(status.sequence())
        .constant(status.phase())
        .u64(status.term())
        .u8(status.rank())
        .u8(status.isAsked() ? 1 : 0)
        .u64(status.newMillis());
  }

  private static HubStatus readStatus(ByteReader in) throws WireException {
    return new HubStatus(
        in.u64("run"),
        in.u64("sequence"),
        in.constant(HubPhase.values(), "phase"),
        within(in.u64("term"), 0, 1L << 60, "term"),
        in.u8("rank"),
        in.flag("asked"),
        within(in.u64("age"), -1, 1L << 40, "age"),
        false);
  }

  private static StatePart readPart(ByteReader in) throws WireException {
    long receiverRun = in.u64("receiver");
    long transfer = in.u64("transfer");
    int total = (int) within(in.u32("total"), 1, GroupMessage.TRANSFER_BYTES, "total");
    int offset = (int) within(in.u32("offset"), 0, total - 1L, "offset");
    long length = within(in.u32("length"), 1, total - offset, "length");
    return new StatePart(receiverRun, transfer, total, offset, in.bytes(length, "part"));
  }

  private static List<CallResult> readResults(ByteReader in) throws WireException {
    List<CallResult> results = new ArrayList<>();
    for (int left = in.u8("results"); left > 0; left--) {
      results.add(new CallResult(
          in.u64("call"), in.constant(CallEnd.values(), "end"), in.u16("index"), readText(in)));
    }
    return results;
  }

  static Bytes encodeCall(GroupCall call) {
    ByteWriter out = new ByteWriter(
        128 + call.messages.stream().mapToInt(one -> 21 + one.body().length()).sum());
    out.u32(0).u64(call.id).u16(call.messages.size());
    LogId log = null;
    String topic = "";
    for (Message<Buffer> message : call.messages) {
      if (message.id().log().equals(log) && message.topic().equals(topic)) {
        out.u8(0);
      } else {
        log = message.id().log();
        topic = message.topic();
        TopicMessage.encode(topic, out.u8(1).log(log));
      }
      out.u64(message.number())
          .u64(message.time().toEpochMilli())
          .u32(message.body().length())
          .bytes(message.body().getBytes());
    }
    call.issuers.forEach((author, issuer) -> {
      out.bytes(author.toBytes());
      if (issuer.isNamed()) {
        out.bytes(NAMED.toBytes());
      }
      out.bytes(Issuer.toBytes(issuer));
    });
    return Bytes.wrap(out.u32At(0, out.size() - Integer.BYTES).toArray());
  }

  static Bytes encodeRevoked(List<LogRange> messages) {
    ByteWriter out = new ByteWriter(128).u32(0).u64(REVOKED);
    messages.forEach(range -> out.log(range.log()).u64(range.from()).u64(range.to()));
    return Bytes.wrap(out.u32At(0, out.size() - Integer.BYTES).toArray());
  }

  /** Passes on the complete calls and lists of revoked messages in these bytes, in their order, and returns the rest. */
  static Bytes decodeCalls(
      Bytes rest, Bytes chunk, Consumer<GroupCall> calls, Consumer<List<LogRange>> revoked)
      throws WireException {
    Bytes all = rest.size() == 0
        ? chunk
        : Bytes.wrap(
            new ByteWriter(rest.size() + chunk.size()).bytes(rest).bytes(chunk).toArray());
    ByteReader in = ByteReader.of(all);
    int end = 0;
    while (in.remaining() >= Integer.BYTES) {
      // The issuers of its authors follow the messages.
      long length = within(in.u32("call length"), 1, 3L * GroupMessage.CALL_BYTES, "call length");
      if (length > in.remaining()) {
        break;
      }
      ByteReader part = in.part(length, "call");
      long id = part.u64("call");
      if (id == REVOKED) {
        revoked.accept(readRevoked(part));
      } else {
        calls.accept(readCall(id, part));
      }
      end = all.size() - in.remaining();
    }
    return end == 0 ? all : all.slice(end, all.size());
  }

  private static List<LogRange> readRevoked(ByteReader in) throws WireException {
    List<LogRange> messages = new ArrayList<>();
    while (in.remaining() > 0) {
      LogId log = in.log();
      long from = within(in.u64("first"), 1, LogRange.NUMBER_MAX, "first");
      messages.add(
          new LogRange(log, from, within(in.u64("last"), from, LogRange.NUMBER_MAX, "last")));
    }
    return messages;
  }

  private static GroupCall readCall(long id, ByteReader in) throws WireException {
    List<Message<Buffer>> messages = new ArrayList<>();
    LogId log = null;
    String topic = "";
    for (long left = within(in.u16("count"), 1, DispatchPolicy.BATCH_SIZE_MAX, "count");
        left > 0;
        left--) {
      if (in.flag("new log")) {
        log = in.log();
        topic = TopicMessage.decode(in);
      } else if (log == null) {
        throw new WireException("the first message of a call has no log");
      }
      messages.add(new Message<>(
          new MessageId(log, in.u64("number")),
          topic,
          Instant.ofEpochMilli(in.u64("time")),
          Buffer.buffer(in.array(in.u32("length"), "body"))));
    }
    Map<PeerId, Issuer> issuers = new LinkedHashMap<>();
    while (in.remaining() > 0) {
      PeerId author = PeerId.of(in.array(PeerId.SIZE, "author"));
      PeerId key = PeerId.of(in.array(PeerId.SIZE, "issuer"));
      issuers.put(
          author,
          key.equals(NAMED)
              ? Issuer.readNaming(PeerId.of(in.array(PeerId.SIZE, "enroller")), in)
              : Issuer.of(key));
    }
    return new GroupCall(id, messages, issuers);
  }

  private static void writeText(ByteWriter out, String text) {
    byte[] utf8 =
        text.substring(0, Math.min(text.length(), TEXT_CHARS)).getBytes(StandardCharsets.UTF_8);
    out.u16(utf8.length).bytes(utf8);
  }

  private static String readText(ByteReader in) throws WireException {
    int length = in.u16("text length");
    return length == 0
        ? ""
        : LogText.printable(new String(in.array(length, "text"), StandardCharsets.UTF_8));
  }
}
