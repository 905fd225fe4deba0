/**
 * The owner of every socket: connections, the fence, the handshake, admission and the bounded
 * queues.
 *
 * <p>Ten files touch Vert.x. {@link PeerServerVerticle} is the shell around everything. {@link
 * SocketProvider}, {@link TcpSocketProvider} and {@link PeerSocket} have the sockets; {@link ServerBus}, {@link
 * CommandHandler}, {@link DialHandler} and {@link NodeMembership} speak on the event bus; {@link
 * ListedPeers} reads a file, and {@link FlightLog} writes some. Two more write without Vert.x:
 * {@link ConnectionLog} the log, {@link JfrEvents} events of the JVM.
 *
 * <p>All other classes are pure: they get the time and random numbers as arguments, and act through
 * ports. Begin with {@link PeerServer}, which puts them together.
 */
@NullMarked
package io.fencewire.server;

import org.jspecify.annotations.NullMarked;
