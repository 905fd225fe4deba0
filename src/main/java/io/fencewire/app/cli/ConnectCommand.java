package io.fencewire.app.cli;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code fencewire connect}: makes a running node dial an address. */
@Command(
    name = "connect",
    description = "Makes a running node dial an address, waits until the connection is live, "
        + "and prints its token.",
    mixinStandardHelpOptions = true)
public final class ConnectCommand implements Callable<Integer> {
  @Mixin
  private final AdminPortMixin admin;

  @Parameters(
      paramLabel = "ADDRESS",
      description = "An IP address or a host name with a port: ip:port, [ipv6]:port or name:port.")
  private String address = "";

  ConnectCommand(AdminPortMixin admin) {
    this.admin = admin;
  }

  @Override
  public Integer call() throws IOException {
    JsonObject where = new JsonObject().put("address", address);
    admin.print(admin.client().post("/peers/connect", where), answer -> answer.getString("token"));
    return 0;
  }
}
