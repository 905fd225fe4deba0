package io.fencewire.api;

import io.vertx.core.Future;
import java.util.List;

/** Finds peers at run time, such as in a service registry, a database or the local network. */
@FunctionalInterface
public interface Discovery {
  /**
   * Returns peer addresses: {@code ip:port}, {@code [ipv6]:port} or {@code name:port}. Called at
   * startup, and every 30 s while the node has too few peers. Each result replaces the previous
   * one. It runs on the context that started the node.
   */
  Future<List<String>> find();
}
