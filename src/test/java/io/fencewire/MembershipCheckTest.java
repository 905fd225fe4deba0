package io.fencewire;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.house.Platform;
import io.fencewire.protocol.identity.MemberMarker;
import io.fencewire.protocol.identity.StartCounter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No part of a member starts as an open node. */
class MembershipCheckTest {
  @TempDir
  Path folder;

  private PrivateNetworkFixture net;

  @BeforeEach
  void start() {
    net = new PrivateNetworkFixture(folder);
  }

  @AfterEach
  void stop() {
    net.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {".key", ".key.starts", ""})
  void eachPartAloneIsRefusedUntilTheNodeIsInvited(String part) throws IOException {
    await(net.hub.close());
    Files.move(folder.resolve("hub" + part), folder.resolve("moved" + part));

    assertThatThrownBy(() -> net.start(net.replica("moved")))
        .hasMessageContainingAll("network.invitation", "To leave the network");
    assertThat(isMember(net.replica("moved").setInvitation(net.firstInvitation)))
        .isTrue();
  }

  @Test
  void aKeyWithoutTheLineHasLeft() throws IOException {
    Path key = Files.copy(folder.resolve("hub.key"), folder.resolve("left.key"));
    Files.writeString(key, Files.readString(key).replace(MemberMarker.LINE, ""));
    await(net.hub.close());

    assertThat(isMember(net.options("left"))).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"rw-------", "r--------"})
  void aKeyKeepsItsEncodingAndItsProtection(String mode) throws IOException {
    String text = Files.readString(folder.resolve("hub.key"))
        .replace(MemberMarker.LINE, "")
        .strip();
    Path key = Files.writeString(folder.resolve("old.key"), text, StandardCharsets.UTF_16);
    Platform.setMode(key, mode);
    await(net.hub.close());
    await(net.start(net.options("old").setInvitation(net.firstInvitation)).close());

    assertThat(isMember(net.options("old"))).isTrue();
    assertThat(MemberMarker.isIn(key)).isEqualTo(mode.contains("w"));
    new StartCounter(key, null).raise(Integer.MAX_VALUE);
    assertThat(MemberMarker.isIn(folder.resolve("old.key.starts"))).isTrue();
  }

  @Test
  void aMembersDirectoryOfTheThirdReleaseIsRefused() throws IOException {
    Path old = Files.createDirectory(folder.resolve("old"));
    try (Stream<Path> files =
        Files.list(Path.of("src/test/resources/released/files/third/messages"))) {
      for (Path file : files.toList()) {
        Files.copy(file, old.resolve(file.getFileName()));
      }
    }

    assertThatThrownBy(() -> net.start(net.replica("old"))).hasMessageContaining("private network");
  }

  @Test
  void aMemberWithoutAKeyFileKeepsItsKeyInItsDirectory() {
    FencewireOptions options =
        new FencewireOptions().setStorageDirectory(folder.resolve("till").toString());
    Node first = net.start(new FencewireOptions(options).setInvitation(net.firstInvitation));
    await(first.close());

    Node second = net.start(options);

    assertThat(second.identity()).isEqualTo(first.identity());
    assertThat(second.network().membership().isPrivate()).isTrue();
  }

  private boolean isMember(FencewireOptions options) {
    return net.start(options).network().membership().isPrivate();
  }
}
