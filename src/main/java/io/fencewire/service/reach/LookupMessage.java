package io.fencewire.service.reach;

import io.fencewire.bus.message.DirectMessage.FindProviders;
import io.fencewire.common.Sha256;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Service;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * A query, a peer record or an offer, as it was published.
 *
 * @param id the id of the message, which names its author
 */
record LookupMessage(MessageId id, Bytes body) {
  /** An offer with the longest topic and all routes has half of this. */
  static final int BODY_MAX = 1_024;

  /**
   * What it is about.
   *
   * @param key the same for a query and its answers
   * @param wanted of a query for a service; else null
   */
  record Subject(int key, boolean isQuery, @Nullable ProviderQuery wanted) {}

  PeerId author() {
    return id.log().author();
  }

  ByteReader reader() {
    return new ByteReader(body.unwrap(), 0, body.size());
  }

  Subject subject() throws WireException {
    ByteReader in = reader();
    int kind = in.u8("kind");
    return switch (kind) {
      case PeerRouteRecord.RECORD -> new Subject(key(author()), false, null);
      case PeerRouteRecord.QUERY ->
        new Subject(key(PeerId.of(in.array(PeerId.SIZE, "identity"))), true, null);
      case ProviderQuery.OFFER -> new Subject(key(ProviderQuery.readService(in)), false, null);
      case ProviderQuery.QUERY -> {
        ProviderQuery wanted = ProviderQuery.read(in);
        yield new Subject(key(wanted.service()), true, wanted);
      }
      default -> throw new WireException("unknown lookup message " + kind);
    };
  }

  static int key(PeerId peer) {
    return hash(peer.toBytes());
  }

  /** An edge node's offer answers a query for replicas. */
  static int key(Service service) {
    Service asked =
        service.topic().startsWith(FindProviders.EDGE) ? FindProviders.REPLICA : service;
    ByteWriter out = new ByteWriter(64).u8(asked.isStream() ? 1 : 0);
    TopicMessage.encode(asked.topic(), out);
    return hash(out.toArray());
  }

  private static int hash(byte[] bytes) {
    return ByteBuffer.wrap(Sha256.of(bytes)).order(ByteOrder.LITTLE_ENDIAN).getInt();
  }

  void writeTo(ByteWriter out) {
    out.bytes(author().toBytes())
        .u64(id.log().run())
        .u64(id.number())
        .u16(body.size())
        .bytes(body);
  }

  static LookupMessage read(ByteReader in) throws WireException {
    LogId log = new LogId(PeerId.of(in.array(PeerId.SIZE, "author")), in.u64("run"));
    long number = in.u64("number");
    int size = in.u16("size");
    if (number < 1 || size > BODY_MAX) {
      throw new WireException(
          "a lookup message needs a number, and at most " + BODY_MAX + " bytes");
    }
    return new LookupMessage(new MessageId(log, number), in.bytes(size, "body"));
  }
}
