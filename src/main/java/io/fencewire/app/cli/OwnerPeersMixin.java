package io.fencewire.app.cli;

import io.fencewire.api.OwnerOptions;
import io.fencewire.peer.DialTarget;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The options of an owner's command that dials the network. */
final class OwnerPeersMixin extends OwnerFolderMixin {
  static final String FORCE =
      "Exit with 0 although a replica is silent. Messages that only it has are held back.";
  static final String REVIVE = "Proceed although void messages of that key become valid again.";
  static final String PURGE = "Also make the earlier messages void that lose their permission.";
  static final String OFFLINE =
      "Dial nobody. The next command or invitation takes the change to the members.";

  @Option(
      names = "--peer",
      paramLabel = "ADDRESS",
      description = "A member to dial, besides the bootstrap addresses; may be repeated.")
  private List<DialTarget> peers = new ArrayList<>();

  @Option(names = "--lan", description = "Also dial the members on the LAN that run with --lan.")
  private boolean lan;

  OwnerPeersMixin(String directory) {
    super(directory);
  }

  /** New options with these peers. */
  OwnerOptions options() {
    return new OwnerOptions()
        .setPeers(OwnerRunner.texts(peers))
        .setLanDiscovery(lan)
        .setWarningHandler(warning -> line()
            .getErr()
            .println("warning: "
                + OwnerRunner.withHints(
                    TerminalFormat.lines(warning), System.lineSeparator() + "hint: ", line())));
  }
}
