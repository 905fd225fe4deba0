package io.fencewire.protocol.wire;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Which blocks a node has: recent heights one by one, then every 10,000th.
 *
 * @param recents the last 100 blocks, lowest first; all of them if the chain has fewer
 * @param checkpoints the blocks of height 0, 10,000, 20,000 and so on
 */
public record AleoBlockLocators(List<Locator> recents, List<Locator> checkpoints) {
  /** How many recent blocks there are at the most. */
  static final int RECENTS_MAX = 100;

  /** How far apart checkpoints are. */
  static final int CHECKPOINT_INTERVAL = 10_000;

  /** Checks the heights of both lists and that the lists agree where they overlap. */
  public AleoBlockLocators {
    recents = List.copyOf(recents);
    checkpoints = List.copyOf(checkpoints);
    checkRecents(recents);
    checkCheckpoints(checkpoints);
    checkUnique(recents, "recents");
    checkUnique(checkpoints, "checkpoints");
    checkAgreement(recents, checkpoints);
  }

  /** One height (u32) and the 32-byte hash of its block. */
  public record Locator(long height, Bytes hash) {
    private static final int HASH_SIZE = 32;
    private static final int SIZE = Integer.BYTES + HASH_SIZE;

    /** Checks the range of the height and the length of the hash. */
    public Locator {
      FieldRangeCheck.u32(height, "height");
      FieldRangeCheck.size(hash, HASH_SIZE, "block hash");
    }
  }

  /**
   * Those of a chain up to this height.
   *
   * @param hashes the hash of the block at a height
   */
  public static AleoBlockLocators upTo(long height, LongFunction<Bytes> hashes) {
    return new AleoBlockLocators(
        LongStream.rangeClosed(Math.max(0, height + 1 - RECENTS_MAX), height)
            .mapToObj(each -> new Locator(each, hashes.apply(each)))
            .toList(),
        LongStream.rangeClosed(0, height / CHECKPOINT_INTERVAL)
            .map(each -> each * CHECKPOINT_INTERVAL)
            .mapToObj(each -> new Locator(each, hashes.apply(each)))
            .toList());
  }

  /** The height of the newest block. */
  public long height() {
    return last(recents);
  }

  /** The hash of the first block, by which networks are told apart. */
  public Bytes firstBlock() {
    return checkpoints.get(0).hash();
  }

  /**
   * The newest blocks whose heights are multiples of 100, of 10,000 and of 1,000,000. Nodes that are
   * about as far name the same heights here, and the same blocks if they have the same chain.
   */
  public List<Locator> landmarks() {
    int near = (int) (height() % RECENTS_MAX);
    int far = checkpoints.size() - 1;
    return Stream.of(
            recents.get(recents.size() - 1 - near),
            checkpoints.get(far),
            checkpoints.get(far - far % RECENTS_MAX))
        .distinct()
        .toList();
  }

  /** Appends both lists, each after its length. */
  public void encode(ByteWriter out) {
    encode(recents, out);
    encode(checkpoints, out);
  }

  /** Reads both lists; an {@link IllegalArgumentException} says what is wrong with them. */
  public static AleoBlockLocators decode(ByteReader in) throws WireException {
    return new AleoBlockLocators(decodeList(in, "recents"), decodeList(in, "checkpoints"));
  }

  private static void encode(List<Locator> locators, ByteWriter out) {
    out.u32(locators.size());
    for (Locator locator : locators) {
      out.u32(locator.height()).bytes(locator.hash());
    }
  }

  private static List<Locator> decodeList(ByteReader in, String field) throws WireException {
    int count = in.room(in.u32("number of " + field), Locator.SIZE, field);
    List<Locator> locators = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      locators.add(new Locator(in.u32("height"), in.bytes(Locator.HASH_SIZE, "block hash")));
    }
    return locators;
  }

  private static void checkRecents(List<Locator> recents) {
    FieldRangeCheck.check(recents.size(), 1, RECENTS_MAX, "the number of recents");
    long height = last(recents);
    long expected = Math.min(height + 1, RECENTS_MAX);
    FieldRangeCheck.check(
        recents.size(), expected, expected, "the number of recents up to " + height);
    long first = height + 1 - expected;
    for (int i = 0; i < recents.size(); i++) {
      checkHeight(recents.get(i), first + i, "recent", i);
    }
  }

  private static void checkCheckpoints(List<Locator> checkpoints) {
    FieldRangeCheck.check(checkpoints.size(), 1, Integer.MAX_VALUE, "the number of checkpoints");
    for (int i = 0; i < checkpoints.size(); i++) {
      checkHeight(checkpoints.get(i), (long) i * CHECKPOINT_INTERVAL, "checkpoint", i);
    }
  }

  private static void checkHeight(Locator locator, long expected, String list, int index) {
    if (locator.height() != expected) {
      FieldRangeCheck.check(
          locator.height(), expected, expected, "the height of " + list + " " + index);
    }
  }

  private static void checkUnique(List<Locator> locators, String field) {
    Set<Bytes> hashes = new HashSet<>();
    for (Locator locator : locators) {
      if (!hashes.add(locator.hash())) {
        throw new IllegalArgumentException(
            "block hash %s occurs twice in the %s; expected once".formatted(locator.hash(), field));
      }
    }
  }

  private static void checkAgreement(List<Locator> recents, List<Locator> checkpoints) {
    long height = last(recents);
    long lowest = last(checkpoints) - RECENTS_MAX;
    FieldRangeCheck.check(
        height, lowest, FieldRangeCheck.U32_MAX, "the last height of the recents");
    long first = recents.get(0).height();
    for (Locator checkpoint : checkpoints) {
      long index = checkpoint.height() - first;
      if (index >= 0 && index < recents.size() && !recents.get((int) index).equals(checkpoint)) {
        throw new IllegalArgumentException(String.format(
            Locale.ROOT,
            "the recents and the checkpoints have different hashes at height %d; expected the same",
            checkpoint.height()));
      }
    }
  }

  private static long last(List<Locator> locators) {
    return locators.get(locators.size() - 1).height();
  }
}
