package io.fencewire.service.devices;

import io.fencewire.bus.message.RuleStatus;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.WireException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a device says of itself. Nothing in it is verified.
 *
 * @param isLasting whether it has the same identity after a restart
 * @param outboxPercent how full its outbox, or its fullest refusing rule, is; {@link #NO_OUTBOX} if it has neither
 * @param causes the names of the causes for which its health is degraded
 * @param detail the start of their descriptions
 */
record DeviceReport(
    boolean isLasting,
    String version,
    int outboxPercent,
    long outboxBytes,
    List<String> causes,
    String detail)
    implements DeviceObservation.Detail {
  static final int NO_OUTBOX = 255;

  /** The limit of an encoded report. */
  static final int BYTES_MAX = 256;

  private static final int VERSION_BYTES = 32;
  private static final int CAUSES_BYTES = 80;
  private static final int DETAIL_BYTES = 128;

  /** A report whose texts are cut to fit. */
  static DeviceReport of(
      boolean isLasting, String version, List<RuleStatus> rules, Map<String, String> health) {
    Optional<RuleStatus> fullest =
        rules.stream().max(Comparator.comparingLong(RuleStatus::percent));
    SortedMap<String, String> sorted = new TreeMap<>(health);
    return new DeviceReport(
        isLasting,
        cut(version, VERSION_BYTES),
        fullest.map(rule -> (int) Math.min(100, rule.percent())).orElse(NO_OUTBOX),
        fullest.map(RuleStatus::bytes).orElse(0L),
        split(cut(String.join(" ", sorted.keySet()), CAUSES_BYTES)),
        cut(String.join("; ", sorted.values()), DETAIL_BYTES));
  }

  private static String cut(String text, int bytesMax) {
    if (text.getBytes(StandardCharsets.UTF_8).length <= bytesMax) {
      return text;
    }
    CharBuffer characters = CharBuffer.wrap(text);
    StandardCharsets.UTF_8.newEncoder().encode(characters, ByteBuffer.allocate(bytesMax - 3), true);
    return text.substring(0, characters.position()) + "...";
  }

  private static List<String> split(String names) {
    return names.isBlank() ? List.of() : List.of(names.strip().split(" +"));
  }

  boolean hasOutbox() {
    return outboxPercent != NO_OUTBOX;
  }

  boolean isOutboxFilling() {
    return hasOutbox() && outboxPercent >= RuleStatus.WARNING_PERCENT;
  }

  /** Whether the hubs need this report although they have the other. */
  boolean isNewsAfter(DeviceReport other) {
    return outboxPercent / 10 != other.outboxPercent / 10 || !causes.equals(other.causes);
  }

  void encode(ByteWriter out) {
    out.u8(isLasting ? 1 : 0).u8(outboxPercent).u64(outboxBytes);
    List.of(version, String.join(" ", causes), detail)
        .forEach(text -> DeviceCodec.writeText(text, out));
  }

  static DeviceReport decode(ByteReader in) throws WireException {
    boolean isLasting = in.flag("lasting");
    int percent = in.u8("outbox level");
    long bytes = in.u64("outbox bytes");
    if ((percent > 100 && percent != NO_OUTBOX) || bytes < 0) {
      throw new WireException(
          "a report says that an outbox is " + percent + " % full, with " + bytes + " bytes");
    }
    String version = DeviceCodec.readText(in, VERSION_BYTES);
    List<String> causes = split(DeviceCodec.readText(in, CAUSES_BYTES));
    return new DeviceReport(
        isLasting, version, percent, bytes, causes, DeviceCodec.readText(in, DETAIL_BYTES));
  }
}
