package io.fencewire.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.NodeVerticle;
import io.fencewire.app.cli.CommandParser;
import io.fencewire.app.launcher.LaunchCheck.Launch;
import io.fencewire.app.launcher.LaunchCheck.Surroundings;
import io.vertx.core.VertxOptions;
import io.vertx.core.eventbus.EventBusOptions;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** A command from deploy/ as the launcher would check it, with what it names in this folder. */
record CheckedStart(Launch launch, Path folder) {
  private static final String ETC = "/etc/fencewire/";
  private static final String DATA = "/var/lib/fencewire";

  /** Some address that is not loopback. */
  private static final String ELSEWHERE = "192.0.2.99";

  /**
   * Fails if the launcher would refuse it.
   *
   * @param command all of it, from {@code java} on
   * @param here what stands in it for an address of its machine
   */
  static CheckedStart of(
      List<String> command, Map<String, String> environment, String here, Path folder) {
    List<String> filled = command.stream()
        .map(word -> word.replaceFirst("=" + Pattern.quote(here) + "$", "=127.0.0.1"))
        .map(word -> word.replace(ETC, folder + "/"))
        .toList();
    int jar = filled.indexOf("-jar");
    assertThat(filled.get(0)).endsWith("java");
    assertThat(filled.get(jar + 1)).endsWith("/fencewire.jar");
    Map<String, String> properties = new HashMap<>();
    filled.subList(1, jar).stream()
        .filter(word -> word.startsWith("-D"))
        .map(word -> word.substring(2).split("=", 2))
        .forEach(property -> properties.put(property[0], property[1]));
    List<Launch> launched = new ArrayList<>();
    Map<String, String> variables = new HashMap<>(environment);
    variables.replaceAll((name, value) -> withDataIn(folder, value));
    Surroundings around = new Surroundings(variables, properties, NodeVerticle.class.getName());
    String[] args = filled.subList(jar + 2, filled.size()).toArray(String[]::new);
    assertThat(CommandParser.run(args, around, launch -> launched.add(launch) ? 0 : 1))
        .isZero();
    return new CheckedStart(launched.get(0), folder);
  }

  /** Moves the data directory of these settings into the folder. The check creates it, which only root could do at its real place. */
  static String withDataIn(Path folder, String settings) {
    return settings.replace(DATA, data(folder));
  }

  private static String data(Path folder) {
    return folder.resolve("data").toString().replace(File.separatorChar, '/');
  }

  /** The options its event bus would have. */
  EventBusOptions bus() {
    return new VertxOptions(launch.options()).getEventBusOptions();
  }

  /** Fails if its admin port would open without a token, or could not create the file. */
  void assertAdminToken() {
    assertThat(launch.admin().tokenFile().replace(File.separatorChar, '/'))
        .matches("(" + Pattern.quote(data(folder)) + "/|\\./)?[\\w-]+\\.token");
  }

  /** Fails if it could start as an open node, or could not write its membership. */
  void assertPrivate() {
    assertThat(launch.node().member().folder()).hasParentRaw(Path.of(data(folder)));
  }

  /** Fails if it could not leave loopback without being asked for by name. */
  void assertSecureElsewhere() {
    assertThat(launch.guard()).isNotNull();
    assertThat(launch.guard().insecure()).isFalse();
    launch.guard().check(bus().setHost(ELSEWHERE));
  }
}
