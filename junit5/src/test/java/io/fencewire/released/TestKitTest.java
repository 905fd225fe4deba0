package io.fencewire.released;

import io.fencewire.junit5.Net;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that were compiled against the released kit still compile and run. */
class TestKitTest {
  @Test
  void everythingThatWasReleasedIsStillThere() throws Exception {
    Path classes =
        Path.of(Net.class.getProtectionDomain().getCodeSource().getLocation().toURI());

    new Released("signatures.txt")
        .mustBeAmong(Signatures.of(classes, List.of("io.fencewire.junit5")));
  }
}
