package io.fencewire.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.protocol.wire.BlobId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Frame;
import io.fencewire.protocol.wire.Reply;
import io.fencewire.protocol.wire.Request;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A reply gets the lane in which it does not wait behind bulk data. */
class MessageSenderTest {
  private static final int LONG_BYTES = 8_000;

  private final ToyNetwork network = new ToyNetwork();
  private final ToyServer server = new ToyServer(network, 1);
  private final ServerConnection connection = server.dial(new ToyServer(network, 2));
  private final MessageSender sender = new MessageSender(
      server.server().table(), server, server.server().counters(), Long.MAX_VALUE);
  private final List<byte[]> frames = new ArrayList<>();

  @Test
  void onlyASmallReplyIsUrgent() {
    reply(1, "prices", LONG_BYTES);
    byte[] small = reply(2, "prices", 10);
    connection.queue().takeUrgent(frames);
    assertThat(frames).containsExactly(small);
  }

  @Test
  void aLongReplyPassesTheSlicesOfFiles() {
    reply(1, BlobId.REQUEST_TOPIC, LONG_BYTES);
    byte[] secondSlice = reply(2, BlobId.REQUEST_TOPIC, LONG_BYTES);
    byte[] prices = reply(3, "prices", LONG_BYTES);
    connection.queue().takeBulk(frames, 64 * 1024, false, max -> null);
    assertThat(frames).containsSubsequence(prices, secondSlice);
  }

  /** Returns the frame. */
  private byte[] reply(long id, String topic, int bytes) {
    Request request = new Request(id, id, 1_000, topic, Bytes.wrap(new byte[0]));
    assertThat(connection.requests().begin(request)).isTrue();
    Reply reply = new Reply(id, null, Bytes.wrap(new byte[bytes]));
    sender.reply(connection, reply);
    return Frame.encode(reply);
  }
}
