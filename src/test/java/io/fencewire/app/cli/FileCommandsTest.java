package io.fencewire.app.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.NodeVerticle;
import io.fencewire.OwnThread;
import io.fencewire.app.launcher.LaunchCheck.Surroundings;
import io.fencewire.options.NodeSettings;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.PeerId;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A file on its way from one command to the other. */
@Timeout(60)
class FileCommandsTest {
  @TempDir
  private Path here;

  @TempDir
  private Path there;

  private final BlockingQueue<String> said = new LinkedBlockingQueue<>();

  @Test
  @Tag("slow")
  void aFileArrivesWholeAndBothCommandsEnd() throws Exception {
    byte[] bytes = new byte[3_000_001];
    new Random(1).nextBytes(bytes);
    Path file = Files.write(here.resolve("a.iso"), bytes);
    CompletableFuture<Integer> receiving = receive();

    CommandRun sent = CommandRun.of(Map.of(), "send-file", address(), file.toString());

    assertThat(sent.err()).isEmpty();
    assertThat(sent.out()).matches("sent .*a.iso: 2.9MiB in [0-9]+s, .*/s\\R");
    assertThat(next()).startsWith("received " + there.resolve("a.iso") + ": 2.9MiB in ");
    assertThat(receiving.get()).isZero();
    assertThat(there.resolve("a.iso")).hasBinaryContent(bytes);
    assertThat(there).isDirectoryContaining("glob:**/a.iso").satisfies(this::hasOneFile);
  }

  @Test
  @Tag("slow")
  void anEmptyFileWithATakenNameGetsAnother() throws Exception {
    Files.writeString(there.resolve("a"), "old");
    Path file = Files.createFile(here.resolve("a"));
    CompletableFuture<Integer> receiving = receive();

    CommandRun sent = CommandRun.of(Map.of(), "send-file", address(), file.toString());

    assertThat(sent.out()).contains("it is 'a (2)' there");
    assertThat(receiving.get()).isZero();
    assertThat(there.resolve("a")).hasContent("old");
    assertThat(there.resolve("a (2)")).isEmptyFile();
  }

  @Test
  @Tag("slow")
  void nobodyGetsInWithoutTheCodeAndTheNextTryWorks() throws Exception {
    Path file = Files.writeString(here.resolve("a"), "x");
    CompletableFuture<Integer> receiving = receive();
    String address = address();
    String wrong = "0000000000" + address.substring(address.indexOf('@'));

    CommandRun refused = CommandRun.of(Map.of(), "send-file", wrong, file.toString());
    assertThat(refused.code()).isEqualTo(1);
    assertThat(refused.err()).contains("the receiver expects another code");

    assertThat(CommandRun.of(Map.of(), "send-file", address, file.toString()).code())
        .isZero();
    assertThat(receiving.get()).isZero();
  }

  @Test
  @Tag("slow")
  void whatBreaksOffOrIsNotWhatWasOfferedLeavesNothing() throws Exception {
    CompletableFuture<Integer> receiving = receive();
    String address = address();
    int at = address.indexOf('@');
    DialTarget target = DialTarget.parse(address.substring(at + 1));
    PairingCode code = PairingCode.parse(address.substring(0, at));
    Buffer offer = new JsonObject().put("name", "a").put("bytes", 3).toBuffer();
    try (TemporaryNode sender =
        code.sender(target, NodeSettings.read(PairingCode.configuration()))) {
      PeerId receiver = sender.connect(target);
      sender.await(network -> network.request(receiver, FileReceiver.OFFER, offer));
      sender.await(network -> network
          .openStream(receiver, FileReceiver.BYTES)
          .compose(stream -> stream.write(Buffer.buffer("ab")).compose(written -> stream.end())));
      assertThatThrownBy(() -> sender.await(
              network -> network.request(receiver, FileReceiver.CHECKSUM, Buffer.buffer("?"))))
          .hasMessageContaining(
              "REFUSED: the size or checksum differs from the offer: received 2 bytes of 3");
      assertThat(there).isEmptyDirectory();

      sender.await(network -> network.request(receiver, FileReceiver.OFFER, offer));
      sender.await(network -> network
          .openStream(receiver, FileReceiver.BYTES)
          .compose(stream -> stream.write(Buffer.buffer("ab"))));
    }
    // the goodbye may overtake the bytes on their way to the file
    assertThat(next()).matches("a was interrupted after [02]B in 0s.*it can be sent again");

    Path file = Files.writeString(here.resolve("a"), "abc");
    assertThat(CommandRun.of(Map.of(), "send-file", address, file.toString()).code())
        .isZero();
    assertThat(receiving.get()).isZero();
    assertThat(there.resolve("a")).hasContent("abc");
    assertThat(there).satisfies(this::hasOneFile);
  }

