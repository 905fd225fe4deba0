package io.fencewire.service.blob;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.common.Sha256;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.protocol.wire.BlobId;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.storage.journal.ContentIndex.ContentState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The facts that an entry of release 5 gives. Such a file ends after its references. */
class BlobEntryTest {
  private static final int WANTED = 1;
  private static final int EVICTED = 32;
  private static final long QUOTA = 1 << 20;
  private static final PeerId AUTHOR = PeerId.of(Sha256.of(new byte[] {1}));
  private static final PeerId HUB = PeerId.of(Sha256.of(new byte[] {2}));
  private static final LogId LOG = new LogId(AUTHOR, 7);
  private static final BlobId ID = new BlobId("firmware", AUTHOR, 1_000, Bytes.wrap(new byte[32]));

  private static BlobEntry ofRelease5(int flags, List<PeerId> holders) throws WireException {
    ByteWriter out = StateFileCodec.begin("fwblobid");
    ID.encode(out);
    out.u16(6).bytes("v2.bin".getBytes(StandardCharsets.UTF_8)).u64(5_000).u8(flags);
    out.u16(holders.size());
    holders.forEach(holder -> out.bytes(holder.toBytes()));
    out.u16(1).log(LOG).u64(12).u64(3).u8(0).u8(0);
    return BlobEntry.decode(StateFileCodec.finish(out));
  }

  private static BlobEntry savedAgain(BlobEntry entry) throws WireException {
    return BlobEntry.decode(entry.encode());
  }

  @Test
  void itKeepsItsFieldsAndArrivedWhenItWasPublished() throws WireException {
    BlobEntry entry = ofRelease5(WANTED, List.of(HUB));

    assertThat(entry.id).isEqualTo(ID);
    assertThat(entry.name).isEqualTo("v2.bin");
    assertThat(entry.arrivalMillis()).isEqualTo(5_000);
    assertThat(entry.holders).containsExactly(HUB);
    assertThat(entry.references)
        .containsExactly(new BlobEntry.Reference(new MessageId(LOG, 12), 3, Bytes.EMPTY, null));
    assertThat(entry.state(QUOTA, Authorizer.OPEN)).isEqualTo(ContentState.MISSING);
  }

  @ParameterizedTest(name = "{2} at {0}")
  @CsvSource({
    "anna,   23b77f4f4bcf5f7093e183268ebda0c9, tuesday.log, true,  MISSING",
    "anna,   972717f456d23c7a46a1b4a3f1cadfda, monday.log,  true,  MISSING",
    "anna,   8cd72f17616b4bc20c04d39991a84a5b, 1.0.bin,     false, UNWANTED",
    "hub1,   972717f456d23c7a46a1b4a3f1cadfda, monday.log,  false, MISSING",
    "camera, 7c9a5af534838fbafb3350323cbc03d3, lost.mp4,    false, DROPPED"
  })
  void theSamplesOfTheReleaseGiveTheirFacts(
      String node, String stem, String name, boolean isPublished, ContentState withoutContent)
      throws IOException, WireException {
    BlobEntry entry = BlobEntry.decode(Files.readAllBytes(
        Path.of("src/test/resources/released/files/fifth", node, "messages", stem + ".blob")));

    assertThat(entry.name).isEqualTo(name);
    assertThat(entry.isPublished).isEqualTo(isPublished);
    assertThat(entry.state(QUOTA, Authorizer.OPEN)).isEqualTo(withoutContent);
  }

  /** The flags are: wanted (1), no hub has it yet (4), taken as a gateway (16). */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "the author before a copy,        5, false, true,  KEPT",
    "the author after a copy,         1, true,  true,  KEPT",
    "a hub,                           1, false, false, KEPT",
    "a gateway before a hub has it,  21, false, false, HELD",
    "a gateway after a hub has it,   17, true,  false, KEPT",
    "a node that has only fetched it, 0, false, false, CACHED"
  })
  void itCountsAsPublishedOnlyAtItsAuthor(
      String node, int flags, boolean hasHolder, boolean isPublished, BlobEntry.Grade grade)
      throws WireException {
    BlobEntry old = ofRelease5(flags, hasHolder ? List.of(HUB) : List.of());

    for (BlobEntry entry : List.of(old, savedAgain(old))) {
      assertThat(entry.isPublished).as(node).isEqualTo(isPublished);
      assertThat(entry.grade()).as(node).isEqualTo(grade);
    }
  }

  @Test
  void theEvictionAtAnotherHubOutlastsASave() throws WireException {
    BlobEntry entry = ofRelease5(WANTED, List.of());
    assertThat(savedAgain(entry).isKnownAsEvicted()).isFalse();

    entry.isEvictedElsewhere = true;

    assertThat(savedAgain(entry).isKnownAsEvicted()).isTrue();
    assertThat(savedAgain(entry).mayHaveBeenPart).isFalse();
  }

  @Test
  void whatRelease5HasEvictedMayHaveBeenAPartAlsoAfterASave() throws WireException {
    BlobEntry entry = ofRelease5(EVICTED, List.of());

    assertThat(entry.state(QUOTA, Authorizer.OPEN)).isEqualTo(ContentState.DROPPED);
    assertThat(savedAgain(entry).state(QUOTA, Authorizer.OPEN)).isEqualTo(ContentState.DROPPED);
  }

  @ParameterizedTest
  @CsvSource({"COMPLETE, EVICTED", "PARTIAL, UNWANTED"})
  void aLaterEvictionCountsOnlyIfTheContentWasWhole(BlobEntry.Content content, ContentState state)
      throws WireException {
    BlobEntry entry = ofRelease5(EVICTED, List.of());
    entry.want();
    entry.content = content;

    entry.drop();

    assertThat(savedAgain(entry).state(QUOTA, Authorizer.OPEN)).isEqualTo(state);
  }
}
