package io.fencewire.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.PortAllocator;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.KeyFile;
import io.fencewire.protocol.identity.MemberMarker;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A command takes a member's key into no open network. */
class MembershipOptionsTest {
  @Test
  void aMembersKeyWithoutItsMembershipIsRefused(@TempDir Path folder) throws IOException {
    Path key = folder.resolve("node.key");
    KeyFile.make(key, Ed25519Identity.KEY_FORM, new SecureRandom());
    MemberMarker.addTo(key);

    CommandRun run = CommandRun.of(
        Map.of(),
        "request",
        "127.0.0.1:" + PortAllocator.reserve(),
        "stock",
        "milk",
        "--key-file",
        key.toString());

    assertThat(run.err()).contains("has no membership", "--invitation", "To leave the network");
    assertThat(run.code()).isEqualTo(2);
  }
}
