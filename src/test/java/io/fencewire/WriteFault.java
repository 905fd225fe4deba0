package io.fencewire;

import static io.fencewire.PrivateNetworkFixture.await;

import io.fencewire.app.check.TextFileKind;
import io.fencewire.storage.file.FileKind;
import io.fencewire.storage.file.StorageDirectory;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/** Makes a node's writes of one kind of file fail, until it is healed. */
final class WriteFault {
  private final Enum<?> kind;
  private final Path file;
  private final boolean isInStorage;
  private volatile boolean isFailing;
  private volatile boolean isWritten;

  WriteFault(Enum<?> kind, Path file) {
    this.kind = kind;
    this.file = file;
    this.isInStorage = Files.exists(file.resolveSibling("store.state"));
  }

  Node start(Vertx vertx, FencewireOptions options) throws IOException {
    boolean isWrittenAtStart = Set.<Enum<?>>of(
            FileKind.VERSION, FileKind.MEMBER_MARKER, FileKind.REVOKED, TextFileKind.START_NUMBER)
        .contains(kind);
    // The owner then supplies the manifest. A table that opens with changes would write a snapshot.
    if (isWrittenAtStart || kind == FileKind.MANIFEST || kind == FileKind.TABLE_CHANGES) {
      Files.delete(file);
    }
    if (isWrittenAtStart) {
      begin();
      options.set("peers.addressBook", ""); // else the start number would go there
    }
    NodeVerticle verticle = new NodeVerticle(options);
    verticle.wrapDisk(this::wrap);
    String id = await(vertx.deployVerticle(verticle));
    if (!isWrittenAtStart) {
      begin();
    }
    return new Node(vertx, verticle.name(), verticle, id);
  }

  /** No file can be renamed over a directory. */
  private void begin() throws IOException {
    isFailing = true;
    if (!isInStorage) {
      Files.deleteIfExists(file);
      Files.createDirectory(file);
    }
  }

  void heal() throws IOException {
    isWritten = false;
    isFailing = false;
    if (!isInStorage) {
      Files.delete(file);
    }
  }

  /** Whether such a file was written since. */
  boolean isWritten() {
    return isInStorage ? isWritten : Files.isRegularFile(file);
  }

  private StorageDirectory wrap(StorageDirectory disk) {
    return (StorageDirectory) Proxy.newProxyInstance(
        getClass().getClassLoader(),
        new Class<?>[] {StorageDirectory.class},
        (proxy, method, args) -> {
          if (method.getName().matches("create|update|replace|write")) {
            FileKind written = FileKind.of((String) args[0]);
            if (written == kind && isFailing) {
              throw new IOException("No space left on device");
            }
            // A table's changes are retried as a snapshot.
            if (written == (kind == FileKind.TABLE_CHANGES ? FileKind.TABLE : kind)) {
              isWritten = true;
            }
          }
          try {
            return method.invoke(disk, args);
          } catch (InvocationTargetException failure) {
            throw failure.getCause();
          }
        });
  }
}
