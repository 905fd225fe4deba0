package io.fencewire.protocol.wire;

import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import java.util.ArrayList;
import java.util.List;

/** The sender gets these logs from another peer, and wants only announcements of their batches. */
public record StopPushMessage(List<LogId> logs) implements WireMessage {
  /** Checks their number. */
  public StopPushMessage {
    FieldRangeCheck.check(logs.size(), 1, LogRange.RANGES_MAX, "the number of logs");
    logs = List.copyOf(logs);
  }

  @Override
  public void encode(ByteWriter out) {
    out.u16(logs.size());
    logs.forEach(out::log);
  }

  static StopPushMessage decode(ByteReader in) throws WireException {
    int count = in.room(in.u16("number of logs"), PeerId.SIZE + Long.BYTES, "logs");
    List<LogId> logs = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      logs.add(in.log());
    }
    return new StopPushMessage(logs);
  }
}
