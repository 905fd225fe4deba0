package io.fencewire.protocol.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.NodeType;
import io.fencewire.peer.PeerId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A message that can't be sent can't be made, and bytes that mean one are refused. */
class MessageRulesTest {
  private static final Bytes ID = zeros(32);

  @Test
  void theHandshakeHasItsRanges() {
    PeerId peer = PeerId.of(new byte[32]);
    refused(() -> new ChallengeRequest(-1, 1, NodeType.CLIENT, peer, 0), "version is -1");
    refused(() -> new ChallengeRequest(1L << 32, 1, NodeType.CLIENT, peer, 0), "4294967296");
    refused(() -> new ChallengeRequest(17, -1, NodeType.CLIENT, peer, 0), "port is -1");
    refused(() -> new ChallengeRequest(17, 65536, NodeType.CLIENT, peer, 0), "port is 65536");
    refused(
        () -> new ChallengeResponse(zeros(279), ID, zeros(64), 0), "genesis is 279; expected 280");
    refused(() -> new ChallengeResponse(zeros(280), zeros(33), zeros(64), 0), "is 33; expected 32");
    refused(() -> new ChallengeResponse(zeros(280), ID, Bytes.EMPTY, 0), "1 to 128");
    refused(() -> new ChallengeResponse(zeros(280), ID, zeros(129), 0), "1 to 128");
    refused(() -> new HandshakeVerdict(true, 1), "code (accepted) is 1; expected 0");
    refused(() -> new HandshakeVerdict(false, 256), "0 to 255");
  }

  @Test
  void theUpkeepHasItsRanges() {
    ListenAddress address = ListenAddress.parse("127.0.0.1:1");
    refused(() -> new Disconnect(256, 0), "code is 256");
    refused(() -> new Disconnect(-1, 0), "code is -1");
    refused(() -> new Disconnect(13, 4130), "port (code is 13) is 4130; expected 0");
    refused(() -> new Disconnect(14, 65536), "0 to 65535");
    refused(() -> new AddressResponse(Collections.nCopies(256, address)), "256; expected 0 to 255");
    refused(() -> new Ping(-1, NodeType.CLIENT, null), "version is -1");
    refused(() -> new AleoBlockRequest(5, 5), "expected start < end");
    refused(() -> new AleoBlockRequest(0, 1L << 32), "end is 4294967296");
    refused(() -> new AleoBlockResponse(7, 5, Bytes.EMPTY), "expected start < end");
    refused(() -> new AleoBlockResponse(0, 5, Bytes.EMPTY), "start is 0; expected 1 to");
    refused(
        () -> new AleoBlockResponse(1, 5, Bytes.EMPTY, 11), "version is 11; expected 12 to 65535");
    refused(
        () -> new AleoBlockResponse(1, 5, Bytes.EMPTY, 65_536),
        "version is 65536; expected 12 to 65535");
    refused(() -> new AleoPuzzleResponse(zeros(31), zeros(280)), "epoch hash is 31; expected 32");
    refused(() -> new AleoPuzzleResponse(ID, zeros(0)), "header is 0; expected 280");
  }

  @Test
  void theItemsHaveTheirRanges() {
    refused(
        () -> new UnconfirmedTransaction(zeros(31), Bytes.EMPTY),
        "transaction id is 31; expected 32");
    refused(() -> new HaveBatchesMessage(List.of()), "number of ranges is 0; expected 1 to 1024");
    refused(() -> new WantBatchesMessage(Batches.ranges(1025), true), "1025; expected 1 to 1024");
    refused(() -> new BatchesGoneMessage(Batches.ranges(1025)), "1025; expected 1 to 1024");
    refused(() -> new StopPushMessage(List.of()), "number of logs is 0; expected 1 to 1024");
  }

