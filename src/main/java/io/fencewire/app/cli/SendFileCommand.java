package io.fencewire.app.cli;

import io.fencewire.api.DialException;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.PeerId;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code fencewire send-file}: sends a file to a machine that runs {@code receive}. */
@Command(
    name = "send-file",
    description = "Sends a file to a machine that runs 'fencewire receive', and exits when its "
        + "checksum is verified there.",
    mixinStandardHelpOptions = true)
public final class SendFileCommand implements Callable<Integer> {
  private static final int PIECE = 256 * 1024;

  /** A pipe or a device has no size at first. It is offered again when its size is known. */
  private static final long UNKNOWN = 0;

  /** The other end may have much to write before it can answer. */
  private static final Duration CHECKSUM_TIMEOUT = Duration.ofMinutes(10);

  @Spec
  private @Nullable CommandSpec spec;

  @Parameters(
      index = "0",
      paramLabel = "CODE@ADDRESS",
      description = "The receiver, as printed by 'fencewire receive'.")
  private String where = "";

  @Parameters(
      index = "1",
      paramLabel = "FILE",
      description = "What to send: a file, or a pipe such as <(tar -c DIR).")
  private Path file = Path.of("");

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "The file's name at the receiver. Default: that of FILE.")
  private @Nullable String name;

  @Mixin
  private final DialMixin dial = new DialMixin();

  private final Map<String, String> environment;

  SendFileCommand(Map<String, String> environment) {
    this.environment = environment;
  }

  @Override
  public Integer call() throws IOException {
    PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
    int at = where.indexOf('@');
    if (at < 0) {
      throw new IllegalArgumentException(
          "'" + where + "' has no code; give CODE@ADDRESS, as 'fencewire receive' prints it on the "
              + "other machine");
    }
    InputFile.check(file, "--name all.tar <(tar -c " + file + ")");
    DialTarget target = DialTarget.parse(where.substring(at + 1));
    PairingCode code = PairingCode.parse(where.substring(0, at));
    try (InputStream in = InputFile.open(file);
        TemporaryNode node =
            code.sender(target, dial.settings(PairingCode.configuration(), environment))) {
      out.println(send(node, connect(node, target), in, out));
    }
    return 0;
  }

  private static PeerId connect(TemporaryNode node, DialTarget target) throws IOException {
    try {
      return node.connect(target);
    } catch (IOException problem) {
      throw problem.getCause() instanceof DialException failed
              && failed.reason() == CloseReason.NOT_ADMITTED
          ? new IOException(
              "at " + target
                  + " the receiver expects another code; use the line that 'fencewire receive' "
                  + "printed last",
              problem)
          : problem;
    }
  }

  /** The steps of {@link FileReceiver}; answers a line for people. */
  private String send(TemporaryNode node, PeerId receiver, InputStream in, PrintWriter out)
      throws IOException {
    long size = InputFile.size(file);
    ProgressBar bar = new ProgressBar(out, TerminalInfo.isTerminal(), size, System::nanoTime);
    try {
      node.await(network -> network.request(receiver, FileReceiver.OFFER, offer(size)));
      DigestingStream sent = new DigestingStream(
          node.await(network -> network.openStream(receiver, FileReceiver.BYTES)), bar);
      for (byte[] next = in.readNBytes(PIECE); next.length > 0; next = in.readNBytes(PIECE)) {
        Buffer piece = Buffer.buffer(next);
        node.await(network -> sent.write(piece));
      }
      node.await(network -> sent.end());
      if (size == UNKNOWN) {
        node.await(network -> network.request(receiver, FileReceiver.OFFER, offer(sent.bytes())));
      }
      String there = node.awaitReply(network ->
              network.request(receiver, FileReceiver.CHECKSUM, sent.checksum(), CHECKSUM_TIMEOUT))
          .toString();
      return "sent " + file + ": " + sent.summary()
          + (there.equals(name()) ? "" : "; it is '" + TerminalFormat.line(there) + "' there");
    } catch (IOException problem) {
      bar.end(0);
      throw problem;
    }
  }

  private Buffer offer(long size) {
    return new JsonObject().put("name", name()).put("bytes", size).toBuffer();
  }

  private String name() {
    return name == null ? file.toAbsolutePath().getFileName().toString() : name;
  }
}
