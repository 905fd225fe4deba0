package io.fencewire.bench.fleet;

import io.fencewire.options.NodeOptions;
import io.fencewire.peer.PeerId;
import io.fencewire.storage.journal.DiskJournal;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Loads a copy of an enroller's ledger with the product's own classes, and measures that. They are
 * private to their package, so it uses reflection.
 */
public final class LedgerProbe {
  private static final String PACKAGE = "io.fencewire.service.enrol.";

  private LedgerProbe() {}

  /** Takes the ledger, and the file to which it writes its figures as JSON. */
  public static void main(String[] args) throws Exception {
    Path original = Path.of(args[0]);
    String name = original.getFileName().toString();
    PeerId enroller = PeerId.parse(name.substring(0, name.indexOf('.')));
    Path folder = Files.createTempDirectory(Path.of("."), "ledger");
    NodeOptions options = NodeOptions.fromJson(
        JsonObject.of("storage", JsonObject.of("directory", folder.toString())));
    Vertx vertx = Vertx.vertx();
    try (DiskJournal journal =
        DiskJournal.open(options.journal(), 1 << 20, System::currentTimeMillis)) {
      Files.copy(original, folder.resolve(name));
      Object ledger = create("EnrolmentLedger", enroller);
      Object file = create("LedgerFile", vertx, journal, enroller, ledger);
      Path histogram = Path.of("ledger.histogram");
      long heapBytes = JvmProfiler.heapBytes(histogram);
      long begun = System.nanoTime();
      Object isWhole = ((Future<?>) call(file, "load")).await();
      long millis = (System.nanoTime() - begun) / 1_000_000;
      if (!Boolean.TRUE.equals(isWhole)) {
        throw new IOException("the ledger " + name + " is damaged");
      }
      JsonObject figures = JsonObject.of("ledger_bytes", Files.size(original), "load_ms", millis)
          .put("ledger_heap_kib", (JvmProfiler.heapBytes(histogram) - heapBytes) / 1024)
          .put("grants", call(ledger, "serials"));
      Files.writeString(Path.of(args[1]), figures.encode());
    } finally {
      vertx.close().await();
    }
  }

  private static Object create(String type, Object... arguments)
      throws ReflectiveOperationException {
    Constructor<?> only = Class.forName(PACKAGE + type).getDeclaredConstructors()[0];
    only.setAccessible(true);
    return only.newInstance(arguments);
  }

  private static Object call(Object target, String name) throws ReflectiveOperationException {
    Method method = target.getClass().getDeclaredMethod(name);
    method.setAccessible(true);
    return method.invoke(target);
  }
}
