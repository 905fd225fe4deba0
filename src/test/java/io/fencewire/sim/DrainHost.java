package io.fencewire.sim;

import io.fencewire.assembly.NodeCredentials;
import io.vertx.core.Future;
import java.util.stream.IntStream;

/** One run of a node without a folder. */
final class DrainHost {
  final String node;
  final NodeProcess process;
  final SimJvm jvm;
  final SimContext main;

  /** The node's keys. Change them before the start. */
  final HostConfiguration configuration;

  private final World world;
  private final SimNet net;
  private final int address;

  /** A node that dials host 0 alone. */
  DrainHost(World world, SimNet net, int address) {
    this.world = world;
    this.net = net;
    this.address = address;
    this.node = "n" + address;
    this.jvm = new SimJvm(
        world,
        new SimCluster(world, false),
        node,
        () -> 1_800_000_000_000L + world.now() / SimNet.MILLI);
    this.process = new NodeProcess(jvm, new SimEnvironment.Machine(net, address, null, null));
    this.main = process.main;
    this.configuration = HostConfiguration.plain(node, address);
    dialFirst(Math.min(address, 1));
  }

  /** Makes it dial so many hosts, from host 0 on. */
  DrainHost dialFirst(int hosts) {
    configuration.setHosts("peers.trusted", IntStream.range(0, hosts));
    return this;
  }

  /** Starts the node. Call it on {@link #main}. */
  Future<?> start(long startNumber) {
    net.reappear(address);
    return process.start(
        configuration.options(),
        () -> new NodeCredentials(new ToyIdentity(address), startNumber, null, null));
  }

  /** Drains, undeploys all, and ends the process. Call it on {@link #main}. */
  Future<?> stop() {
    return process.stop().onSuccess(stopped -> world.after(0, () -> process.kill(false)));
  }
}
