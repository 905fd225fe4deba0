package io.fencewire.storage.file;

import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.protocol.wire.WireException;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A file that is replaced whole, in the envelope of {@link StateFileCodec}. It decides for all such
 * files what damage, a newer format and a failed write mean. Thread-safe; the methods block.
 */
public final class SnapshotFile {
  /** The problem of a file whose checksum has confirmed all but its header. */
  public static final String REPAIRED = "only its header, and nothing is lost";

  private final DirectoryGuard guard;
  private final FileStore disk;
  private final String name;
  private final FileKind kind;
  private final AtomicReference<byte @Nullable []> unsaved = new AtomicReference<>();

  /** Checks and decodes a whole file. */
  public interface Decoder<T> {
    T decode(byte[] file) throws WireException;
  }

  SnapshotFile(DirectoryGuard guard, String name) {
    this.guard = guard;
    this.disk = guard.disk();
    this.name = name;
    this.kind = Objects.requireNonNull(FileKind.of(name), name);
  }

  /**
   * Reads the file, or the content that waits for a retry.
   *
   * @return null if the file is missing, or is damaged. It is then set aside, or copied if its caller salvages it
   * @throws DamagedFileException if it is damaged, and its kind fails closed
   * @throws NewerFormatException if a newer release has written it
   */
  public synchronized <T> @Nullable T read(Decoder<T> decoder) throws IOException {
    byte[] content = unsaved.get();
    if (content == null) {
      if (!disk.has(name)) {
        return null;
      }
      content = disk.readAll(name);
    }
    DirectoryVersion.refuseNewer(name, kind.magic(), content);
    try {
      return decoder.decode(content);
    } catch (WireException | IllegalArgumentException damage) {
      T recovered = recover(content, decoder);
      if (recovered == null) {
        giveUp(damage);
      }
      return recovered;
    }
  }

  /** The same for a caller that decodes the intact file later. */
  public byte @Nullable [] readBytes() throws IOException {
    return read(content -> {
      StateFileCodec.open(content, kind.magic());
      return content;
    });
  }

  /** The header is known in advance, and the checksum confirms the rest. */
  private <T> @Nullable T recover(byte[] content, Decoder<T> decoder) {
    byte[] repaired = StateFileCodec.withHeader(content, kind.magic());
    try {
      T value = decoder.decode(repaired);
      guard.damage().damaged(name, REPAIRED);
      unsaved.set(repaired);
      return value;
    } catch (WireException | IllegalArgumentException elsewhere) {
      return null;
    }
  }

  private void giveUp(Exception damage) throws IOException {
    if (kind.failsClosed()) {
      throw new DamagedFileException(
          "the file '" + name + "' in " + disk + " is damaged: " + damage.getMessage() + "; "
              + kind.consequence(),
          damage);
    }
    if (kind.isSalvaged()) {
      guard.damage().damaged(name, String.valueOf(damage.getMessage()));
    } else {
      guard.damage().unusable(name, String.valueOf(damage.getMessage()));
    }
  }

  /** Replaces the file. The caller retries a failure, because its other files depend on this one. */
  public synchronized void write(byte[] content) throws IOException {
    guard.write(name, () -> disk.replace(name, content));
    unsaved.set(null);
  }

  /** Replaces the file. After a failure the content is kept, and {@link DirectoryGuard#retry} writes it. */
  public synchronized void writeOrKeep(byte[] content) throws IOException {
    try {
      write(content);
    } catch (IOException failure) {
      unsaved.set(content);
      throw failure;
    }
  }

  /** The same, but a failure is only logged. */
  public void save(byte[] content) {
    try {
      writeOrKeep(content);
    } catch (IOException failure) {
      guard.failures().report("save " + name, failure);
    }
  }

  synchronized void retry() {
    byte[] content = unsaved.get();
    if (content != null) {
      save(content);
    }
  }

  /** Whether content waits for a retry. It does not block. */
  public boolean isUnsaved() {
    return unsaved.get() != null;
  }

  /** Deletes the file, and the content that waits for a retry. */
  public synchronized void delete() throws IOException {
    unsaved.set(null);
    guard.forget(name);
    disk.delete(name);
  }
}
