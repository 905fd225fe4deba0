package io.fencewire.sim;

import io.fencewire.service.members.MembershipFolder;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The membership directory of a simulated machine. Its writes are atomic, and fail while the disk is full. */
final class SimMemberFolder implements MembershipFolder {
  private final Map<String, byte[]> files = new TreeMap<>();
  private final BooleanSupplier isFull;
  private Map<String, byte[]> backup = Map.of();

  SimMemberFolder(BooleanSupplier isFull) {
    this.isFull = isFull;
  }

  void backUp() {
    backup = Map.copyOf(files);
  }

  void restore() {
    files.clear();
    files.putAll(backup);
  }

  @Override
  public List<String> names() {
    return List.copyOf(files.keySet());
  }

  @Override
  public byte @Nullable [] read(String name) {
    return files.get(name);
  }

  @Override
  public void replace(String name, byte[] content) throws IOException {
    if (isFull.getAsBoolean()) {
      throw new IOException("No space left on device");
    }
    files.put(name, content);
  }

  @Override
  public void delete(String name) {
    files.remove(name);
  }

  @Override
  public String toString() {
    return "the simulated membership directory";
  }
}
