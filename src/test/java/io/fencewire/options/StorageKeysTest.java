package io.fencewire.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.FencewireOptions;
import io.fencewire.storage.journal.Backpressure;
import io.fencewire.storage.journal.ConfiguredTableSpec;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.RetentionRule;
import io.fencewire.storage.journal.StorageRules;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StorageKeysTest {
  private static NodeSettings read(String key, Object value) {
    String[] path = key.split("\\.", -1);
    return NodeSettings.read(JsonObject.of(
        "storage", JsonObject.of("directory", "messages"), path[0], JsonObject.of(path[1], value)));
  }

  private static String json(String singleQuoted) {
    return singleQuoted.replace('\'', '"');
  }

  @Test
  void aFileAVariableAndAProgramGiveTheSameRules() {
    String retention = json("[{'topic': 'orders.*', 'keep': '2 MiB', 'keepFor': '30 days'}]");
    String latest = json("{'topic': 'prices', 'key': 'sku'}");
    NodeSettings variables = NodeSettings.read(
        new JsonObject(),
        Map.of(
            "FENCEWIRE_STORAGE_DIRECTORY", "messages",
            "FENCEWIRE_GOSSIP_RETENTION", retention,
            "FENCEWIRE_TABLES_DEFINITIONS", latest));
    JsonObject file =
        new JsonObject("{\"storage\": {\"directory\": \"m\"}, \"gossip\": {\"retention\": "
            + retention + "}, \"tables\": {\"definitions\": " + latest + "}}");
    FencewireOptions program = new FencewireOptions()
        .set(
            "gossip.retention",
            List.of(Map.of("topic", "orders.*", "keep", 2 << 20, "keepFor", "30d")))
        .set("tables.definitions", latest)
        .set("storage.directory", "messages");

    assertThat(List.of(variables.toJson(), file, program.toJson()))
        .extracting(one -> NodeOptions.fromJson(one).journal().rules())
        .containsOnly(new StorageRules(
            List.of(new RetentionRule("orders.*", 2 << 20, Duration.ofDays(30))),
            List.of(new ConfiguredTableSpec("prices", "", "sku", ""))));
  }

  @Test
  void aRefusingRuleIsWrittenAsItWasRead() {
    JsonObject written = read(
            "gossip.retention",
            json("[{'topic': 'a', 'keep': '2MiB', 'whenFull': 'refuse', 'keepPerAuthor': '1MiB',"
                + " 'readers': [{'name': 'audit'}, {'name': 'billing', 'node': 'office'}]}]"))
        .toJson();

    Backpressure expected = new Backpressure(
        List.of(
            new Backpressure.AwaitedReader("audit", ""),
            new Backpressure.AwaitedReader("billing", "office")),
        1 << 20);
    assertThat(NodeOptions.fromJson(written).journal().rules())
        .isEqualTo(
            new StorageRules(List.of(new RetentionRule("a", 2 << 20, null, expected)), List.of()));
  }

  @Test
  void theNumberOfFilesHasADefaultAndAMinimumAndSurvivesCopies() {
    JournalOptions journal = NodeOptions.fromJson(
            new FencewireOptions().set("files.maxCount", 100).toJson())
        .journal();

    assertThat(NodeOptions.fromJson(new JsonObject()).journal().fileCount()).isEqualTo(50_000);
    assertThat(journal
            .in(Path.of("other"))
            .keeping(1 << 20)
            .withFileBytes(1 << 20)
            .with(journal.rules())
            .with(journal.copies())
            .fileCount())
        .isEqualTo(100);
    assertThatThrownBy(() -> NodeOptions.fromJson(
            new FencewireOptions().set("files.maxCount", 99).toJson()))
        .hasMessageContainingAll("files.maxCount", "100");
  }

  @Test
  void aRuleHasTheGeneralAgeLimitUnlessItNamesOne() {
    JsonObject file = read(
            "gossip.retention",
            json("[{'topic': 'a', 'keep': '1MiB'}, {'topic': 'ab*', 'keep': '1MiB', 'keepFor': ''},"
                + " {'topic': 'ac', 'keep': '1MiB', 'keepFor': '2h'}]"))
        .toJson();
    file.getJsonObject("storage").put("maxAge", "1h");
    JournalOptions options = NodeOptions.fromJson(file).journal();

    assertThat(List.of("a", "ab", "abz", "ac"))
        .extracting(topic -> options.keepMillis(options.rules().retentionClass(topic)))
        .containsExactly(3_600_000L, Long.MAX_VALUE, Long.MAX_VALUE, 7_200_000L);
    assertThat(List.of("A", "aa", "acc", "b"))
        .allMatch(topic -> options.rules().retentionClass(topic) == null);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "gossip.retention | [{'topic':'a','keep':'1MiB'},{'topic':'a','keep':'1MiB'}] | in entry 2, .*a.* overlaps",
        "gossip.retention | [{'topic':'a.b','keep':'1MiB'},{'topic':'a*','keep':'1MiB'}] | overlaps .a.b",
        "gossip.retention | [{'topic':'*','keep':'1MiB'},{'topic':'a*','keep':'1MiB'}] | overlaps",
        "gossip.retention | [{'topic':'*.eu','keep':'1MiB'}] | may only end the topic",
        "gossip.retention | [{'topic':'a','keep':'1GiB'}] | keep 1GiB together, but storage.maxBytes is 1GiB",
        "gossip.retention | [{'topic':'a','keep':9e18},{'topic':'b','keep':9e18}] | but storage.maxBytes is",
        "gossip.retention | [{'topic':'a','keep':'1MiB','keepfor':'1d'}] | no field .keepfor.; known are .*keepFor",
        "gossip.retention | [{'topic':'a','keep':'1MiB','whenFull':'refuse'}] | readers is missing",
        "gossip.retention | [{'topic':'a','keep':'1MiB','whenFull':'block'}] | whenFull = .block. is wrong",
        "gossip.retention | [{'topic':'a','keep':'1MiB','readers':[]}] | need .whenFull",
        "gossip.retention | [{'topic':'a','keep':'1MiB','whenFull':'refuse','readers':['b']}] | readers = .* is wrong",
        "gossip.retention | [{'topic':'a','keep':'1MiB','whenFull':'refuse','keepPerAuthor':'2MiB'}] | more than keep",
        "gossip.retention | [{'topic':'a','keepFor':'1d'}] | keep is missing",
        "gossip.retention | [{'topic':'a','keep':'1G'}] | keep = .1G. is wrong.*GiB",
        "gossip.retention | [{'topic':'a','keep':'1KiB'}] | at least 1MiB",
        "gossip.retention | [{'topic':'a','keep':'1MiB','keepFor':30}] | keepFor = .30. is wrong",
        "gossip.retention | [{'topic':'','keep':'1MiB'}] | topic = .. is wrong",
        "gossip.retention | ['prices'] | entry 1 is not a JSON object",
        "gossip.retention | [{topic:a}] | not valid JSON; in a shell",
        "gossip.retention | null | not a JSON object",
        "tables.definitions | [{'topic':'a'}] | key is missing",
        "tables.definitions | [{'topic':'a*','key':'k'}] | no prefix",
        "tables.definitions | [{'topic':'a','key':'k','removed':true}] | removed = .true. is wrong: the name of",
        "tables.definitions | [{'topic':'a','key':'k','removed':'k'}] | the same field",
        "tables.definitions | [{'topic':'a','key':'k'},{'topic':'a','key':'j'}] | table of this name already"
      })
  void anErrorNamesTheKeyAndTheCause(String key, String value, String cause) {
    assertThatThrownBy(() -> NodeOptions.of(read(key, json(value))))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith(key + " = ")
        .hasMessageFindingMatch(cause);
  }

  @Test
  void rulesNeedAFolderAndAreLimited() {
    Map<String, String> variable =
        Map.of("FENCEWIRE_GOSSIP_RETENTION", json("{'topic': 'a', 'keep': '1MiB'}"));
    assertThatThrownBy(() -> NodeOptions.of(NodeSettings.read(new JsonObject(), variable)))
        .hasMessageContainingAll("FENCEWIRE_GOSSIP_RETENTION", "needs storage.directory");
    JsonArray many = new JsonArray(IntStream.rangeClosed(0, StorageKeys.RULES_MAX)
        .mapToObj(i -> JsonObject.of("topic", "t" + i, "keep", "1MiB"))
        .toList());
    assertThatThrownBy(() -> read("gossip.retention", many))
        .hasMessageContaining("33 entries, and the limit is 32");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "a | 6M | M means minutes",
        "'a ' | 1d | SPACE",
        "a, b | 1d | one topic",
        "a.> | 1d | prefix"
      })
  void aLikelySlipIsAWarning(String topic, String keepFor, String warning) {
    JsonArray rules =
        JsonArray.of(JsonObject.of("topic", topic, "keep", "1MiB", "keepFor", keepFor));
    assertThat(read("gossip.retention", rules).warnings())
        .singleElement()
        .asString()
        .contains("gossip.retention", warning);
  }
}
