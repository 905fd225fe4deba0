package io.fencewire.service.table;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.PrivateNetworkFixture;
import io.fencewire.api.Latest;
import io.fencewire.storage.journal.ForgetfulDisk;
import io.fencewire.storage.journal.NetworkBatchFilter;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The file of a table has the only copy of its 30 values, and is damaged. */
class TableSalvagerTest {
  private final Vertx vertx = Vertx.vertx();

  @TempDir
  private Path folder;

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private Node start() {
    return await(
        Fencewire.start(vertx, new FencewireOptions().setStorageDirectory(folder.toString())));
  }

  private void saveWith(UnaryOperator<String> damage) throws IOException {
    Node first = start();
    IntStream.range(10, 40)
        .forEach(key -> PrivateNetworkFixture.publish(first, "prices", "sku" + key + "=1"));
    await(PrivateNetworkFixture.table(first, "prices").complete());
    await(first.close());
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.toList()) {
        if (file.toString().endsWith(".table")) {
          Files.writeString(
              file,
              damage.apply(Files.readString(file, StandardCharsets.ISO_8859_1)),
              StandardCharsets.ISO_8859_1);
        } else {
          Files.delete(file);
        }
      }
    }
  }

  private Latest<String> openAfter(UnaryOperator<String> damage) throws IOException {
    saveWith(damage);
    Latest<String> prices = PrivateNetworkFixture.table(start(), "prices");
    await(prices.complete());
    return prices;
  }

  @Test
  void aDamagedValueIsMissingAndCostsNoOther() throws IOException {
    Latest<String> prices = openAfter(file -> file.replace("sku39=1", "sku39=9"));

    assertThat(prices.keys()).hasSize(29).doesNotContain("sku39");
    assertThat(prices.missingValues().batches()).hasSize(1);
    assertThat(prices.isComplete()).isFalse();
  }

  @Test
  void aDamagedKeyIsComputedAgain() throws IOException {
    Latest<String> prices = openAfter(file -> file.replaceFirst("sku20(?!=)", "sku99"));

    assertThat(prices.keys()).hasSize(30).contains("sku20");
    assertThat(prices.isComplete()).isTrue();
  }

  @Test
  void aZeroedSectorCostsOnlyItsValues() throws IOException {
    Latest<String> prices =
        openAfter(file -> file.substring(0, 1_024) + "\0".repeat(512) + file.substring(1_536));

    assertThat(prices.keys()).hasSizeBetween(26, 27);
    assertThat(prices.isComplete()).isFalse();
  }

  @Test
  void aLostLastBatchIsMissing() throws IOException {
    Latest<String> prices = openAfter(file -> file.replaceFirst("(?s)(.*)prices", "$1prizes"));

    assertThat(prices.keys()).hasSize(29);
    assertThat(prices.isComplete()).isFalse();
  }

  @Test
  void aTableWithoutAnIntactValueIsIncomplete() throws IOException {
    Latest<String> prices = openAfter(file -> file.replace("=1", "=2"));

    assertThat(prices.keys()).isEmpty();
    assertThat(prices.isComplete()).isFalse();
  }

  @Test
  void theValuesOutlastARestartOnAFullDisk() throws IOException {
    saveWith(file -> file.replace("sku39=1", "sku39=9"));
    ForgetfulDisk disk = new ForgetfulDisk();
    try (Stream<Path> files = Files.list(folder)) {
      Path table = files.findAny().orElseThrow();
      disk.replace(table.getFileName().toString(), Files.readAllBytes(table));
    }
    for (long free : new long[] {0, Long.MAX_VALUE}) {
      disk.leave(free);

      assertThat(TableStores.on(disk, NetworkBatchFilter.any()).topics()).containsExactly("prices");
    }
  }
}
