package io.fencewire.service.blob;

import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.BlobId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.service.blob.BlobReply.Activity;
import io.fencewire.service.blob.BlobReply.CopyState;
import io.fencewire.service.blob.BlobRequest.Purpose;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** Encodes the requests about blobs, and their replies. */
final class BlobCodec {
  private static final int STATUS = 1;
  private static final int READ = 2;
  private static final int KEEP = 3;
  private static final int REFUSAL = 0;

  /** The longest text in a reply, in characters. */
  private static final int TEXT_MAX = 400;

  private BlobCodec() {}

  static byte[] encode(BlobRequest request) {
    ByteWriter out = new ByteWriter(160);
    if (request instanceof BlobRequest.AskStatus ask) {
      ask.id().encode(out.u8(STATUS));
      out.constant(ask.purpose()).u32(ask.from()).u32(ask.to()).u32(ask.corrupt() + 1);
    } else if (request instanceof BlobRequest.Read read) {
      read.id().encode(out.u8(READ));
      out.u32(read.piece()).u32(read.offset()).u32(read.length());
    } else if (request instanceof BlobRequest.Keep keep) {
      keep.id().encode(out.u8(KEEP));
      out.log(keep.message().log())
          .u64(keep.message().number())
          .u8(keep.isNamed() ? 1 : 0)
          .u8(keep.isRecheck() ? 1 : 0);
    }
    return out.toArray();
  }

  /** Also checks that the request stays within its blob. */
  static BlobRequest decodeRequest(Bytes body) throws WireException {
    ByteReader in = ByteReader.of(body);
    int kind = in.u8("kind of the request");
    BlobId id = BlobId.decode(in);
    BlobLayout layout = new BlobLayout(id.size());
    int last = layout.pieces() - 1;
    BlobRequest request = switch (kind) {
      case STATUS -> {
        Purpose purpose = in.constant(Purpose.values(), "purpose");
        int from = number(in, 0, last, "first piece");
        int to = number(in, from, last, "last piece");
        yield new BlobRequest.AskStatus(
            id, purpose, from, to, number(in, 0, last + 1, "corrupt piece") - 1);
      }
      case READ -> {
        int piece = number(in, 0, last, "piece");
        int offset = number(in, 0, layout.length(piece), "offset");
        yield new BlobRequest.Read(
            id, piece, offset, number(in, 0, layout.length(piece) - offset, "length"));
      }
      case KEEP -> {
        MessageId message = new MessageId(in.log(), in.u64("number of the message"));
        if (message.number() < 1 || message.number() > LogRange.NUMBER_MAX) {
          throw new WireException("no message has the number " + message.number());
        }
        yield new BlobRequest.Keep(id, message, in.flag("named"), in.flag("recheck"));
      }
      default -> throw new WireException("unknown kind of request about a file: " + kind);
    };
    return request;
  }

  private static int number(ByteReader in, int min, int max, String field) throws WireException {
    long value = in.u32(field);
    if (value < min || value > max) {
      throw new WireException("the " + field + " is " + value + "; expected " + min + " to " + max);
    }
    return (int) value;
  }

  static byte[] encode(BlobReply reply) {
    if (reply instanceof BlobReply.Slice slice) {
      return new ByteWriter(1 + slice.bytes().size())
          .u8(READ)
          .bytes(slice.bytes())
          .toArray();
    }
    ByteWriter out = new ByteWriter(64);
    if (reply instanceof BlobReply.Status status) {
      byte[] bits = status.pieces().toByteArray();
      out.u8(STATUS)
          .constant(status.activity())
          .u64(status.progress())
          .u16(bits.length)
          .bytes(bits);
      writeText(status.problem(), out);
    } else if (reply instanceof BlobReply.Copy copy) {
      out.u8(KEEP).constant(copy.state()).u64(copy.storedBytes()).u64(copy.progress());
      writeText(copy.problem(), out);
    } else if (reply instanceof BlobReply.Refusal refusal) {
      out.u8(REFUSAL).u8(refusal.holders().size());
      refusal.holders().forEach(holder -> out.bytes(holder.toBytes()));
      writeText(refusal.cause(), out);
    }
    return out.toArray();
  }

  static BlobReply decodeReply(Bytes body) throws WireException {
    ByteReader in = ByteReader.of(body);
    int kind = in.u8("kind of the reply");
    return switch (kind) {
      case REFUSAL -> {
        List<PeerId> holders = new ArrayList<>();
        for (int left = in.u8("number of holders"); left > 0; left--) {
          holders.add(PeerId.of(in.array(PeerId.SIZE, "holder")));
        }
        yield new BlobReply.Refusal(readText(in), holders);
      }
      case STATUS ->
        new BlobReply.Status(
            in.constant(Activity.values(), "activity"),
            in.u64("progress"),
            BitSet.valueOf(in.array(in.u16("length of the pieces"), "pieces")),
            readText(in));
      case READ -> new BlobReply.Slice(in.bytes(in.remaining(), "slice"));
      case KEEP ->
        new BlobReply.Copy(
            in.constant(CopyState.values(), "state"),
            in.u64("stored bytes"),
            in.u64("progress"),
            readText(in));
      default -> throw new WireException("unknown kind of reply about a file: " + kind);
    };
  }

  private static void writeText(String text, ByteWriter out) {
    out.bytes(shorten(text).getBytes(StandardCharsets.UTF_8));
  }

  /** A peer's text ends up in errors and in the log. */
  private static String readText(ByteReader in) throws WireException {
    String text = new String(in.array(in.remaining(), "text"), StandardCharsets.UTF_8);
    return shorten(text).replaceAll("\\p{C}", "?");
  }

  private static String shorten(String text) {
    return text.substring(0, Math.min(TEXT_MAX, text.length()));
  }
}
