package io.fencewire.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.FencewireOptions;
import io.fencewire.options.NodeSettings.Names;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.pointer.JsonPointer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Both names of each renamed key, in every source. */
class KeyAliasesTest {
  /** A name with a value. */
  record Setting(String name, String value) {
    JsonPointer pointer() {
      return JsonPointer.from("/" + name.replace('.', '/'));
    }

    String variable() {
      return "FENCEWIRE_"
          + name.replaceAll("[A-Z]", "_$0").replace('.', '_').toUpperCase(Locale.ROOT);
    }
  }

  /** A value under the old name; under the new name, the same value and another one. */
  record Row(Setting old, Setting same, Setting other) {}

  static List<Row> rows() {
    return Stream.of(
            "gossip.folder | storage.directory | a | a | b",
            "gossip.keep | storage.maxBytes | 128MiB | 131072KiB | 96MiB",
            "gossip.keepFor | storage.maxAge | 2h | 120m | 3h",
            "gossip.journal | cache.maxBytes | 128MiB | 131072KiB | 96MiB",
            "gossip.give | replication.rateLimit | 128MiB | 131072KiB | 96MiB",
            "gossip.tables | tables.maxBytes | 128MiB | 131072KiB | 96MiB",
            "gossip.latest | tables.definitions | [{\"topic\":\"t\",\"key\":\"k\"}] | [{\"key\":\"k\",\"topic\":\"t\"}] | []",
            "gossip.carry | gossip.edge | wanted | true | false",
            "gossip.validate | gossip.validationTimeout | 2h | 120m | 3h",
            "reach.pass | relay.rateLimit | 128MiB | 131072KiB | 96MiB",
            "reach.ask | discovery.scope | off | OFF | peers",
            "reach.card | discovery.advertise | addresses | addresses | peers",
            "peers.dialled | peers.outbound | 5 | 5 | 7",
            "peers.listed | peers.allowlist | a | a | b",
            "peers.book | peers.addressBook | a | a | b",
            "refresh.interval | peers.rotationInterval | 2h | 120m | 3h",
            "roles | components | server,gossip | gossip,server | server",
            "network.profile | network.protocol | aleo-testnet | aleo-testnet | fencewire",
            "server.silence | server.idleTimeout | 2h | 120m | 3h",
            "server.stall | server.writeTimeout | 2h | 120m | 3h",
            "server.dial | server.connectTimeout | 2h | 120m | 3h",
            "server.flush | server.closeTimeout | 2h | 120m | 3h",
            "server.pending | server.maxHandshakes | 5 | 5 | 7",
            "server.queues | server.totalQueueBytes | 128MiB | 131072KiB | 96MiB")
        .map(line -> line.split(" \\| ", -1))
        .map(cells -> new Row(
            new Setting(cells[0], cells[2]),
            new Setting(cells[1], cells[3]),
            new Setting(cells[1], cells[4])))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("rows")
  void eitherNameOrBothSetTheKeyWithoutAWarning(Row row) {
    JsonObject expected = read(json(row.old)).toJson();

    assertThat(expected).isNotEqualTo(read(json()).toJson());
    assertThat(List.of(
            read(json(row.old)),
            read(json(row.same)),
            read(json(row.old, row.same)),
            read(json(), row.old),
            read(json(), row.same),
            read(json(), row.old, row.same)))
        .allSatisfy(settings -> {
          assertThat(settings.toJson()).isEqualTo(expected);
          assertThat(settings.warnings()).isEmpty();
        });
  }

  @ParameterizedTest
  @MethodSource("rows")
  void differentValuesInOneSourceAreAnErrorThatNamesBoth(Row row) {
    assertThatThrownBy(() -> read(json(row.old, row.other)))
        .hasMessageContainingAll(row.old.name + " ", row.other.name + " ");
    assertThatThrownBy(() -> new FencewireOptions(json(row.old, row.other)))
        .hasMessageContainingAll(row.old.name + " ", row.other.name + " ");
    assertThatThrownBy(() -> read(json(row.same), row.old, row.other))
        .hasMessageContainingAll(row.old.variable(), row.other.variable());
  }

  @ParameterizedTest
  @MethodSource("rows")
  void theLaterSourceWinsUnderEitherName(Row row) {
    assertOverrides(row.old, row.other);
    assertOverrides(row.other, row.old);
  }

  private static void assertOverrides(Setting first, Setting later) {
    assertThat(read(json(first), later).toJson()).isEqualTo(read(json(later)).toJson());

    FencewireOptions options = new FencewireOptions(json(first)).set(later.name, later.value);
    assertThat(later.pointer().queryJson(options.toJson())).isEqualTo(later.value);
    assertThat(first.pointer().queryJson(options.toJson())).isNull();
    assertThat(later.pointer().queryJson(options.set(first.name, null).toJson()))
        .isNull();
  }

  /** With both names in the output, a script that edits one would cause a conflict. */
  @ParameterizedTest
  @MethodSource("rows")
  void outputHasOneNameAndCanBeReadAgain(Row row) {
    NodeSettings settings = read(json(row.same));

    assertThat(row.same.pointer().queryJson(settings.toJson())).isNull();
    assertThat(row.old.pointer().queryJson(settings.toJson(Names.NEW))).isNull();
    assertThat(List.of(settings.toJson(), settings.toJson(Names.NEW), settings.toConfiguration()))
        .allSatisfy(printed -> assertThat(read(printed).toJson()).isEqualTo(settings.toJson()));
    assertThat(settings.explain(row.old.name)).endsWith("new name  " + row.same.name);
  }

  @ParameterizedTest
  @MethodSource("rows")
  void anErrorHasTheNameThatWasTyped(Row row) {
    for (Setting typed : List.of(row.old, row.same)) {
      assertThatThrownBy(() -> new FencewireOptions().set(typed.name, -1))
          .hasMessageStartingWith(typed.name + " = -1 is wrong");
      assertThatThrownBy(() -> read(json(), new Setting(typed.name, "'x'")))
          .hasMessageStartingWith(typed.variable() + " = ");
      if (typed.name.contains(".")) {
        assertThatThrownBy(() -> read(JsonObject.of(typed.name, typed.value)))
            .hasMessageStartingWith(typed.name)
            .hasMessageContaining("would be right");
      }
    }
  }

  @Test
  void eachNameTakesItsOwnValues() {
    assertThat(OptionKeys.isEdge(read(JsonObject.of("gossip", JsonObject.of("edge", true)))))
        .isTrue();
    assertThat(read(json(
                new Setting("network.profile", "private"),
                new Setting("network.protocol", "fencewire")))
            .get(NetworkKeys.PROTOCOL))
        .isEqualTo(NetworkProfile.FENCEWIRE);
    assertThatThrownBy(() -> read(json(new Setting("gossip.edge", "wanted"))))
        .hasMessageEndingWith("true or false");
    assertThatThrownBy(() -> read(json(new Setting("network.protocol", "private"))))
        .hasMessageContaining("one of [fencewire, ");
    assertThatThrownBy(() -> NodeOptions.fromJson(json(
            new Setting("network.protocol", "aleo-mainnet"), new Setting("gossip.edge", "true"))))
        .hasMessageStartingWith("gossip.edge = true is wrong");
  }

  @Test
  void hintsListOnlyNewNames() {
    assertThatThrownBy(() -> read(json(new Setting("peers.dialed", "1"))))
        .hasMessageContaining("outbound")
        .hasMessageNotContaining("dialled");
    assertThatThrownBy(() -> read(json(new Setting("reach.pas", "1"))))
        .hasMessageEndingWith("[discovery.advertise, discovery.scope, relay.rateLimit]");
  }

  @Test
  void theTypedSetterOverridesTheOldKey() {
    FencewireOptions options =
        new FencewireOptions().set("gossip.folder", "a").setStorageDirectory("b");

    assertThat(read(options.toJson()).get(OptionKeys.STORAGE_DIRECTORY)).isEqualTo("b");
    assertThat(options.toJson().getJsonObject("peers")).isEqualTo(JsonObject.of("book", ""));
  }

  /** A user's variable of the other name would be in the same source, and conflict. */
  @Test
  void theImageSetsNoKey() throws Exception {
    assertThat(Files.readAllLines(Path.of("deploy/Dockerfile")))
        .filteredOn(line -> !line.startsWith("#"))
        .noneMatch(line -> line.contains(OptionKey.VARIABLES));
  }

  @Test
  void everyAliasIsTestedAndListedOnce() throws Exception {
    String page =
        Files.readString(Path.of("CHANGELOG.md")).split("#### Renames|### What you gain", 3)[1];

    assertThat(OptionKeys.all()).filteredOn(KeyAliases::isRenamed).hasSameSizeAs(rows());
    rows()
        .forEach(row -> assertThat(page)
            .containsOnlyOnce("`" + row.old.name + "`")
            .containsPattern("`" + row.old.name + "`.*`" + row.same.name + "`"));
  }

  @Test
  void aNullGroupResetsItsKeysUnderTheirOldNamesToo() {
    JsonObject old = JsonObject.of("gossip", JsonObject.of("folder", "messages"));
    assertThat(NodeSettings.merge(old, JsonObject.of("storage", null)).encode())
        .doesNotContain("messages");
  }

  @Test
  void aMistypedOldKeyIsAnsweredWithTheNewName() {
    assertThatThrownBy(() -> read(JsonObject.of("gossip", JsonObject.of("foldr", "messages"))))
        .hasMessageContaining("storage.directory");
  }

  private static JsonObject json(Setting... settings) {
    JsonObject json = new JsonObject();
    for (Setting setting : settings) {
      setting.pointer().writeJson(json, setting.value, true);
    }
    return json;
  }

  private static NodeSettings read(JsonObject json, Setting... variables) {
    return NodeSettings.read(
        json, Stream.of(variables).collect(Collectors.toMap(Setting::variable, Setting::value)));
  }
}
