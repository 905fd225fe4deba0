package io.fencewire.assembly;

import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.LocalAddress;
import io.fencewire.peer.ListenAddress;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.server.PeerServerVerticle;
import io.fencewire.server.ServerOptions;
import io.fencewire.server.net.BeaconTransport;
import io.fencewire.service.blob.BlobVerticle;
import io.fencewire.storage.file.StorageDirectory;
import io.fencewire.storage.journal.DiskJournal;
import io.fencewire.storage.journal.JournalContext;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.Context;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * What a node takes from its machine: clocks, randomness, the disk and the network. The product has
 * {@link SystemEnvironment}, and the simulator has another.
 */
public interface NodeEnvironment {
  /** The clocks. Verticles that are not given them find the same ones through their Vert.x. */
  RuntimeEnvironment clocks();

  /** A generator for one verticle. */
  RandomGenerator newRandom();

  /** The same for numbers that a peer sees, and must not be able to predict. */
  RandomGenerator newSecureRandom();

  /** Opens and locks {@code storage.directory}. It blocks. */
  StorageDirectory openDirectory(Path folder) throws IOException;

  /** Opens the journal in that directory, and starts its writer. It blocks. */
  DiskJournal openJournal(StorageDirectory disk, JournalOptions options, JournalContext context)
      throws IOException;

  /** Creates the directory for the files of a node without {@code storage.directory}. It blocks. */
  BlobVerticle.Scratch createScratch() throws IOException;

  /** The first server for peers. Further ones share its port. */
  PeerServerVerticle newServer(String node, ServerOptions options, SigningIdentity identity);

  /** A server for on-demand or relayed connections. It listens nowhere. */
  PeerServerVerticle newGuestServer(
      String node, ServerOptions options, SigningIdentity identity, ServerOptions.Purpose purpose);

  /** A context of the same verticle, on the event loop of the node's server with this number. */
  Context serverContext(Context verticle, String node, int server);

  /** Sends and receives the beacons of LAN discovery. */
  BeaconTransport newBeaconTransport(String node, ListenAddress listen, boolean isDialable);

  /** The addresses of the machine's interfaces, with the port of this address. It blocks. */
  List<LocalAddress> localAddresses(ListenAddress listening) throws IOException;
}
