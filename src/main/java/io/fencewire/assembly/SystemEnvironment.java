package io.fencewire.assembly;

import io.fencewire.bus.EventLoopRegistry;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.LocalAddress;
import io.fencewire.peer.ListenAddress;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.server.LocalAddressReader;
import io.fencewire.server.PeerServerVerticle;
import io.fencewire.server.ServerOptions;
import io.fencewire.server.net.BeaconTransport;
import io.fencewire.server.net.MulticastTransport;
import io.fencewire.service.blob.BlobVerticle;
import io.fencewire.service.blob.TemporaryDirectory;
import io.fencewire.storage.file.StorageDirectory;
import io.fencewire.storage.journal.DiskJournal;
import io.fencewire.storage.journal.JournalContext;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/** The real machine: its clocks, its file system, and TCP and multicast sockets. */
public final class SystemEnvironment implements NodeEnvironment {
  private final Vertx vertx;
  private final UnaryOperator<StorageDirectory> diskWrapper;

  /**
   * The machine of this Vert.x.
   *
   * @param diskWrapper wraps the journal's disk; tests inject faults with it
   */
  public SystemEnvironment(Vertx vertx, UnaryOperator<StorageDirectory> diskWrapper) {
    this.vertx = vertx;
    this.diskWrapper = diskWrapper;
  }

  @Override
  public RuntimeEnvironment clocks() {
    return RuntimeEnvironment.of(vertx);
  }

  @Override
  public RandomGenerator newRandom() {
    return new SplittableRandom();
  }

  @Override
  public RandomGenerator newSecureRandom() {
    return new SecureRandom();
  }

  @Override
  public StorageDirectory openDirectory(Path folder) throws IOException {
    return StorageDirectory.folder(folder);
  }

  @Override
  public DiskJournal openJournal(
      StorageDirectory disk, JournalOptions options, JournalContext context) throws IOException {
    return DiskJournal.open(diskWrapper.apply(disk), options, context);
  }

  @Override
  public BlobVerticle.Scratch createScratch() throws IOException {
    return TemporaryDirectory.create();
  }

  @Override
  public PeerServerVerticle newServer(
      String node, ServerOptions options, SigningIdentity identity) {
    return new PeerServerVerticle(node, options, identity);
  }

  @Override
  public PeerServerVerticle newGuestServer(
      String node, ServerOptions options, SigningIdentity identity, ServerOptions.Purpose purpose) {
    return PeerServerVerticle.forGuests(node, options, identity, purpose);
  }

  @Override
  public Context serverContext(Context verticle, String node, int server) {
    return EventLoopRegistry.of(vertx).onLoop(verticle, node, server);
  }

  @Override
  public BeaconTransport newBeaconTransport(String node, ListenAddress listen, boolean isDialable) {
    return new MulticastTransport(node, listen, isDialable);
  }

  @Override
  public List<LocalAddress> localAddresses(ListenAddress listening) throws IOException {
    return LocalAddressReader.read(listening);
  }
}
