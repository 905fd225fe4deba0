package io.fencewire.service.blob;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.fencewire.bus.FutureLoops;
import io.fencewire.fuzz.Allocation;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.BlobId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.storage.file.FileKind;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.provider.MethodSource;

/** Any bytes are a request, a reply or an entry that can be written and read again, or are refused. */
@Timeout(30)
class BlobCodecFuzzTest {
  private static final int ALLOWANCE = 256 * 1024;
  private static final PeerId AUTHOR = PeerId.of(new byte[PeerId.SIZE]);
  private static final BlobId ID = new BlobId("videos", AUTHOR, 1L << 30, Bytes.wrap(new byte[32]));

  @MethodSource("seeds")
  @FuzzTest
  void body(byte[] input) throws Exception {
    Optional<BlobRequest> request =
        Allocation.held(ALLOWANCE, () -> attempt(() -> BlobCodec.decodeRequest(Bytes.wrap(input))));
    if (request.isPresent()) {
      assertThat(BlobCodec.decodeRequest(Bytes.wrap(BlobCodec.encode(request.get()))))
          .isEqualTo(request.get());
      if (request.get() instanceof BlobRequest.Read read) {
        assertThat(read.offset() + read.length()).isBetween(0, BlobLayout.PIECE_BYTES);
      }
    }
    Optional<BlobReply> reply = attempt(() -> BlobCodec.decodeReply(Bytes.wrap(input)));
    if (reply.isPresent()) {
      assertThat(BlobCodec.decodeReply(Bytes.wrap(BlobCodec.encode(reply.get()))))
          .isEqualTo(reply.get());
    }
    byte[] file =
        StateFileCodec.finish(StateFileCodec.begin(FileKind.BLOB_ENTRY.magic()).bytes(input));
    attempt(() -> BlobEntry.decode(file))
        .ifPresent(entry ->
            assertThat(entry.references).hasSizeLessThanOrEqualTo(BlobEntry.REFERENCES_MAX));
  }

  private static <T> Optional<T> attempt(FutureLoops.Decoding<T> decoding) {
    try {
      return Optional.of(decoding.run());
    } catch (WireException refused) {
      return Optional.empty();
    }
  }

  static Stream<byte[]> seeds() {
    MessageId message = new MessageId(new LogId(AUTHOR, 1), 1);
    BlobEntry entry = new BlobEntry(ID);
    entry.add(new BlobEntry.Reference(message, 1, ID.root(), Issuer.of(AUTHOR)));
    byte[] file = entry.encode();
    return Stream.of(
            BlobCodec.encode(new BlobRequest.AskStatus(ID, BlobRequest.Purpose.SHARE, 0, 9, 3)),
            BlobCodec.encode(new BlobRequest.Read(ID, 4, 8, 1_024)),
            BlobCodec.encode(new BlobRequest.Keep(ID, message, true, false)),
            BlobCodec.encode(new BlobReply.Status(
                BlobReply.Activity.SHARING, 7, BitSet.valueOf(new byte[] {5}), "slow")),
            BlobCodec.encode(new BlobReply.Copy(BlobReply.CopyState.HELD, 1, 2, "")),
            BlobCodec.encode(new BlobReply.Refusal("no\n")),
            Arrays.copyOfRange(file, StateFileCodec.HEADER_SIZE, file.length - Integer.BYTES))
        .flatMap(whole -> Stream.of(whole, Arrays.copyOf(whole, whole.length - 1)));
  }
}
