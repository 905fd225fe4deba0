package io.fencewire.service.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.TableService;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.file.FailureLog;
import io.fencewire.storage.journal.ForgetfulDisk;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.NetworkBatchFilter;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How often a table of 4 MiB that changes all the time is saved, beside a journal of 64 MiB. */
class TableRegistryTest {
  private int second;

  @ParameterizedTest
  @CsvSource({"3600, 0, 74", "60, 0, 30", "3600, 2, 8"})
  void aPauseEndsBeforeTheJournalDropsMessages(int keepSeconds, long mibPerSecond, int pause) {
    List<LogRange> none = List.of();
    List<String> keys = Collections.nCopies(128, "k".repeat(32 * 1024));
    TableService.Saved content = new TableService.Saved(
        List.of(),
        new TableService.Coverage(
            none, none, none, none, none, Map.of(), 0, 0, keys, none, none, Bytes.EMPTY));
    List<Integer> saves = new ArrayList<>();
    Vertx inline = fake(
        SimulatedVertx.class,
        (self, method, args) -> method.getName().equals("environment")
            ? new RuntimeEnvironment(() -> 0, () -> 0, () -> 0, () -> 0)
            : Future.succeededFuture(((Callable<?>) args[0]).call()));
    TableRegistry desk = new TableRegistry(
        inline,
        TableStores.on(new ForgetfulDisk(), NetworkBatchFilter.any()),
        new FailureLog("test", () -> 0),
        new JournalOptions(null, 64 << 20, Duration.ofSeconds(keepSeconds), 1, 1, true),
        hasTables -> {});
    desk.open(
        "prices",
        "",
        fake(TableService.Holder.class, (self, method, args) -> switch (method.getName()) {
          case "hashCode" -> 0;
          case "save" -> {
            saves.add(second);
            yield content;
          }
          default -> true;
        }));

    for (; second <= 2 * pause; second++) {
      desk.everySecond(second * (mibPerSecond << 20));
    }

    assertThat(saves).containsExactly(0, pause, 2 * pause);
  }

  interface SimulatedVertx extends Vertx, RuntimeEnvironment.Provider {}

  private static <T> T fake(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
