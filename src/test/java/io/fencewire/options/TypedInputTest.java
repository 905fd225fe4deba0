package io.fencewire.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sizes, durations and paths as people type them. */
class TypedInputTest {
  private static NodeSettings gossip(String key, Object value) {
    return NodeSettings.read(JsonObject.of("gossip", JsonObject.of(key, value)));
  }

  @ParameterizedTest
  @CsvSource({
    "keep, 1GB, 1000000000", "keep, 500 mb, 500000000", "keep, 1Gi, 1GiB", "keep, 1.5GiB, 1536MiB",
    "keep, 2\u00a0GiB, 2GiB", "keep, 1gib, 1GiB", "tables, 64Mi, 64MiB", "keepFor, 1.5h, 90m",
    "keepFor, 1w, 7d", "keepFor, P2W, 14d", "keepFor, 30 days, 30d", "keepFor, 1h30m, 90m",
    "keepFor, 6M, 6m", "validate, PT30S, 30s", "validate, .5s, 500ms", "validate, 1 min 5 sec, 65s"
  })
  void anUnambiguousValueEqualsItsPlainForm(String key, String typed, String plain) {
    assertThat(gossip(key, typed).toJson()).isEqualTo(gossip(key, plain).toJson());
  }

  @ParameterizedTest
  @CsvSource({
    "keep, 1G, write 1GB or 1GiB", "keep, 100Mb, bits", "keep, '1,5GB', comma",
    "keep, 999999999999TiB, too large", "keepFor, 6mo, months", "keepFor, 1.5M, months",
    "keepFor, P6M, months", "keepFor, 30, unit is missing", "keepFor, 1m1h, largest unit first",
    "validate, 1.5ms, whole milliseconds", "validate, PT-5S, a duration"
  })
  void aRefusalNamesItsCause(String key, String typed, String cause) {
    assertThatThrownBy(() -> gossip(key, typed)).hasMessageContainingAll(key, typed, cause);
  }

  @Test
  void aRefusedSizeSuggestsValidOnes() {
    assertThatThrownBy(() -> gossip("journal", "256KiB"))
        .hasMessageContaining("from 1MiB to below 2 GiB, such as 2MiB or 64MiB");
  }

  @Test
  void aTildeIsTheHomeDirectory() {
    Path expanded = Path.of(System.getProperty("user.home"), "m");

    assertThat(NodeSettings.read(new JsonObject(), Map.of("FENCEWIRE_GOSSIP_FOLDER", "~/m"))
            .toJson())
        .isEqualTo(gossip("folder", expanded.toString()).toJson());
  }

  @Test
  void whatAReleasedNodeWroteUnderATildeIsStillUsed(@TempDir Path folder) throws IOException {
    Files.createDirectories(folder.resolve("~/m"));
    PathParser paths = new PathParser(folder, folder.resolve("home").toString());

    assertThat(paths.parse("~/m")).isEqualTo(Path.of("~/m"));
    assertThat(paths.warning("~/m").orElseThrow()).contains("exists and is used");
    assertThat(paths.parse("~/new")).isEqualTo(folder.resolve("home/new"));
  }

  @Test
  void aMisleadingValueGetsAWarning() {
    assertThat(gossip("keepFor", "6M").warnings())
        .singleElement()
        .asString()
        .startsWith("gossip.keepFor = 6M: M means minutes");
    assertThat(gossip("folder", "$HOME/m").warnings())
        .singleElement()
        .asString()
        .contains("not expanded");
    assertThat(gossip("keepFor", "6m").warnings()).isEmpty();
  }

  @Test
  void aSizeMayBeAnyWholeJsonNumber() {
    assertThat(gossip("tables", 1e9).toJson()).isEqualTo(gossip("tables", "1GB").toJson());
  }
}
