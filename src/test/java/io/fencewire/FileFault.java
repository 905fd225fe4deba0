package io.fencewire;

import io.fencewire.app.check.TextFileKind;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.storage.file.FileKind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * One way to spoil a file. It knows the formats from docs/internals/formats.md, and not from the product.
 *
 * @param content null deletes the file
 */
record FileFault(
    Enum<?> kind, String file, Type type, int at, @Nullable Bytes content) {
  private static final int SAMPLES = 6;

  enum Type {
    HEADER_FLIP,
    FLIP,
    /** Random bytes replace the whole file. */
    GARBAGE,
    TRUNCATION,
    DELETION,
    /** The format number is higher, and no checksum confirms it. */
    WRONG_FORMAT,
    NEWER
  }

  static List<FileFault> all(Enum<?> kind, String file, byte[] good, Random random) {
    List<FileFault> all =
        new ArrayList<>(List.of(new FileFault(kind, file, Type.DELETION, 0, null)));
    if (good.length == 0) {
      return all;
    }
    int header = headerSize(kind);
    // An offset file is mostly padding. Its slots in use begin at 1,024.
    IntStream others = kind == FileKind.OFFSETS
        ? random.ints(2L * SAMPLES, 1_024, 1_280)
        : random.ints(SAMPLES, header, good.length);
    IntStream.concat(
            IntStream.range(0, header), IntStream.concat(others, IntStream.of(good.length - 1)))
        .forEach(at -> {
          byte[] flipped = good.clone();
          flipped[at] ^= (byte) (1 << random.nextInt(8));
          all.add(new FileFault(
              kind, file, at < header ? Type.HEADER_FLIP : Type.FLIP, at, Bytes.wrap(flipped)));
        });
    for (int size : List.of(0, 5, good.length / 2, good.length - 2)) {
      all.add(
          new FileFault(kind, file, Type.TRUNCATION, size, Bytes.wrap(Arrays.copyOf(good, size))));
    }
    byte[] garbage = new byte[good.length];
    random.nextBytes(garbage);
    all.add(new FileFault(kind, file, Type.GARBAGE, 0, Bytes.wrap(garbage)));
    if (header > 0) {
      raiseFormat(kind, file, good, all);
    }
    return all;
  }

  private static int headerSize(Enum<?> kind) {
    if (!(kind instanceof FileKind binary)) {
      return kind == TextFileKind.ADDRESS_BOOK
          ? "{\"version\":1".length()
          : kind == TextFileKind.OWNER_KEY ? "fwowner1".length() : 0;
    }
    return switch (binary) {
      case SEGMENT -> 28;
      case INDEX -> 20;
      case OFFSETS -> 28 + "orders".length() + "billing".length();
      case LOG_ENDS -> 17;
      case LETTERS, TABLE_CHANGES, DELTA, DEVICES, LEDGER -> 16;
      case STORE_STATE,
          SEGMENT_LIST,
          COPIES,
          BACKLOG,
          REVOKED,
          RESUME,
          CURSOR,
          TABLE,
          VERSION,
          MEMBERSHIP,
          NODES,
          PROFILES,
          HUBS,
          BLOB_ENTRY,
          BLOB_LOSSES,
          HISTORY -> 12;
      case BLOB_DATA, MANIFEST, MEMBER_MARKER -> 0;
    };
  }

  private static void raiseFormat(Enum<?> kind, String file, byte[] good, List<FileFault> all) {
    boolean hasLength = kind == FileKind.LETTERS
        || kind == FileKind.TABLE_CHANGES
        || kind == FileKind.DEVICES
        || kind == FileKind.LEDGER;
    int at = hasLength
        ? 12
        : kind == FileKind.LOG_ENDS || kind instanceof TextFileKind ? headerSize(kind) - 1 : 8;
    ByteBuffer raised =
        ByteBuffer.wrap(good.clone()).order(ByteOrder.LITTLE_ENDIAN).put(at, (byte) (good[at] + 1));
    all.add(new FileFault(
        kind, file, Type.WRONG_FORMAT, at, Bytes.wrap(raised.array().clone())));
    if (hasLength) {
      seal(raised, 4, raised.getInt(0), raised.getInt(0));
    } else if (kind == FileKind.LOG_ENDS) {
      seal(raised, 16, 16 + raised.getInt(8), 12);
    } else if (kind == FileKind.SEGMENT) {
      seal(raised, 0, 24, 24);
    } else if (kind == FileKind.OFFSETS) {
      at = new String(good, StandardCharsets.ISO_8859_1).indexOf("fwmarker");
      seal(raised.put(0, good).put(at + 8, (byte) 2), at, at + 84, at + 84);
    } else if (kind instanceof FileKind binary && binary.layout() == FileKind.Layout.SNAPSHOT) {
      seal(raised, 0, good.length - 4, good.length - 4);
    } else {
      return; // no checksum covers its format
    }
    all.add(new FileFault(kind, file, Type.NEWER, at, Bytes.wrap(raised.array())));
  }

  private static void seal(ByteBuffer file, int from, int to, int checksumAt) {
    CRC32C checksum = new CRC32C();
    checksum.update(file.slice(from, to - from));
    file.putInt(checksumAt, (int) checksum.getValue());
  }

  void applyIn(Path root) throws IOException {
    if (content == null) {
      Files.delete(root.resolve(file));
    } else {
      Files.write(root.resolve(file), content.toArray());
    }
  }

  boolean isOf(Enum<?>... kinds) {
    return List.of(kinds).contains(kind);
  }

  boolean isInHeader() {
    return type == Type.HEADER_FLIP || type == Type.WRONG_FORMAT;
  }

  /** Whether health must show it. The other faults must still lose nothing. */
  boolean isDetectable() {
    if (kind instanceof TextFileKind) { // no checksum covers comments, the number or the addresses
      return type == Type.GARBAGE;
    }
    return switch (type) {
      // Without one of the others, a directory looks like one that has never had it.
      case DELETION ->
        isOf(
            FileKind.SEGMENT,
            FileKind.LOG_ENDS,
            FileKind.OFFSETS,
            FileKind.CURSOR,
            FileKind.LETTERS);
      // A file of records that is cut short can't be told from a torn write.
      case TRUNCATION ->
        kind != FileKind.INDEX && ((FileKind) kind).layout() != FileKind.Layout.RECORDS;
      // Slots have unused bytes.
      case FLIP -> !isOf(FileKind.INDEX, FileKind.OFFSETS);
      // An index is never fsynced, so any damage may be a torn write.
      default -> kind != FileKind.INDEX;
    };
  }

  @Override
  public String toString() {
    return kind + " " + type + " at " + at;
  }
}
