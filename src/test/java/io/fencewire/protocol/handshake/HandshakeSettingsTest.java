package io.fencewire.protocol.handshake;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.protocol.wire.Bytes;
import org.junit.jupiter.api.Test;

class HandshakeSettingsTest {
  private static final String FENCEWIRE =
      "f4d63863f09ee6c0d3311a964d28cdd1230d2b82c88e5080bf3389db29171536"; // its SHA-256

  private final HandshakeSettings terms = HandshakePair.terms(1, "fencewire", 4130);

  @Test
  void theGenesisFieldIsTheNetworkAndTheExtensionVersion() {
    assertThat(terms.profile().genesis()).hasToString(FENCEWIRE + "0800" + "00".repeat(246));
    assertThat(terms.profile().restrictionsId()).hasToString("00".repeat(32));
    assertThat(ProtocolFamily.PRIVATE.extensionVersionOf(terms.profile().genesis()))
        .isEqualTo(8);
  }

  @Test
  void theExtensionVersionIsLittleEndianAndUnsigned() {
    Bytes genesis = Bytes.parse(FENCEWIRE + "ff80" + "00".repeat(246));
    assertThat(ProtocolFamily.PRIVATE.extensionVersionOf(genesis)).isEqualTo(0x80ff);
  }
}
