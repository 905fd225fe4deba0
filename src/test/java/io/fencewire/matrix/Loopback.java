package io.fencewire.matrix;

import io.fencewire.PortAllocator;
import java.util.List;
import java.util.stream.IntStream;

/** All on the loopback interface, where nobody can be cut off alone. */
final class Loopback implements Network {
  private static final String HOST = "127.0.0.1";

  private final int jvms;
  private final List<Integer> ports;

  Loopback(int jvms) {
    this.jvms = jvms;
    this.ports =
        IntStream.range(0, jvms + 1).map(any -> PortAllocator.reserve()).boxed().toList();
  }

  @Override
  public int jvms() {
    return jvms;
  }

  @Override
  public List<String> prefix(int jvm) {
    return List.of();
  }

  @Override
  public String peerHost(int jvm) {
    return HOST;
  }

  @Override
  public String busHost(int jvm) {
    return HOST;
  }

  @Override
  public int peerPort(int jvm) {
    return ports.get(jvm);
  }

  @Override
  public boolean canCut() {
    return false;
  }

  @Override
  public void cut(int jvm) {
    throw new IllegalStateException("nobody can be cut off on loopback");
  }

  @Override
  public void heal(int jvm) {
    throw new IllegalStateException("nobody was cut off");
  }

  @Override
  public int busPort() {
    return ports.get(jvms);
  }

  @Override
  public List<String> busMembers(int beside) {
    return IntStream.rangeClosed(busPort(), busPort() + beside)
        .mapToObj(port -> HOST + ":" + port)
        .toList();
  }

  @Override
  public void close() {
    // there is nothing to take down
  }
}
