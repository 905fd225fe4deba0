package io.fencewire.app.cli;

import io.fencewire.NetworkOwner;
import io.fencewire.api.OwnerReport;
import io.fencewire.peer.DialTarget;
import io.fencewire.policy.Invitation;
import io.fencewire.policy.PolicyEditor;
import io.fencewire.service.members.OwnerStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code fencewire network}: creates and maintains a private network. */
@Command(
    name = "network",
    description = "Creates and maintains a private network, which admits only members.",
    mixinStandardHelpOptions = true)
public final class NetworkCommand {
  private static final String ADDRESSES =
      "Where members will listen: 1 to 16 of ip:port, [ipv6]:port, name:port or wss://host/path.";

  private final String directory;

  @Spec
  private @Nullable CommandSpec spec;

  NetworkCommand(String directory) {
    this.directory = directory;
  }

  @Command(
      name = "create",
      description =
          "Creates a network and its owner's directory, and prints the invitation of the member 'first'. Without --hub-role it has all rights. For a network with hubs, prefer 'fencewire init'.",
      mixinStandardHelpOptions = true)
  void create(
      @Parameters(index = "0", paramLabel = "NAME", description = "The network's name.")
          String name,
      @Option(names = "--bootstrap", paramLabel = "ADDRESS", split = ",", description = ADDRESSES)
          @Nullable
          List<DialTarget> addresses,
      @Option(
              names = "--lan",
              description =
                  "In place of --bootstrap: the members have no hub and no fixed address, and find each other on one LAN.")
          boolean lan,
      @Option(
              names = "--owner",
              paramLabel = "DIR",
              description = "The directory to create. Default: ./NAME.")
          @Nullable
          Path named,
      @Option(
              names = "--format",
              paramLabel = "N",
              defaultValue = "1",
              description =
                  "The policy format. Choose 2, for read rights, or 3, for enrollers too. Default: 1.")
          int format,
      @Option(
              names = "--hub-role",
              description =
                  "Add the role 'hub', by which applications can name their hubs, and give it to 'first'. It reads everything, reports presence, and has no other right.")
          boolean hasHubRole)
      throws IOException {
    CommandLine line = Objects.requireNonNull(spec).commandLine();
    if (lan ? addresses != null || hasHubRole : addresses == null) {
      throw new IllegalArgumentException(
          "give either --bootstrap with the addresses of the hubs, or --lan for a network on one LAN that has neither addresses nor --hub-role");
    }
    List<DialTarget> bootstrap = Objects.requireNonNullElse(addresses, List.of());
    Path folder = named == null ? Path.of(PolicyEditor.name("the network name", name)) : named;
    String absolute = Path.of(directory).resolve(folder).toString();
    String invitation = OwnerRunner.await(
        line,
        vertx -> lan
            ? NetworkOwner.createOnLan(vertx, absolute, name, format)
            : hasHubRole
                ? NetworkOwner.createWithHubRole(
                    vertx, absolute, name, format, OwnerRunner.texts(bootstrap))
                : NetworkOwner.create(vertx, absolute, name, format, OwnerRunner.texts(bootstrap)));
    line.getOut().println(invitation);
    line.getErr()
        .println("Created the owner's directory " + folder + ". Move "
            + folder.resolve(OwnerStore.ROOT_KEY)
            + " to a safe place offline: only a recovery needs it.");
    line.getErr()
        .println("Start a node " + (lan ? "of the preset peer" : "at " + bootstrap.get(0))
            + " with this invitation in --invitation or " + MembershipOptions.VARIABLE + ".");
    if (Invitation.hasUrl(bootstrap)) {
      line.getErr().println("A URL must lead to that node's webSocket.port.");
    }
    line.getErr().println(MemberCommand.PASSWORD_ADVICE);
    if (format == 1) {
      line.getErr()
          .println(
              "warning: in policy format 1 every member can read every topic. For a new network, use "
                  + (lan ? "--format 2" : "'fencewire init', or --format 2"));
    }
    if (!hasHubRole) {
      line.getErr()
          .println(
              "warning: this invitation has all rights"
                  + (lan
                      ? "; invite the other nodes with a narrower role"
                      : ", and the network has no role by which devices find their hubs. For a new network, use 'fencewire init', or --hub-role"));
    }
  }

  @Command(
      name = "recover",
      description = "Replaces a lost or leaked owner key. Members and invitations stay.",
      mixinStandardHelpOptions = true)
  void recover(
      @Mixin OwnerPeersMixin owner,
      @Option(
              names = "--root",
              paramLabel = "FILE",
              required = true,
              description = "The file root.key, from 'init' or 'network create'.")
          Path root,
      @Option(
              names = "--approve",
              paramLabel = "FINGERPRINT",
              defaultValue = "",
              description =
                  "Start from the network's policy, which an earlier attempt has shown with this fingerprint.")
          String approval,
      @Option(
              names = "--force",
              description =
                  "Start from the directory's policy, although the network has a newer one.")
          boolean force)
      throws IOException {
    String folder = owner.folder().toString();
    String key = Path.of(directory).resolve(root).toString();
    OwnerReport report = OwnerRunner.await(
        owner.line(),
        vertx -> NetworkOwner.recover(
            vertx, folder, key, owner.options().setApproval(approval).setForce(force)));
    owner.print(OwnerReportFormatter.change(folder + " has a new owner key", report, List.of()));
    owner.line().getErr().println("Move " + root + " offline again.");
  }

  @Command(
      name = "prune",
      description =
          "Makes space in the policy: drops the removed members, and in format 2 the hashes of batches that no replica stores. It keeps their manifests, the signed lists of their messages that stay valid.",
      mixinStandardHelpOptions = true)
  void prune(
      @Mixin OwnerPeersMixin owner,
      @Option(
              names = "--manifests",
              paramLabel = "N",
              defaultValue = "0",
              description =
                  "Also drop the N oldest manifests. The messages that they have kept valid are revoked.")
          int manifests)
      throws IOException {
    owner.change("pruned", owner.options(), network -> network.prune(manifests));
  }

  @Command(
      name = "bootstrap",
      description =
          "Sets the addresses that the owner's later commands dial, and that later invitations contain. In policy format 2 the existing members learn them too. Without --offline, it fails and changes nothing if no member is reachable, or if it would add an address in format 1.",
      mixinStandardHelpOptions = true)
  void bootstrap(
      @Mixin OwnerPeersMixin owner,
      @Parameters(paramLabel = "ADDRESS", arity = "1..*", split = ",", description = ADDRESSES)
          List<DialTarget> addresses,
      @Option(names = "--offline", description = OwnerPeersMixin.OFFLINE) boolean offline)
      throws IOException {
    String[] texts = OwnerRunner.texts(addresses);
    owner.print("the bootstrap addresses are "
        + owner.run(
            owner.options().setOffline(offline),
            network -> network.announceBootstrap(texts).map(String.join(", ", texts))));
  }

  @Command(
      name = "upgrade",
      description =
          "Changes the policy to format 2, which has read rights, or to format 3, which also has enrollers.",
      mixinStandardHelpOptions = true)
  void upgrade(
      @Mixin OwnerPeersMixin owner,
      @Option(
              names = "--format",
              paramLabel = "N",
              defaultValue = "2",
              description = "The format: 2, which is the default, or 3.")
          int format,
      @Option(
              names = "--force",
              description = "Has no effect, because every node reads each format.")
          boolean force)
      throws IOException {
    int present = owner.run(owner.options(), NetworkOwner::format);
    owner.change(
        "the policy has format " + Math.max(format, present),
        owner.options().setForce(force),
        network -> network.upgrade(format));
  }
}
