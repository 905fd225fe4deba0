package io.fencewire.server;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.fencewire.Ear;
import io.fencewire.LoggedWarnings;
import io.fencewire.RawPeer;
import io.fencewire.bus.NodeBus;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Disconnect;
import io.fencewire.storm.Patience;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The file of listed peers: what it may hold, and that a server follows it. */
class ListedPeersTest {
  private static final PeerId SEVEN = RawPeer.identity(7).peerId();
  private static final PeerId EIGHT = RawPeer.identity(8).peerId();

  @TempDir
  private Path folder;

  private final Vertx vertx = Vertx.vertx();
  private final NodeBus bus = new NodeBus(vertx, "node");
  private Path file;

  @BeforeEach
  void nameFile() {
    file = folder.resolve("peers.txt");
  }

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  @Test
  void commentsAndEmptyLinesAreSkipped() throws IOException {
    Files.writeString(file, "# friends\n\n  " + SEVEN + "  # seven\r\n" + EIGHT + "\n" + SEVEN);

    assertThat(ListedPeers.read(file)).containsExactlyInAnyOrder(SEVEN, EIGHT);
  }

  /** Notepad and PowerShell begin a file with a mark, or write UTF-16. */
  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void aListSavedWithAByteOrderMarkIsRead(String encoding) throws IOException {
    Files.write(
        file, ("\ufeff" + SEVEN + " # Jörg\r\n" + EIGHT).getBytes(Charset.forName(encoding)));

    assertThat(ListedPeers.read(file)).containsExactlyInAnyOrder(SEVEN, EIGHT);
  }

  @Test
  void aNameInAnOlderEncodingHarmsNoIdentity() throws IOException {
    Files.write(file, ("# Jörg\r" + SEVEN).getBytes(StandardCharsets.ISO_8859_1));

    assertThat(ListedPeers.read(file)).containsExactly(SEVEN);
  }

  @Test
  void aLetterThatNobodySeesIsNamedWithItsLine() throws IOException {
    Files.writeString(file, SEVEN + "\n" + EIGHT + "\u00a0\n");

    assertThatThrownBy(() -> ListedPeers.read(file))
        .hasMessageContaining("line 2 must be an identity")
        .hasMessageEndingWith("; it has U+00A0 (NO-BREAK SPACE)");
    Files.writeString(file, SEVEN + "\n", StandardCharsets.UTF_16LE);
    assertThatThrownBy(() -> ListedPeers.read(file))
        .hasMessageContaining("line 1: a zero byte, as in UTF-16 without a byte order mark");
  }

  @Test
  void aBrokenLineIsNamed() throws IOException {
    Files.writeString(file, SEVEN + "\n" + SEVEN.toString().substring(1) + "\n");

    assertThatThrownBy(() -> ListedPeers.read(file))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("peers.txt is wrong: line 2 must be an identity (64 hexadecimal");
  }

  @Test
  void aServerWhoseListIsMissingDoesNotStart() {
    assertThat(catchThrowable(() -> await(vertx.deployVerticle(server()))))
        .hasMessageContaining("peers.allowlist = ")
        .hasMessageEndingWith(" is wrong: there is no such file");
  }

  @Test
  @Tag("slow")
  void whoFallsOffTheListIsToldAndABrokenListChangesNothing() throws Exception {
    Files.writeString(file, SEVEN + "\n");
    PeerServerVerticle server = server();
    await(vertx.deployVerticle(server));
    Ear events = Ear.at(bus, bus.addresses().events());
    try (LoggedWarnings log = new LoggedWarnings();
        RawPeer seven = RawPeer.dial(server.listening(), 7);
        RawPeer eight = RawPeer.dial(server.listening(), 8)) {
      seven.shakeHands();
      assertThat(events.next(PeerEvent.Connected.class).connection().peer()).isEqualTo(SEVEN);
      eight.shakeHands();
      assertThat(eight.next(Disconnect.class).code()).isEqualTo(16);

      Files.writeString(file, "nobody\n");
      Patience.until(
          () -> log.lines().stream().anyMatch(ListedPeersTest::isOfTheFirstLine),
          () -> "only these warnings: " + log.lines());
      assertThat(events.soFar(PeerEvent.Disconnected.class)).isEmpty();

      Files.writeString(file, EIGHT + "\n");
      assertThat(seven.next(Disconnect.class).code()).isEqualTo(16);
      assertThat(events.next(PeerEvent.Disconnected.class).reason())
          .isEqualTo(CloseReason.NOT_ADMITTED);
    }
  }

  @Test
  @Tag("slow")
  void aChangeOfTheFileIsNoticedWithoutAnybodyAsking() throws IOException {
    Files.writeString(file, SEVEN + "\n");
    PeerServerVerticle server = server();
    await(vertx.deployVerticle(server));
    try (RawPeer seven = RawPeer.dial(server.listening(), 7)) {
      seven.shakeHands();
      Files.writeString(file, "# nobody\n");

      assertThat(seven.next(Disconnect.class).code()).isEqualTo(16);
    }
  }

  private static boolean isOfTheFirstLine(String warning) {
    return warning.contains("line 1 must be an identity")
        && warning.endsWith("; keeping the previous list");
  }

  private PeerServerVerticle server() {
    ServerOptions options = ServerOptions.at(new ListenAddress("127.0.0.1", 0))
        .withAccess(new AccessRules(true, false, Map.of()), file);
    return new PeerServerVerticle("node", options, RawPeer.identity(1));
  }
}
