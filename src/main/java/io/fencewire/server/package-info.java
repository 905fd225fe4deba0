/**
 * The peer server, which owns every socket: connections, the fence, handshakes, admission control
 * and bounded queues.
 *
 * <p>A few I/O adapters use Vert.x. {@link PeerServerVerticle} wires everything together. The
 * {@link SocketProvider}s, {@link PeerSocket}, {@link RelayedSocket} and {@link RelayCircuit} hold
 * the sockets. {@link ServerBus}, {@link CommandHandler}, {@link DialHandler} and
 * {@link NodeInstanceTracker} use the event bus. {@link ListedPeers} reads a file, and {@link FlightRecorderAdapter}
 * writes files. Two adapters need no Vert.x: {@link ConnectionLog} logs, and {@link JfrEvents}
 * emits JFR events.
 *
 * <p>All other classes are pure: they get time and randomness as arguments, and act through ports.
 * Start with {@link PeerServer}, which puts them together.
 */
@NullMarked
package io.fencewire.server;

import org.jspecify.annotations.NullMarked;
