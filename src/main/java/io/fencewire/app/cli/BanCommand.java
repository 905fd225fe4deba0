package io.fencewire.app.cli;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code fencewire ban}: bans a peer on a running node for a time. */
@Command(
    name = "ban",
    description = "Disconnects a peer from a running node and bans it for a time. A new ban "
        + "replaces the previous one, so a ban of 1s lifts it.",
    mixinStandardHelpOptions = true)
public final class BanCommand implements Callable<Integer> {
  private static final int IDENTITY_LENGTH = 64;

  @Mixin
  private final AdminPortMixin admin;

  @Parameters(
      index = "0",
      paramLabel = "PEER",
      description = "The peer's identity, in full or as 'fencewire peers' abbreviates it.")
  private String peer = "";

  @Parameters(
      index = "1",
      paramLabel = "TIME",
      description = "The duration of the ban, from 1s to 8760h.")
  private Duration time = Duration.ZERO;

  BanCommand(AdminPortMixin admin) {
    this.admin = admin;
  }

  @Override
  public Integer call() throws IOException {
    // The node also knows peers that are gone.
    String whole =
        peer.length() == IDENTITY_LENGTH ? peer : admin.client().explain(peer).getString("peer");
    JsonObject ban = new JsonObject().put("peer", whole).put("seconds", time.toSeconds());
    admin.print(admin.client().post("/peers/ban", ban), done -> "banned " + whole);
    return 0;
  }
}
