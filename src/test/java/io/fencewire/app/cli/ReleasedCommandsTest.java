package io.fencewire.app.cli;

import static io.fencewire.PrivateNetworkFixture.await;

import io.fencewire.FleetFixture;
import io.fencewire.NodeVerticle;
import io.fencewire.PrivateNetworkFixture;
import io.fencewire.TwoNodes;
import io.fencewire.app.admin.AdminVerticle;
import io.fencewire.app.launcher.LaunchCheck.Surroundings;
import io.fencewire.options.AdminOptions;
import io.fencewire.options.QuantityFormatter;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.released.DeadLetters;
import io.fencewire.released.DeviceFixture;
import io.fencewire.released.HubFixture;
import io.fencewire.released.Nobody;
import io.fencewire.released.Released;
import io.fencewire.released.Shape;
import io.fencewire.released.StandbyFixture;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Scripts that were written for the release still work. */
class ReleasedCommandsTest {
  /** Where there is no bound. */
  private static final int MANY = 9;

  @TempDir
  private Path folder;

  @Test
  void everyCommandHasItsFlagsAndItsArguments() throws Exception {
    var around = new Surroundings(Map.of(), Map.of(), NodeVerticle.class.getName());
    Set<String> now = new TreeSet<>();
    describe("fencewire", CommandParser.commandLine(around, launch -> 0), now);

    new Released("commands.txt").mustBeAmong(now);
  }

  /** What there was to type is in the list itself. */
  @Test
  @Tag("slow")
  void whatWasTypedForTheReleaseEndsWithTheSameCode() throws Exception {
    Released released = new Released("exit-codes.txt");
    List<String> now = new ArrayList<>();
    Files.createFile(folder.resolve("taken"));
    try (TwoNodes nodes = new TwoNodes();
        Nobody nobody = new Nobody()) {
      Map<String, String> places = Map.of(
          "{folder}", folder.toString(),
          "{beta}", nodes.betaAddress(),
          "{peer}", nodes.betaId().toString(),
          "{stranger}", "0".repeat(64),
          "{nobody}", nobody.address(),
          "{admin}", nodes.openAdmin(new JsonObject()).toString());
      for (String line : released.lines()) {
        String typed = line.split(" ", 2)[1];
        now.add(CommandRun.of(Map.of(), fill(typed, places)).code() + " " + typed);
      }
    }

    released.mustBeAmong(now);
  }

  @Test
  @Tag("slow")
  void anOwnersSessionHasTheSameCodesAndFields() throws Exception {
    try (PrivateNetworkFixture network = new PrivateNetworkFixture(folder)) {
      HubFixture.restart(network);
      AdminVerticle admin = new AdminVerticle(AdminOptions.at(0), List.of("hub"), new JsonObject());
      await(network.vertx.deployVerticle(admin));
      DeadLetters.leaveOne(network.hub.network());
      await(PrivateNetworkFixture.table(network.hub, "invoices").complete());
      Map<String, String> places = Map.of(
          "{folder}", folder.toString(),
          "{invitation}", await(network.owner.invite("guest", "member")),
          "{hub}", network.hub.address().toString(),
          "{stranger}", Ed25519Identity.fromSeed(new byte[32]).peerId().toString(),
          "{admin}", "127.0.0.1:" + admin.port());
      runSession("session.txt", "command-output.txt", places);
    }
  }

  @Test
  @Tag("slow")
  void aSessionWithPresetsHasTheSameCodesAndFields() throws Exception {
    Files.writeString(folder.resolve("a.bin"), "firmware 2");
    Files.writeString(
        Files.createDirectory(folder.resolve("damaged")).resolve("copies.state"), "no such format");
    try (PrivateNetworkFixture network = new PrivateNetworkFixture(folder, 2);
        Nobody nobody = new Nobody()) {
      StandbyFixture.start(network);
      Path tokenFile = folder.resolve("admin.token");
      Map<String, String> places = Map.of(
          "{folder}", folder.toString(),
          "{nobody}", nobody.address(),
          "{hub}", network.hub.address(),
          "{admin}", StandbyFixture.openAdmin(network, tokenFile) + " --token-file " + tokenFile);
      runSession("session-presets.txt", "command-output-presets.txt", places);
    }
  }

  @Test
  @Tag("slow")
  void aSessionWithDevicesHasTheSameCodesAndFields() throws Exception {
    try (FleetFixture fleet = new FleetFixture(folder);
        Nobody nobody = new Nobody()) {
      DeviceFixture devices = DeviceFixture.start(fleet);
      Path tokenFile = folder.resolve("admin.token");
      Map<String, String> places = Map.of(
          "{folder}", folder.toString(),
          "{nobody}", nobody.address(),
          "{order}", devices.order().toString(),
          "{admin}", DeviceFixture.openAdmin(fleet, tokenFile) + " --token-file " + tokenFile);
      runSession("session-fleet.txt", "command-output-fleet.txt", places);
    }
  }

  /** Runs the commands of one list, and compares the fields of their JSON with another. */
  private void runSession(String commands, String output, Map<String, String> places)
      throws IOException {
    Released released = new Released(commands);
    List<String> now = new ArrayList<>();
    Set<String> fields = new TreeSet<>();
    for (String line : released.lines()) {
      String[] words = line.split(" ", 3);
      CommandRun run = CommandRun.in(folder, fill(words[2], places));
      now.add(words[0] + " " + run.code() + " " + words[2]);
      if (!run.out().isEmpty() && line.contains("--json")) {
        Shape.of(JsonObject.of("out", Json.decodeValue(run.out())))
            .forEach(field -> fields.add(words[2] + " -> " + field));
      }
    }

    new Released(output).mustBeAmong(fields);
    released.mustBeAmong(now);
  }

  private static String[] fill(String typed, Map<String, String> places) {
    String filled = typed;
    for (var place : places.entrySet()) {
      filled = filled.replace(place.getKey(), place.getValue());
    }
    return filled.split(" ");
  }

  private static void describe(String name, CommandLine line, Set<String> now) {
    CommandSpec command = line.getCommandSpec();
    now.add(name + " is a command");
    for (OptionSpec option : command.options()) {
      for (String flag : option.names()) {
        now.add(name + " " + flag + value(option));
      }
    }
    if (command.options().stream().noneMatch(OptionSpec::required)) {
      now.add(name + " needs no option");
    }
    int least = 0;
    int most = 0;
    for (PositionalParamSpec parameter : command.positionalParameters()) {
      least += parameter.arity().min();
      most += Math.min(MANY, parameter.arity().max());
    }
    for (int count = least; count <= most; count++) {
      now.add(name + " takes arguments: " + count);
    }
    line.getSubcommands().forEach((word, further) -> describe(name + " " + word, further, now));
  }

  private static String value(OptionSpec option) {
    if (option.arity().max() == 0) {
      return "";
    }
    String value = option.defaultValueString();
    boolean isKnown = option.showDefaultValue() != Visibility.NEVER // drawn
        && value != null
        && !value.isEmpty()
        && !value.equals("null");
    return " takes " + (option.arity().max() == 1 ? "a value" : "values")
        + (isKnown ? ", or is " + readable(value) : "");
  }

  private static String readable(String value) {
    return value.startsWith("PT") ? QuantityFormatter.text(Duration.parse(value)) : value;
  }
}
