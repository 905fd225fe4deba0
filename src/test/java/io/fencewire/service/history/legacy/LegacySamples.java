package io.fencewire.service.history.legacy;

import static io.fencewire.service.history.RoundTripCheck.check;
import static io.fencewire.service.history.SyncSamples.LOG;
import static io.fencewire.service.history.SyncSamples.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.Service;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.service.history.legacy.LegacyCodec.GiveQuery;
import io.fencewire.service.history.legacy.LegacyCodec.ListQuery;
import io.fencewire.service.history.legacy.LegacyCodec.LogListing;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The legacy protocol, for tests of other packages. */
public final class LegacySamples {
  public static final int BUSY = LegacyCodec.BUSY;
  public static final int STREAMS_PER_PEER = LegacyServer.STREAMS_PER_PEER;

  private LegacySamples() {}

  public static Stream<Service> services(Stream<String> logs, Stream<String> tables) {
    return Stream.concat(logs.map(LegacyCodec::logService), tables.map(LegacyCodec::tableService));
  }

  public static Stream<Bytes> frames() {
    List<LogListing> logs =
        List.of(new LogListing(LOG, 5, List.of(new LogRange(LOG, 1, 3), new LogRange(LOG, 7, 9))));
    return Stream.of(
        LegacyCodec.encodeQuery(new ListQuery(3)),
        LegacyCodec.encodeQuery(new GiveQuery(logs)),
        LegacyCodec.encodeList(logs),
        LegacyCodec.encodeBatch(batch(LOG, 1, 3, 9)),
        Bytes.wrap(LegacyCodec.join(
            List.of(LegacyCodec.tableHeader(), LegacyCodec.keepalive(), Bytes.EMPTY))));
  }

  public static void checkDecoders(Bytes body) throws Exception {
    check(body, LegacyCodec::decodeQuery, LegacyCodec::encodeQuery);
    check(body, LegacyCodec::decodeList, LegacyCodec::encodeList);
    check(body, LegacyCodec::decodeBatch, LegacyCodec::encodeBatch);
    check(body, LegacySamples::split, frames -> Bytes.wrap(LegacyCodec.join(frames)));
  }

  /** Chunk boundaries change nothing. */
  private static List<Bytes> split(Bytes stream) throws WireException {
    LegacyCodec.FrameSplitter splitter = new LegacyCodec.FrameSplitter();
    List<Bytes> frames = new ArrayList<>();
    for (int at = 0; at < stream.size(); at += 7) {
      frames.addAll(splitter.add(stream.slice(at, Math.min(stream.size(), at + 7))));
    }
    assertThat(frames).isEqualTo(new LegacyCodec.FrameSplitter().add(stream));
    return frames;
  }
}
