package io.fencewire.server;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.PortAllocator;
import io.fencewire.api.PeerNetwork;
import io.fencewire.peer.ListenAddress;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node behind Debian's Squid. Only Squid knows the hub's name. */
@Tag("squid")
class SquidTest {
  private final Vertx vertx = Vertx.vertx();
  private final int port = PortAllocator.reserve();

  @Test
  void aNodeJoinsThroughSquidAndIsToldOfRefusals(@TempDir Path folder) throws Exception {
    Node hub = await(Fencewire.start(vertx, new FencewireOptions().set("server.handshake", "20s")));
    await(hub.network().handle("echo", request -> Future.succeededFuture(request.body())));
    String target = "hub.invalid:" + ListenAddress.parse(hub.address()).port();
    Process squid = start(folder);
    try {
      StringBuilder log = new StringBuilder();
      boolean listens = await(vertx.executeBlocking(() -> squid
          .inputReader()
          .lines()
          .anyMatch(line -> log.append(line).append('\n').indexOf("Accepting HTTP") >= 0)));
      assertThat(listens).as("%s", log).isTrue();

      PeerNetwork till = behindSquid(new FencewireOptions()
          .set("proxy.username", "till")
          .set("proxy.password", "sesame")
          .setBootstrap(target));
      Buffer body = Buffer.buffer("x".repeat(100_000));
      assertThat(await(till.request(hub.identity(), "echo", body, Duration.ofSeconds(20))))
          .isEqualTo(body);
      assertThatThrownBy(() -> await(till.connect("other.invalid:443")))
          .hasMessageContaining("403 Forbidden");
      PeerNetwork stranger = behindSquid(new FencewireOptions());
      assertThatThrownBy(() -> await(stranger.connect(target)))
          .hasMessageContaining("407 Proxy Authentication Required");
    } finally {
      squid.destroy();
      squid.waitFor();
      await(vertx.close());
    }
  }

  private PeerNetwork behindSquid(FencewireOptions options) {
    return await(Fencewire.start(
            vertx,
            options
                .set("proxy.url", "http://127.0.0.1:" + port)
                .set("peers.inbound", 0)
                .set("server.connectTimeout", "20s")))
        .network();
  }

  private Process start(Path folder) throws IOException {
    // Under root, Squid changes to another user.
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    Path hosts =
        Files.writeString(folder.resolve("hosts"), "127.0.0.1 hub.invalid other.invalid\n");
    Path configuration = Files.writeString(
        folder.resolve("squid.conf"),
        String.join(
            "\n",
            "http_port 127.0.0.1:" + port,
            "hosts_file " + hosts,
            "dns_nameservers 127.0.0.1",
            "visible_hostname proxy.invalid",
            "auth_param basic program /usr/lib/squid/basic_fake_auth",
            "acl till proxy_auth till",
            "acl hub dstdomain -n hub.invalid",
            "http_access deny !hub",
            "http_access allow till",
            "access_log none",
            "cache_log /dev/null",
            "pid_filename none",
            "pinger_enable off",
            "netdb_filename none",
            "max_filedescriptors 1024",
            "shutdown_lifetime 0 seconds",
            ""));
    return new ProcessBuilder(
            "/usr/sbin/squid", "-N", "-d1", "-n", "test" + port, "-f", configuration.toString())
        .redirectErrorStream(true)
        .start();
  }
}
