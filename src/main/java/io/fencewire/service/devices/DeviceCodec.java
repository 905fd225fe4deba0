package io.fencewire.service.devices;

import io.fencewire.peer.CloseReason;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.service.devices.DeviceObservation.Detail;
import io.fencewire.service.devices.DeviceObservation.Dismissal;
import io.fencewire.service.devices.DeviceObservation.Ending;
import io.fencewire.service.devices.DeviceObservation.Kind;
import io.fencewire.service.devices.DeviceObservation.LastMessage;
import io.fencewire.service.devices.DeviceObservation.Observer;
import io.fencewire.service.devices.DeviceObservation.Route;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The requests about devices, and the observations in them and in the file. docs/internals/protocol.md has the format. */
final class DeviceCodec {
  static final String TOPIC = TopicMessage.OF_KEEPERS + "devices";

  /** A {@link DeviceReport}. The reply is empty. */
  static final int REPORT = 1;

  /** A {@link Pull} of another hub. The reply is a {@link Page}. */
  static final int PULL = 2;

  /** A query in JSON, with a reply in JSON. */
  static final int QUERY = 3;

  /** So many observations fit a reply, whatever they hold. */
  static final int PAGE_SIZE = 256;

  /** No age is higher, so no sum of times overflows. */
  private static final long AGE_MAX = 1L << 46;

  /**
   * Asks for the changes of another list. It also tells how far the asker's own list is, so that the other can ask back.
   *
   * @param isUrgent whether the other hub first records what has just happened
   * @param cursors for each known process of the other hub, the last of its changes that the asker has
   */
  record Pull(long epoch, long version, boolean isUrgent, Map<Long, Long> cursors) {}

  /** The changes of the process with this epoch, up to a version. */
  record Page(long epoch, long version, boolean isLast, List<DeviceObservation> observations) {}

  private DeviceCodec() {}

  static byte[] encode(DeviceReport report) {
    ByteWriter out = new ByteWriter(DeviceReport.BYTES_MAX).u8(REPORT);
    report.encode(out);
    return out.toArray();
  }

  static byte[] encode(Pull pull) {
    ByteWriter out =
        new ByteWriter(64).u8(PULL).u64(pull.epoch).u64(pull.version).u8(pull.isUrgent ? 1 : 0);
    writeNumbers(pull.cursors, out);
    return out.toArray();
  }

  /** Reads what follows the kind. */
  static Pull decodePull(ByteReader in) throws WireException {
    return new Pull(in.u64("epoch"), in.u64("version"), in.flag("urgent"), readNumbers(in));
  }

  static void writeNumbers(Map<Long, Long> byEpoch, ByteWriter out) {
    out.u16(byEpoch.size());
    byEpoch.forEach((epoch, number) -> out.u64(epoch).u64(number));
  }

  static Map<Long, Long> readNumbers(ByteReader in) throws WireException {
    Map<Long, Long> byEpoch = new LinkedHashMap<>();
    for (int left = in.u16("epochs"); left > 0; left--) {
      byEpoch.put(in.u64("epoch"), in.u64("number"));
    }
    return byEpoch;
  }

  static byte[] encode(Page page, long now) {
    ByteWriter out = new ByteWriter(256).u64(page.epoch).u64(page.version).u8(page.isLast ? 1 : 0);
    write(page.observations, now, out);
    return out.toArray();
  }

  /** Ages count from the time of the request. So a copy is never younger than its original, and can't displace it. */
  static Page decodePage(ByteReader in, long askedAt) throws WireException {
    return new Page(in.u64("epoch"), in.u64("version"), in.flag("last"), read(in, askedAt));
  }

  /** Writes at most {@link #PAGE_SIZE} observations, with ages in place of their times. */
  static void write(List<DeviceObservation> observations, long now, ByteWriter out) {
    List<Observer> observers =
        observations.stream().map(DeviceObservation::observer).distinct().toList();
    out.u16(observers.size());
    observers.forEach(one -> out.bytes(one.hub().toBytes()).u64(one.epoch()));
    out.u16(observations.size());
    for (DeviceObservation one : observations) {
      out.bytes(one.device().toBytes())
          .constant(one.kind())
          .u16(observers.indexOf(one.observer()))
          .u64(one.number());
      Issuer.encode(one.issuer(), out);
      out.u64(Math.min(AGE_MAX, Math.max(0, now - one.at())));
      if (one.detail() instanceof Route route) {
        writeKey(route.via(), out);
        out.constant(route.ending())
            .u8(route.reason().code(true))
            .u8(route.isLasting() ? 1 : 0)
            .u8(route.isHub() ? 1 : 0);
      } else if (one.detail() instanceof LastMessage message) {
        writeText(message.topic(), out);
      } else if (one.detail() instanceof DeviceReport report) {
        report.encode(out);
      }
    }
  }

  static List<DeviceObservation> read(ByteReader in, long now) throws WireException {
    List<Observer> observers = new ArrayList<>();
    for (int left = in.u16("observers"); left > 0; left--) {
      observers.add(new Observer(key(in), in.u64("epoch")));
    }
    List<DeviceObservation> observations = new ArrayList<>();
    for (int left = in.u16("observations"); left > 0; left--) {
      PeerId device = key(in);
      Kind kind = in.constant(Kind.values(), "kind of observation");
      int observer = in.u16("observer");
      long number = in.u64("number");
      Issuer issuer = Issuer.decode(in);
      long age = in.u64("age");
      if (observer >= observers.size() || age < 0 || age > AGE_MAX) {
        throw new WireException("an observation has observer " + observer + " of "
            + observers.size() + ", and the age " + age);
      }
      observations.add(new DeviceObservation(
          device, kind, observers.get(observer), number, issuer, now - age, detail(kind, in), 0));
    }
    return observations;
  }

  private static Detail detail(Kind kind, ByteReader in) throws WireException {
    return switch (kind) {
      case CONNECTION, CIRCUIT, CLAIM ->
        new Route(
            optionalKey(in),
            in.constant(Ending.values(), "ending"),
            CloseReason.ofCode(in.u8("reason")),
            in.flag("lasting"),
            in.flag("hub"));
      case MESSAGE -> new LastMessage(readText(in, TopicMessage.TOPIC_MAX));
      case REPORT -> DeviceReport.decode(in);
      case DISMISSAL -> new Dismissal();
    };
  }

  private static void writeKey(@Nullable PeerId key, ByteWriter out) {
    out.u8(key == null ? 0 : 1).bytes(key == null ? new byte[0] : key.toBytes());
  }

  private static @Nullable PeerId optionalKey(ByteReader in) throws WireException {
    return in.flag("presence of a key") ? key(in) : null;
  }

  private static PeerId key(ByteReader in) throws WireException {
    return PeerId.of(in.array(PeerId.SIZE, "key"));
  }

  static void writeText(String text, ByteWriter out) {
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    out.u8(utf8.length).bytes(utf8);
  }

  /** Malformed UTF-8 is refused, because its replacement would exceed the limit when it is written again. */
  static String readText(ByteReader in, int bytesMax) throws WireException {
    byte[] utf8 = in.array(in.u8("length of a text"), "text");
    String text = new String(utf8, StandardCharsets.UTF_8);
    if (utf8.length > bytesMax || !Arrays.equals(utf8, text.getBytes(StandardCharsets.UTF_8))) {
      throw new WireException("expected at most " + bytesMax + " bytes of UTF-8");
    }
    return text;
  }
}
