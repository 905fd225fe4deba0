package io.fencewire.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sizes, durations and paths as people type them. */
class TypedInputTest {
  private static NodeSettings read(String key, Object value) {
    String[] path = key.split("\\.", -1);
    return NodeSettings.read(JsonObject.of(path[0], JsonObject.of(path[1], value)));
  }

  @ParameterizedTest
  @CsvSource({
    "storage.maxBytes, 1GB, 1000000000", "storage.maxBytes, 500 mb, 500000000",
        "storage.maxBytes, 1Gi, 1GiB", "storage.maxBytes, 1.5GiB, 1536MiB",
    "storage.maxBytes, 2\u00a0GiB, 2GiB", "storage.maxBytes, 1gib, 1GiB",
        "tables.maxBytes, 64Mi, 64MiB", "storage.maxAge, 1.5h, 90m",
    "storage.maxAge, 1w, 7d", "storage.maxAge, P2W, 14d", "storage.maxAge, 30 days, 30d",
        "storage.maxAge, 1h30m, 90m",
    "storage.maxAge, 6M, 6m", "gossip.validationTimeout, PT30S, 30s",
        "gossip.validationTimeout, .5s, 500ms", "gossip.validationTimeout, 1 min 5 sec, 65s"
  })
  void anUnambiguousValueEqualsItsPlainForm(String key, String typed, String plain) {
    assertThat(read(key, typed).toJson()).isEqualTo(read(key, plain).toJson());
  }

  @ParameterizedTest
  @CsvSource({
    "storage.maxBytes, 1G, write 1GB or 1GiB", "storage.maxBytes, 100Mb, bits",
        "storage.maxBytes, '1,5GB', comma",
    "storage.maxBytes, 999999999999TiB, too large", "storage.maxAge, 6mo, months",
        "storage.maxAge, 1.5M, months",
    "storage.maxAge, P6M, months", "storage.maxAge, 30, unit is missing",
        "storage.maxAge, 1m1h, largest unit first",
    "gossip.validationTimeout, 1.5ms, whole milliseconds",
        "gossip.validationTimeout, PT-5S, a duration"
  })
  void aRefusalNamesItsCause(String key, String typed, String cause) {
    assertThatThrownBy(() -> read(key, typed)).hasMessageContainingAll(key, typed, cause);
  }

  @Test
  void aRefusedSizeSuggestsValidOnes() {
    assertThatThrownBy(() -> read("cache.maxBytes", "256KiB"))
        .hasMessageContaining("from 1MiB to below 2 GiB, such as 2MiB or 64MiB");
  }

  @Test
  void aTildeIsTheHomeDirectory() {
    Path expanded = Path.of(System.getProperty("user.home"), "m");

    assertThat(NodeSettings.read(new JsonObject(), Map.of("FENCEWIRE_STORAGE_DIRECTORY", "~/m"))
            .toJson())
        .isEqualTo(read("storage.directory", expanded.toString()).toJson());
  }

  @Test
  void aPathThatExistsBelowADirectoryNamedTildeIsRefused(@TempDir Path folder) throws IOException {
    Path literal = Files.createDirectories(folder.resolve("~/m"));
    Path moved = Files.createDirectory(folder.resolve("home")).resolve("m");
    PathParser paths = new PathParser(folder, folder.resolve("home").toString());

    assertThatThrownBy(() -> paths.parse("~/m"))
        .hasMessageStartingWith(literal + " exists")
        .hasMessageContaining("move it to " + moved);
    assertThat(paths.parse("~/new")).isEqualTo(folder.resolve("home/new"));
    assertThat(paths.parse(literal.toString())).isEqualTo(literal);

    Files.createDirectory(moved);
    assertThatThrownBy(() -> paths.parse("~/m")).hasMessageStartingWith(literal + " exists");
    Files.delete(literal);
    assertThat(paths.parse("~/m")).isEqualTo(moved);
  }

  @Test
  @DisabledOnOs(OS.WINDOWS) // a link needs a privilege there
  void aLinkNamedTildeMayLeadToTheHomeDirectory(@TempDir Path folder) throws IOException {
    Path home = Files.createDirectories(folder.resolve("home/m")).getParent();
    Files.createSymbolicLink(folder.resolve("~"), home);

    assertThat(new PathParser(folder, home.toString()).parse("~/m")).isEqualTo(home.resolve("m"));
  }

  @Test
  void aMisleadingValueGetsAWarning() {
    assertThat(read("storage.maxAge", "6M").warnings())
        .singleElement()
        .asString()
        .startsWith("storage.maxAge = 6M: M means minutes");
    assertThat(read("storage.directory", "$HOME/m").warnings())
        .singleElement()
        .asString()
        .contains("not expanded");
    assertThat(read("storage.maxAge", "6m").warnings()).isEmpty();
  }

  @Test
  void aSizeMayBeAnyWholeJsonNumber() {
    assertThat(read("tables.maxBytes", 1e9).toJson())
        .isEqualTo(read("tables.maxBytes", "1GB").toJson());
  }
}