  @Test
  @Tag("slow")
  void whoReceivesIsToldThatTheFileCannotBeKept() throws Exception {
    Path file = Files.createFile(here.resolve("a")); // there is room for nothing everywhere
    CompletableFuture<Integer> receiving = receive();
    String address = address();
    Files.delete(there);

    assertThat(CommandRun.of(Map.of(), "send-file", address, file.toString()).code())
        .isEqualTo(1);
    assertThat(next()).startsWith("a can't be saved: ").contains(there.toString());

    Files.createDirectory(there);
    assertThat(CommandRun.of(Map.of(), "send-file", address, file.toString()).code())
        .isZero();
    assertThat(receiving.get()).isZero();
  }

  /** Its length is known at its end, and the receiver is told then. */
  @Test
  @EnabledOnOs({OS.LINUX, OS.MAC})
  @Tag("slow")
  void whatComesThroughAPipeArrivesWhole() throws Exception {
    byte[] bytes = new byte[1_000_001];
    new Random(1).nextBytes(bytes);
    Path pipe = here.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    CompletableFuture<Void> writing = OwnThread.run(() -> {
      try {
        Files.write(pipe, bytes, StandardOpenOption.WRITE);
      } catch (IOException problem) {
        throw new UncheckedIOException(problem);
      }
    });
    CompletableFuture<Integer> receiving = receive();

    CommandRun sent =
        CommandRun.of(Map.of(), "send-file", address(), pipe.toString(), "--name", "a.tar");

    assertThat(sent.err()).isEmpty();
    assertThat(sent.out()).matches("sent .*pipe: 976.6KiB in [0-9]+s, .*/s\\R");
    writing.get();
    assertThat(receiving.get()).isZero();
    assertThat(there.resolve("a.tar")).hasBinaryContent(bytes);
  }

  @Test
  void aFileIsRefusedWhereThereIsTooLittleRoomAndNotWhereNobodyKnows() {
    assertThat(FileReceiver.fits(2, 1)).isFalse();
    assertThat(FileReceiver.fits(1, 1)).isTrue();
    assertThat(FileReceiver.fits(2, 0)).isTrue();
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void nobodyIsInvitedToSendWhereNothingCanBeWritten() {
    CommandRun run = CommandRun.of(Map.of(), "receive", "--to", "/proc");

    assertThat(run.code()).isEqualTo(2);
    assertThat(run.out()).isEmpty();
    assertThat(run.err()).contains("--to must be a directory that can be written to: ", "/proc");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "2 | send-file 127.0.0.1:1 /no/file     | '''127.0.0.1:1'' has no code; give CODE@ADDRESS'",
        "2 | send-file 0123456789@a:1 /no/file  | FILE must be a file that exists, not /no/file",
        "2 | send-file 0123456789@a:1 /         | FILE must be a file that exists, not /, a directory",
        "2 | send-file x@127.0.0.1:1 pom.xml    | '''x'' is not a pairing code; a code has 10 letters'",
        "2 | send-file 0123456789@a pom.xml     | '''a'' has no port'",
        "1 | send-file 0123456789@[::1]:1 pom.xml | the dial failed",
        "2 | receive --to /no/dir               | --to must be a directory that exists, not /no/dir",
        "2 | receive --listen 4130              | --listen: '4130' has no port",
      })
  @Tag("slow")
  void whatIsWrongIsNamed(int code, String line, String words) {
    CommandRun run = CommandRun.of(Map.of(), line.split(" +"));
    assertThat(run.code()).as(run.toString()).isEqualTo(code);
    assertThat(run.err().lines()).singleElement().asString().contains(words);
  }

  private CompletableFuture<Integer> receive() {
    var around = new Surroundings(Map.of(), Map.of(), NodeVerticle.class.getName());
    return OwnThread.supply(() -> CommandParser.commandLine(around, launch -> -1)
        .setOut(new PrintWriter(new Lines(), true))
        .execute("receive", "--listen", "127.0.0.1:0", "--to", there.toString()));
  }

  /** What is to be typed for the FILE. */
  private String address() throws InterruptedException {
    assertThat(next()).isEqualTo("Type on the other machine:");
    String[] words = next().strip().split(" ");
    assertThat(words).startsWith("fencewire", "send-file").endsWith("FILE");
    return words[2];
  }

  private String next() throws InterruptedException {
    String line = said.poll(60, TimeUnit.SECONDS);
    assertThat(line).as("a line within 60 s").isNotNull();
    return line;
  }

  private void hasOneFile(Path folder) throws IOException {
    try (var files = Files.list(folder)) {
      assertThat(files).hasSize(1);
    }
  }

  /** Hands every line on as soon as it is printed. */
  private final class Lines extends Writer {
    private final StringBuilder line = new StringBuilder();

    @Override
    public void write(char[] chars, int from, int length) {
      for (char next : new String(chars, from, length).toCharArray()) {
        if (next == '\n') {
          said.add(line.toString());
          line.setLength(0);
        } else {
          line.append(next);
        }
      }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
  }
}
