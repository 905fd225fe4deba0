package io.fencewire.history;

import io.fencewire.bus.Tables.Kept;
import io.fencewire.bus.Tables.Mark;
import io.fencewire.bus.Tables.Saved;
import io.fencewire.message.Delivery.Position;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.wire.Batch;
import io.fencewire.wire.ByteReader;
import io.fencewire.wire.ByteWriter;
import io.fencewire.wire.Bytes;
import io.fencewire.wire.WireException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A table of the latest messages, as it was when it was saved. docs/JOURNAL.md has the format. Where
 * it is missing or damaged, the table is made again from the journal and from other nodes.
 */
final class TableFile {
  /** What the names of these files end with. */
  static final String ENDING = ".table";

  private static final String HEAD = "fwtables";
  private static final int FORMAT = 1;

  private TableFile() {}

  /** A table, and the network that its file names, if any. */
  record Content(Saved table, @Nullable Bytes network) {}

  static byte[] encode(Saved table, Bytes network) {
    ByteWriter out = new ByteWriter(1 << 20).bytes(HEAD.getBytes(StandardCharsets.US_ASCII));
    put(out.u32(FORMAT), table.places());
    out.u32(table.batches().size());
    for (Kept kept : table.batches()) {
      out.u32(kept.batch().size());
      kept.batch().encode(out);
      out.u16(kept.marks().size());
      for (Mark mark : kept.marks()) {
        byte[] key = mark.key().getBytes(StandardCharsets.UTF_8);
        out.u8(mark.index()).u8(mark.isRemoved() ? 1 : 0).u16(key.length).bytes(key);
      }
    }
    byte[] all = out.bytes(network).u32(0).toArray();
    int length = all.length - Integer.BYTES;
    ByteBuffer.wrap(all).order(ByteOrder.LITTLE_ENDIAN).putInt(length, (int) sum(all, length));
    return all;
  }

  /** How far logs were read. */
  private static ByteWriter put(ByteWriter out, List<Position> places) {
    out.u32(places.size());
    places.forEach(place -> out.bytes(place.log().author().toBytes())
        .u64(place.log().run())
        .u64(place.batch())
        .u64(place.message()));
    return out;
  }

  private static List<Position> places(ByteReader in) throws WireException {
    List<Position> places = new ArrayList<>();
    for (int left = in.room(in.u32("places"), PeerId.SIZE + 24, "places"); left > 0; left--) {
      LogId log = new LogId(PeerId.of(in.array(PeerId.SIZE, "author")), in.u64("run"));
      places.add(new Position(log, in.u64("batch"), in.u64("message")));
    }
    return places;
  }

  private static long sum(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return crc.getValue();
  }

  /** Null if the file is damaged. */
  static @Nullable Content decode(byte[] all) {
    int length = all.length - Integer.BYTES;
    try {
      ByteReader in = new ByteReader(all, 0, Math.max(0, length));
      boolean isOurs = length > 0
          && new ByteReader(all, length, all.length).u32("sum") == sum(all, length)
          && new String(in.array(HEAD.length(), "head"), StandardCharsets.US_ASCII).equals(HEAD)
          && in.u32("format") == FORMAT;
      return isOurs
          ? new Content(read(in), in.remaining() == 0 ? null : in.bytes(in.remaining(), "network"))
          : null;
    } catch (WireException damaged) {
      return null;
    }
  }

  private static Saved read(ByteReader in) throws WireException {
    List<Position> places = places(in);
    List<Kept> batches = new ArrayList<>();
    for (int left = in.room(in.u32("batches"), 6, "batches"); left > 0; left--) {
      Batch batch = Batch.decode(in.part(in.u32("length"), "batch"));
      List<Mark> marks = new ArrayList<>();
      for (int more = in.u16("marks"); more > 0; more--) {
        int index = in.u8("index");
        boolean isRemoved = in.flag("removal");
        byte[] key = in.array(in.u16("length of a key"), "key");
        marks.add(new Mark(index, new String(key, StandardCharsets.UTF_8), isRemoved));
      }
      batches.add(new Kept(batch, marks));
    }
    return new Saved(batches, places);
  }
}
