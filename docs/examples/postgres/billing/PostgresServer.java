package billing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Debian's PostgreSQL server, with its own data directory, port and password. */
final class PostgresServer {
  private static final Path VERSIONS = Path.of("/usr/lib/postgresql");
  // The server refuses to run as root.
  private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

  private final String password = UUID.randomUUID().toString();
  private final int port;
  private final ChildProgram server;

  PostgresServer(Path folder) throws Exception {
    Path passwordFile = Files.writeString(folder.resolve("password"), password);
    if (IS_ROOT) {
      var nobody =
          folder.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody");
      Files.setOwner(folder, nobody);
      Files.setOwner(passwordFile, nobody);
    }
    ChildProgram init = run(
        folder,
        "initdb",
        "-D data -U billing -A scram-sha-256 --pwfile=password -E UTF8 --no-locale --no-sync");
    assertThat(init.process().waitFor()).as(Files.readString(init.log())).isZero();
    port = ChildProgram.freePort();
    server = run(folder, "postgres", "-D data -c unix_socket_directories= -h 127.0.0.1 -p " + port);
  }

  /** Waits for the server. The client's name shows in {@code pg_stat_activity}. */
  String uri(String client) throws Exception {
    server.awaitOutput("ready to accept connections");
    return "postgresql://billing:%s@127.0.0.1:%d/postgres?application_name=%s"
        .formatted(password, port, client);
  }

  /** Stops the server. Its clients must have gone. */
  void stop() throws InterruptedException {
    server.process().destroy();
    if (!server.process().waitFor(20, TimeUnit.SECONDS)) {
      server.kill();
    }
  }

  private static ChildProgram run(Path folder, String program, String arguments)
      throws IOException {
    List<String> command = new ArrayList<>();
    if (IS_ROOT) {
      command.addAll(List.of("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"));
    }
    command.add(serverProgram().resolveSibling(program).toString());
    command.addAll(List.of(arguments.split(" ")));
    return ChildProgram.start(program, folder, command);
  }

  private static Path serverProgram() throws IOException {
    String missing = "there is no server in " + VERSIONS + ": run 'apt-get install postgresql'";
    assertThat(VERSIONS).as(missing).isDirectory();
    try (Stream<Path> versions = Files.list(VERSIONS)) {
      return versions
          .map(version -> version.resolve("bin/postgres"))
          .filter(Files::isExecutable)
          .max(Comparator.naturalOrder())
          .orElseThrow(() -> new IOException(missing));
    }
  }
}
