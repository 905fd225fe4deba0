package io.fencewire.service.reach;

import io.fencewire.peer.Service;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireException;

/**
 * The question for nodes that provide a service, and what they tell the whole network.
 *
 * @param odds of the nodes that do, one of 2^odds is to answer, whatever the others do; -1 if a few
 *     answers are enough
 */
record ProviderQuery(Service service, int odds) {
  /** What the question to everybody begins with, and the answer. */
  static final int QUESTION = 3;

  static final int OFFER = 4;

  /** Whether the history verticle provides this service and searches for it. */
  static boolean isOfHistory(Service service) {
    return service.topic().startsWith(TopicMessage.OF_KEEPERS);
  }

  /** The odds, the kind of the service, and its topic. */
  void writeTo(ByteWriter out) {
    out.u8((odds + 1) & 0xff); // a few are 255
    write(service, out);
  }

  static ProviderQuery read(ByteReader in) throws WireException {
    int odds = (byte) in.u8("odds") - 1;
    return new ProviderQuery(readService(in), odds);
  }

  private static void write(Service service, ByteWriter out) {
    out.u8(service.isStream() ? 1 : 0);
    TopicMessage.encode(service.topic(), out);
  }

  static Service readService(ByteReader in) throws WireException {
    boolean isStream = in.flag("streams");
    return new Service(TopicMessage.decode(in), isStream);
  }

  /** The question to everybody. */
  byte[] encode() {
    ByteWriter out = new ByteWriter(64).u8(QUESTION);
    writeTo(out);
    return out.toArray();
  }

  /** A node provides a service, and says where it is. */
  static byte[] offer(Service service, PeerRecord card) {
    ByteWriter out = new ByteWriter(256).u8(OFFER);
    write(service, out);
    card.writeTo(out);
    return out.toArray();
  }
}
