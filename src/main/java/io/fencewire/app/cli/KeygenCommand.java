package io.fencewire.app.cli;

import io.fencewire.options.NetworkProfile;
import io.fencewire.protocol.identity.KeyFile;
import io.fencewire.protocol.identity.SigningIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code fencewire keygen}: generates a key and prints its identity. */
@Command(
    name = "keygen",
    description = "Generates a node's private key and prints its public identity. Never "
        + "overwrites a file.",
    mixinStandardHelpOptions = true,
    showDefaultValues = true)
public final class KeygenCommand implements Callable<Integer> {
  @Spec
  private @Nullable CommandSpec spec;

  @Option(
      names = "--out",
      paramLabel = "FILE",
      defaultValue = "fencewire.key",
      description = "The file to create; only its owner may read it.")
  private Path out = Path.of("fencewire.key");

  @Option(
      names = "--network",
      paramLabel = "PROTOCOL",
      defaultValue = "fencewire",
      description = "The network.protocol that the key is for. An Aleo protocol generates the key "
          + "of a new Aleo account.")
  private NetworkProfile network = NetworkProfile.FENCEWIRE;

  @Override
  public Integer call() throws IOException {
    SigningIdentity identity = KeyFile.make(out, network.keys(), new SecureRandom());
    Objects.requireNonNull(spec)
        .commandLine()
        .getOut()
        .println(network.isAleo() ? identity : identity.peerId());
    return 0;
  }
}