  @Test
  void aMessageKeepsACopyOfItsList() {
    List<LogRange> ranges = new ArrayList<>(Batches.ranges(1));
    HaveBatchesMessage have = new HaveBatchesMessage(ranges);
    ranges.clear();
    assertThat(have.ranges()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "08000000 0700 11000000 04 00 | node type at byte 4 of the body is 4; expected 0 to 3",
        "08000000 0700 11000000 00 03 | block locators at byte 5 of the body is 3; expected 0 to 2",
        "03000000 0800 03 | fork at byte 0 of the body is 3; expected 0 to 2",
        "03000000 0001 02 | verdict at byte 0 of the body is 2; expected 0 or 1",
        "0f000000 0b00 0000000000000000 00 00000000 | starts with the byte 0; expected 1, for data",
        "0f000000 0b00 0000000000000000 02 00000000 | starts with the byte 2; expected 1, for data",
        "10000000 0b00 0000000000000000 01 02000000 aa | needs 2 bytes, but only 1 are left",
        "0a000000 0600 01 02 00000000 0000 | kind of IP address at byte 1 of the body is 2",
        "0a000000 0000 05000000 05000000 | expected start < end",
        "15000000 0100 00000000 01000000 02000000 01 00000000 0000 | version is 0; expected 12 to 65535",
        "05000000 0400 08 2210 | 2 unexpected trailing bytes at byte 1 of the body",
        "03000000 0400 0e | port at byte 1 of the body needs 2 bytes, but only 0 are left",
        "04000000 0401 0000 | number of ranges is 0; expected 1 to 1024",
      })
  void bytesThatMeanNoMessageAreRefused(String frame, String problem) {
    refusedBytes(frame, problem);
  }

  /** Nothing, a lone continuation, a cut character, an overlong one, a surrogate, one too high. */
  @ParameterizedTest
  @ValueSource(strings = {"", "80", "c3", "c080", "eda080", "f4908080"})
  void aTopicThatIsNotUtf8IsRefused(String topic) {
    refusedBytes(
        batch(1, 1, topic, "0100 00000000"), "a topic must be 1 to 255 bytes of well-formed UTF-8");
  }

  @Test
  void aBatchHasMessagesAndNumbersFromOneOn() {
    refusedBytes(batch(0, 1, "74", "0100 00000000"), "batch 0 has 1 messages from number 1 on");
    refusedBytes(batch(1, 0, "74", "0100 00000000"), "batch 1 has 1 messages from number 0 on");
    long far = Long.MAX_VALUE;
    refusedBytes(batch(far, 1, "74", "0100 00000000"), "batch " + far + " has 1 messages");
    refusedBytes(batch(1, far, "74", "0100 00000000"), "messages from number " + far + " on");
    assertThatIllegalArgumentException().isThrownBy(() -> new LogRange(Batches.LOG, 1, far));
    refusedBytes(batch(1, 1, "74", "0000"), "batch 1 has 0 messages");
    refusedBytes(batch(1, 1, "74", "0100 05000000 01"), "needs 5 bytes, but only 1 are left");
  }

  @Test
  void theReplacementCharacterItselfIsAFineTopic() throws WireException {
    FrameDecoder decoder = new FrameDecoder(WireLimits.PRIVATE);
    decoder.feed(Golden.hex(batch(1, 1, "efbfbd", "0100 00000000")));
    assertThat(((Batch) decoder.next()).topic()).isEqualTo("\ufffd");
  }

  private static String batch(long number, long first, String topic, String messages) {
    String body = "0301" + "00".repeat(4 + 64 + 32 + 8)
        + "%016x%016x".formatted(Long.reverseBytes(number), Long.reverseBytes(first))
        + "00".repeat(8)
        + "%02x".formatted(topic.length() / 2) + topic + messages.replace(" ", "");
    return "%02x000000".formatted(body.length() / 2) + body;
  }

  private static void refusedBytes(String frame, String problem) {
    FrameDecoder decoder = new FrameDecoder(Golden.NO_LIMITS);
    decoder.feed(Golden.hex(frame));
    assertThatExceptionOfType(WireException.class)
        .isThrownBy(decoder::next)
        .withMessageContaining(problem);
  }

  private static void refused(Supplier<WireMessage> message, String problem) {
    assertThatIllegalArgumentException()
        .isThrownBy(message::get)
        .withMessageContaining(problem)
        .withMessageContaining("; expected ");
  }

  private static Bytes zeros(int count) {
    return Bytes.wrap(new byte[count]);
  }
}
