package io.fencewire.service.history;

import io.fencewire.bus.message.DirectMessage.Asked;
import io.fencewire.bus.message.DirectMessage.Offered;
import io.fencewire.bus.message.SyncMessage.ChangeNotice;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.service.history.legacy.LegacySamples;
import java.util.stream.Stream;

/** Makes a simulated node serve its store as the second release does: by topic, over streams. */
public final class SimReleasedReplica {
  /** The node still reads as this build does, which needs the notices. */
  private static final Bytes NOTICE =
      SyncCodec.encodeCall(new SyncCodec.StoreCall(0, new ChangeNotice()));

  private SimReleasedReplica() {}

  /** Whether that release has a handler for this bus record, with these logs and tables. */
  public static boolean handles(Object record, Stream<String> logs, Stream<String> tables) {
    if (record instanceof Asked request) {
      return request.topic().equals(SyncServer.TOPIC)
          ? request.body().equals(NOTICE)
          : !request.topic().equals(DiscoveryAdapter.TOPIC);
    }
    return !(record instanceof Offered stream)
        || !stream.topic().startsWith(TopicMessage.OF_KEEPERS)
        || LegacySamples.services(logs, tables)
            .anyMatch(service -> service.topic().equals(stream.topic()));
  }
}
