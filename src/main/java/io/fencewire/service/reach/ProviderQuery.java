package io.fencewire.service.reach;

import io.fencewire.peer.Service;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireException;

/**
 * A query for the providers of a service, and the encoding of their offers.
 *
 * @param odds one in 2^odds providers must reply, whatever the others do; -1 if a few replies are
 *     enough
 */
record ProviderQuery(Service service, int odds) {
  /** The type bytes of a network-wide query and of an offer. */
  static final int QUERY = 3;

  static final int OFFER = 4;

  /** Whether the history verticle provides this service and searches for it. */
  static boolean isOfHistory(Service service) {
    return service.topic().startsWith(TopicMessage.OF_KEEPERS);
  }

  /** Writes the odds, the kind of service and its topic. */
  void writeTo(ByteWriter out) {
    out.u8((odds + 1) & 0xff); // FEW is encoded as 255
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

  /** Encodes the network-wide query. */
  byte[] encode() {
    ByteWriter out = new ByteWriter(64).u8(QUERY);
    writeTo(out);
    return out.toArray();
  }

  /** Encodes an offer: the service and the provider's peer record. */
  static byte[] offer(Service service, PeerRouteRecord peerRecord) {
    ByteWriter out = new ByteWriter(256).u8(OFFER);
    write(service, out);
    peerRecord.writeTo(out);
    return out.toArray();
  }
}
