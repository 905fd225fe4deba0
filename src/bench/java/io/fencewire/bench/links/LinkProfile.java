package io.fencewire.bench.links;

import static io.fencewire.bench.links.LinkDirection.UP;
import static io.fencewire.bench.links.LinkSettings.SHARE;

import java.util.Arrays;
import java.util.List;

/**
 * The properties of an access link.
 *
 * @param step the factor by which the RTT changes during a transfer
 */
record LinkProfile(
    String name,
    double rttMillis,
    double downKbit,
    double upKbit,
    double lossPercent,
    double jitterMillis,
    double queueMillis,
    double step) {
  private static final int SEGMENT_BYTES = 1448;
  private static final List<String> NAMED = List.of(
      "lan:2:100000:100000:0:0:20",
      "fibre:20:100000:100000:0:0:30",
      "ocean:150:100000:100000:0:0:150",
      "dsl:30:16000:1000:0:0:1000",
      "mobile:80:5000:5000:2:10:200",
      "satellite:650:20000:3000:0:0:650",
      "thin:400:128:128:0:0:2000",
      "jitter:40:20000:10000:0:120:300",
      "step:40:20000:10000:0:0:300:10");

  /** Parses a profile's name, or its seven or eight fields with colons between them. */
  static LinkProfile parse(String text) {
    String[] fields = NAMED.stream()
        .filter(one -> one.startsWith(text + ":"))
        .findAny()
        .orElse(text)
        .split(":");
    if (fields.length != 7 && fields.length != 8) {
      throw new IllegalArgumentException(
          "there is no profile " + text + "; give a name or a line as in " + NAMED);
    }
    double[] values =
        Arrays.stream(fields).skip(1).mapToDouble(Double::parseDouble).toArray();
    return new LinkProfile(
        fields[0],
        values[0],
        values[1],
        values[2],
        values[3],
        values[4],
        values[5],
        values.length > 6 ? values[6] : 1);
  }

  LinkProfile afterStep() {
    return new LinkProfile(
        name, rttMillis * step, downKbit, upKbit, lossPercent, jitterMillis, queueMillis, 1);
  }

  double kbit(LinkDirection direction) {
    return direction == UP ? upKbit : downKbit;
  }

  double bytesPerSecond(LinkDirection direction) {
    return kbit(direction) * 125;
  }

  /** What one TCP connection can carry. With loss that is less than the rate (Mathis formula). */
  double usableBytesPerSecond(LinkDirection direction) {
    return Math.min(
        bytesPerSecond(direction),
        SEGMENT_BYTES / (rttMillis / 1000) / Math.sqrt(lossPercent / 100));
  }

  /** What the link carries in this time, 20 MB at most. */
  int kilobytesIn(LinkDirection direction, int seconds) {
    return LinkSettings.kilobytes(
        Math.min(20_000, usableBytesPerSecond(direction) * seconds / 1000));
  }

  /** The message size that takes SHARE of the link at this message rate, 16 kB at most. */
  int messageBytes(LinkDirection direction, double perSecond) {
    return (int) Math.min(16_000, usableBytesPerSecond(direction) * SHARE / perSecond);
  }
}
