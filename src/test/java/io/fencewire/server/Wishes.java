package io.fencewire.server;

import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.ServerCommand;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.Frame;
import io.fencewire.protocol.wire.Request;
import io.fencewire.protocol.wire.StreamCredit;
import io.fencewire.protocol.wire.StreamData;
import io.fencewire.protocol.wire.StreamOpen;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.protocol.wire.WireMessage;
import io.fencewire.sim.LongSet;
import java.util.Arrays;

/** What commands have asked for: which frames may be written on which generation. */
final class Wishes {
  private final LongSet all = new LongSet();

  /** Takes note of a command. */
  void note(BusRecord record) {
    if (record instanceof ServerCommand.Send send) {
      all.add(wish(send.token(), Arrays.hashCode(Frame.encode(send.message()))));
    } else if (record instanceof ServerCommand.Writes turn) {
      for (ServerCommand.Write write : turn.all()) {
        int frame = Arrays.hashCode(Frame.encode(write.message()));
        write.targets().forEach(target -> all.add(wish(target.token(), frame)));
      }
    } else if (record instanceof ServerCommand.Say say) {
      say.messages()
          .forEach(message -> all.add(wish(say.token(), hash(message, Frame.encode(message)))));
    } else if (record instanceof ServerCommand.Ask ask) {
      all.add(wish(ask.peer(), Long.hashCode(ask.call())));
    } else if (record instanceof ServerCommand.Open open) {
      all.add(wish(open.peer(), open.topic().hashCode()));
    }
  }

  /** Whether this frame was asked for on this generation, or for whoever is at its other end. */
  boolean has(ServerConnection connection, byte[] frame) {
    if (!connection.hasToken()) {
      return false;
    }
    WireMessage message = message(frame);
    if (message instanceof Request request) {
      return all.contains(wish(connection.facts().peer(), Long.hashCode(request.call())));
    }
    if (message instanceof StreamOpen open) {
      return all.contains(wish(connection.facts().peer(), open.topic().hashCode()));
    }
    boolean accepts = message instanceof StreamCredit credit && credit.taken() == 0;
    return accepts || all.contains(wish(connection.token(), hash(message, frame)));
  }

  /** The server may split a stream's data. S10 checks its content. */
  private static int hash(WireMessage message, byte[] frame) {
    return message instanceof StreamData data ? Long.hashCode(data.id()) : Arrays.hashCode(frame);
  }

  private static WireMessage message(byte[] frame) {
    try {
      return Frame.decode(new ByteReader(frame, 0, frame.length));
    } catch (WireException e) {
      throw new AssertionError(e);
    }
  }

  /** As one number that is spread evenly; of one server the tokens' hashes differ. */
  private static long wish(Object whom, int frame) {
    return ((long) whom.hashCode() << 32 | (frame & 0xffff_ffffL)) * 0x9E3779B97F4A7C15L;
  }
}
