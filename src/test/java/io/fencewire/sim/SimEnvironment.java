package io.fencewire.sim;

import io.fencewire.assembly.NodeEnvironment;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.message.LocalAddress;
import io.fencewire.peer.ListenAddress;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.server.PeerServerVerticle;
import io.fencewire.server.ServerOptions;
import io.fencewire.server.SimServers;
import io.fencewire.server.net.BeaconTransport;
import io.fencewire.service.blob.BlobVerticle;
import io.fencewire.storage.file.StorageDirectory;
import io.fencewire.storage.journal.DiskJournal;
import io.fencewire.storage.journal.ForgetfulDisk;
import io.fencewire.storage.journal.JournalContext;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.SimFolder;
import io.vertx.core.Context;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The simulated clocks, randomness, disk and network of one {@link NodeProcess}. */
final class SimEnvironment implements NodeEnvironment {
  final SimServers servers;

  private final SimContext main;
  private final SimJvm jvm;
  private final World world;
  private final Machine machine;
  private @Nullable DiskJournal journal;
  private long writerTimer = -1;

  /**
   * What outlasts a process.
   *
   * @param folder null if no node on it has {@code storage.directory}
   * @param lan null if it is alone on its LAN
   */
  record Machine(
      SimNet net,
      int address,
      @Nullable SimFolder folder,
      @Nullable SimLan lan) {}

  SimEnvironment(SimContext main, Machine machine) {
    this.main = main;
    this.jvm = main.jvm();
    this.world = main.actor().world();
    this.machine = machine;
    this.servers = new SimServers(
        world,
        machine.net,
        machine.address,
        () -> jvm.current().actor(),
        jvm.environment().nanoTime());
  }

  Machine machine() {
    return machine;
  }

  @Override
  public RuntimeEnvironment clocks() {
    return jvm.environment();
  }

  @Override
  public RandomGenerator newRandom() {
    return world.generator();
  }

  @Override
  public RandomGenerator newSecureRandom() {
    return world.generator();
  }

  @Override
  public StorageDirectory openDirectory(Path folder) {
    return Objects.requireNonNull(machine.folder, "this machine has no disk").mount();
  }

  @Override
  public DiskJournal openJournal(
      StorageDirectory disk, JournalOptions options, JournalContext context) throws IOException {
    DiskJournal opened =
        DiskJournal.openStepped(disk, options, context, () -> main.post(this::scheduleWriter));
    journal = opened;
    main.post(this::scheduleWriter);
    return opened;
  }

  /** Stands in for the journal's thread. */
  private void scheduleWriter() {
    DiskJournal open = journal;
    main.actor().cancelTimer(writerTimer);
    if (open != null && open.millisUntilStep() != Long.MAX_VALUE) {
      writerTimer = main.actor()
          .setTimer(open.millisUntilStep() + world.choices().among(1, 1, 10), due -> {
            if (jvm.isDiskHung()) {
              jvm.whenDiskWorks(() -> main.post(this::scheduleWriter));
            } else {
              open.step();
              scheduleWriter();
            }
          });
    }
  }

  @Override
  public BlobVerticle.Scratch createScratch() {
    StorageDirectory temporary = new ForgetfulDisk();
    return new BlobVerticle.Scratch() {
      @Override
      public StorageDirectory disk() {
        return temporary;
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public PeerServerVerticle newServer(
      String node, ServerOptions options, SigningIdentity identity) {
    return servers.create(node, options, identity, ServerOptions.Purpose.PEERS);
  }

  @Override
  public PeerServerVerticle newGuestServer(
      String node, ServerOptions options, SigningIdentity identity, ServerOptions.Purpose purpose) {
    return servers.create(node, options.forGuests(purpose), identity, purpose);
  }

  /** Its timers and consumers end with the verticle's. */
  @Override
  public Context serverContext(Context verticle, String node, int server) {
    SimContext own = jvm.newContext("server" + server);
    VertxInternals.addCloseHook(
        verticle, done -> own.undeploy().<Void>mapEmpty().onComplete(done));
    return own.context();
  }

  @Override
  public BeaconTransport newBeaconTransport(String node, ListenAddress listen, boolean isDialable) {
    SimLan lan = machine.lan == null ? new SimLan(machine.net) : machine.lan;
    return lan.transport(() -> jvm.current().actor(), machine.address);
  }

  @Override
  public List<LocalAddress> localAddresses(ListenAddress listening) {
    return List.of(machine.net.localAddress(machine.address));
  }
}
