package io.fencewire.protocol.aleo;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.protocol.wire.AleoBlockLocators;
import io.fencewire.protocol.wire.AleoBlockLocators.Locator;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

class ForkDetectorTest {
  private final ForkDetector chains = new ForkDetector();

  @Test
  void whoeverNamesAnotherBlockThanMostIsOnAnotherChain() {
    List<Locator> forked = chain(23_456_789, 23_450_100);
    chains.add(forked);
    assertThat(chains.elsewhere(forked)).as("alone").isNull();
    chains.add(chain(23_456_790, Long.MAX_VALUE));
    assertThat(chains.elsewhere(forked)).as("one against one").isNull();
    chains.add(chain(23_456_712, Long.MAX_VALUE));
    assertThat(chains.elsewhere(forked)).isEqualTo(block(23_456_700, true));
    assertThat(chains.elsewhere(chain(23_456_755, Long.MAX_VALUE))).isNull();
  }

  @Test
  void theLowestBlockThatDiffersIsNamedHoweverFarTheNodesAre() {
    List<Locator> forked = chain(23_456_789, 22_000_000);
    chains.add(forked);
    chains.add(chain(23_461_234, Long.MAX_VALUE));
    chains.add(chain(23_999_999, Long.MAX_VALUE));
    assertThat(chains.elsewhere(forked)).isEqualTo(block(23_000_000, true));
  }

  /** The landmarks of a node whose blocks from a height on are others. */
  private static List<Locator> chain(long height, long forkedAt) {
    return AleoBlockLocators.upTo(height, each -> block(each, each >= forkedAt).hash())
        .landmarks();
  }

  private static Locator block(long height, boolean forked) {
    return new Locator(
        height,
        Bytes.wrap(
            new ByteWriter(32).u64(height).u64(forked ? 1 : 0).u64(0).u64(0).toArray()));
  }
}
