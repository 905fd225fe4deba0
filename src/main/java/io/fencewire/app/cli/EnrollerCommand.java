package io.fencewire.app.cli;

import io.fencewire.NetworkOwner;
import io.fencewire.api.EnrolledDevice;
import io.fencewire.api.EnrollerOptions;
import io.fencewire.api.EnrollerReport;
import io.fencewire.api.OwnerOptions;
import io.fencewire.common.EnumNames;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.HubRole;
import io.fencewire.policy.SerialSet;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code fencewire enroller}: the owner's commands for enrollers. */
@Command(
    name = "enroller",
    description =
        "Adds, retires and seals enrollers, which give devices their names while the owner's key is offline. They need policy format 3.",
    mixinStandardHelpOptions = true)
public final class EnrollerCommand {
  private static final String NAME = "The enroller's name.";

  @Command(
      name = "add",
      description =
          "Adds an enroller, and prints its secret key. Set that as network.enrollerKey on one node.",
      mixinStandardHelpOptions = true)
  void add(
      @Mixin OwnerPeersMixin owner,
      @Parameters(index = "0", paramLabel = "NAME", description = NAME) String name,
      @Option(
              names = "--role",
              paramLabel = "ROLE",
              required = true,
              description = "The role of its devices. It may have no right to every topic.")
          String role,
      @Option(
              names = "--prefix",
              paramLabel = "PREFIX",
              required = true,
              description =
                  "The first levels of their names, such as acme/. At most 28 bytes, and 36 more may follow.")
          String prefix,
      @Option(
              names = "--depth",
              paramLabel = "N",
              description =
                  "The levels of each name, with those of the prefix: 3 for acme/north/17. Default: one more than the prefix has.")
          @Nullable
          Integer depth,
      @Option(
              names = "--host-role",
              paramLabel = "ROLE",
              defaultValue = HubRole.USUAL_NAME,
              description = "The role of the node that runs it. Default: ${DEFAULT-VALUE}.")
          String hostRole,
      @Option(
              names = "--limit",
              paramLabel = "N",
              defaultValue = "" + SerialSet.SERIAL_MAX,
              description = "How many grants it may make. Default: ${DEFAULT-VALUE}.")
          long limit,
      @Option(
              names = "--offline",
              description = "Dial nobody. The next command delivers the change.")
          boolean offline)
      throws IOException {
    EnrollerOptions enroller =
        new EnrollerOptions(name, role, prefix).setHostRole(hostRole).setLimit(limit);
    if (depth != null) {
      enroller.setDepth(depth);
    }
    owner.print(
        owner.run(owner.options().setOffline(offline), network -> network.addEnroller(enroller)));
    owner
        .line()
        .getErr()
        .println("This key is a password: anybody who has it can be any device below "
            + TerminalFormat.escaped(prefix)
            + ", until 'fencewire enroller seal' ends that. It can't be shown again.");
  }

  @Command(
      name = "list",
      description = "Lists the enrollers. It needs no network.",
      mixinStandardHelpOptions = true)
  void list(@Mixin OwnerFolderMixin owner) throws IOException {
    List<EnrollerReport> all = owner.run(new OwnerOptions(), NetworkOwner::enrollers);
    owner.print(
        all.isEmpty()
            ? "no enrollers"
            : TerminalFormat.table(Stream.concat(
                    Stream.of(List.of(
                        "ENROLLER",
                        "STATE",
                        "PREFIX",
                        "DEPTH",
                        "ROLE",
                        "HOST-ROLE",
                        "SUSPENDED",
                        "REMOVED")),
                    all.stream()
                        .map(one -> List.of(
                            one.name(),
                            one.isSealed() ? "sealed" : one.isRetired() ? "retired" : "open",
                            one.prefix(),
                            "" + one.depth(),
                            one.role(),
                            one.hostRole(),
                            "" + one.suspended(),
                            "" + one.removed())))
                .toList()));
  }

  @Command(
      name = "grants",
      description =
          "Prints the grants that the hubs or the enroller know, one on each line: identity, serial, generation, name and state.",
      mixinStandardHelpOptions = true)
  void grants(
      @Mixin OwnerPeersMixin owner,
      @Parameters(index = "0", paramLabel = "NAME", description = NAME) String name)
      throws IOException {
    for (EnrolledDevice one :
        owner.run(owner.options(), network -> network.enrolledDevices(name))) {
      owner.print(one.identity() + " " + one.serial() + " " + one.generation() + " " + one.name()
          + " " + EnumNames.of(one.state()));
    }
  }

  @Command(
      name = "retire",
      description =
          "Stops an enroller from taking applications. Its devices stay members, and its unused codes end. If its key may be stolen, seal it instead.",
      mixinStandardHelpOptions = true)
  void retire(
      @Mixin OwnerPeersMixin owner,
      @Parameters(index = "0", paramLabel = "NAME", description = NAME) String name)
      throws IOException {
    owner.change(
        "enroller " + name + " is retired, and its unused codes have ended",
        owner.options(),
        network -> network.retireEnroller(name));
  }

  @Command(
      name = "seal",
      description =
          "Retires an enroller whose key may be stolen, and shuts out each of its nodes that a file does not list. The messages of those are held back.",
      mixinStandardHelpOptions = true)
  void seal(
      @Mixin OwnerPeersMixin owner,
      @Parameters(index = "0", paramLabel = "NAME", description = NAME) String name,
      @Parameters(
              index = "1",
              paramLabel = "FILE",
              description = "The lines of 'enroller grants' that you have found honest.")
          Path file,
      @Option(
              names = "--force",
              description =
                  "Seal it although the file is empty, repeats a serial, has an unknown grant, or has one that the present seal omits.")
          boolean force)
      throws IOException {
    List<EnrolledDevice> valid = ListFile.read(owner.resolve(file), EnrollerCommand::parse);
    owner.change(
        "enroller " + name + " is sealed with " + valid.size() + " grants",
        owner.options().setForce(force),
        network -> network.sealEnroller(name, valid));
  }

  private static EnrolledDevice parse(String line) {
    String[] fields = line.split("[\\s,;]+", -1);
    if (fields.length < 4
        || !fields[1].matches("[1-9][0-9]{0,6}")
        || !fields[2].matches("[1-9][0-9]{0,4}")) {
      throw new IllegalArgumentException("expected an identity, a serial, a generation and a name");
    }
    return new EnrolledDevice(
        PeerId.parse(fields[0]),
        fields[3],
        Long.parseLong(fields[1]),
        Integer.parseInt(fields[2]),
        MemberState.ACTIVE);
  }
}
