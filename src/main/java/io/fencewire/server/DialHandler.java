package io.fencewire.server;

import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.message.ServerAnswer.ConnectAnswer;
import io.fencewire.peer.AddressKind;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.Direction;
import io.fencewire.peer.HostAddress;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.server.net.HostResolver;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Executes dial commands. A host name is resolved at each dial, also that of a URL. Its addresses
 * are tried in order until one leads to a peer, whatever stage fails. They share one dial timeout.
 * The server's own listen address is never
 * dialled.
 *
 * @param pending counts the dials without an answer, except probes
 */
record DialHandler(
    PeerServer server,
    ServerBus bus,
    HostResolver resolver,
    SocketProvider network,
    Context context,
    LongSupplier nanoTime,
    ListenAddress listening,
    AtomicInteger pending) {
  /** How many addresses of one name are tried; further ones are named in the answer. */
  static final int ADDRESSES_MAX = 16;

  /** The maximum number of referrals in a reply. */
  static final int OTHERS_MAX = 64;

  /**
   * Dials, and replies once a connection is LIVE or the dial has failed.
   *
   * @param looks whether to close the connection as soon as the peer is authenticated
   * @param expected the neighbour that a beacon has announced there, which alone is accepted; else null
   */
  void connect(
      DialTarget target, boolean looks, @Nullable PeerId expected, Consumer<ConnectAnswer> answer) {
    Attempt attempt = new Attempt(target, looks, expected, nanoTime.getAsLong(), answer);
    pending.addAndGet(looks ? 0 : 1);
    if (looks && !server.dials().mayLook()) {
      answer.accept(ConnectAnswer.undone(Outcome.UNSUPPORTED, nanoTime.getAsLong()));
    } else if (urlHost(target) instanceof HostAddress host) {
      lookUp(host, attempt);
    } else if (target instanceof ListenAddress address) {
      attempt.begin(List.of(address));
    } else if (target instanceof HostAddress host) {
      lookUp(host, attempt);
    }
  }

  /** The host of a URL; null for any other target. */
  private static @Nullable DialTarget urlHost(DialTarget target) {
    return target instanceof ListenAddress address && address.isWebSocket()
        ? Objects.requireNonNull(address.url()).host()
        : null;
  }

  private void lookUp(HostAddress host, Attempt attempt) {
    if (resolver.isFull(host)) {
      server.counters().count(ServerCounters.Event.NAMES_REFUSED);
      attempt.fail(
          "too many host names are being looked up; the limit is " + HostResolver.PENDING_MAX);
      return;
    }
    FutureLoops.withTimeout(
            context, resolver.resolve(host), Math.max(1, server.dialNanos() / 1_000_000))
        .onComplete(found -> context.runOnContext(turn -> attempt.begin(found)));
  }

  /** The state of one dial command. */
  private final class Attempt {
    private final DialTarget target;
    private final boolean looks;
    // The URL, if its host name is resolved. The connection has that as its address.
    private final @Nullable ListenAddress url;
    private final long until;
    private final Consumer<ConnectAnswer> caller;
    private final @Nullable PeerId expected;
    private final boolean mayCross;
    private final Queue<ListenAddress> left = new ArrayDeque<>();
    private final List<String> failures = new ArrayList<>();
    private final Set<ListenAddress> others = new LinkedHashSet<>();
    private long leastNanos;
    // The shortest wait that an address has asked for; 0 if one has failed in another way.
    private long waitMillis;
    private @Nullable PeerId met;
    private CloseReason refusal = CloseReason.SELF_CONNECTION;

    private Attempt(
        DialTarget target,
        boolean looks,
        @Nullable PeerId expected,
        long now,
        Consumer<ConnectAnswer> caller) {
      this.target = target;
      this.looks = looks;
      this.url = urlHost(target) instanceof HostAddress ? (ListenAddress) target : null;
      this.until = now + dialNanos();
      this.caller = caller;
      this.mayCross = expected != null;
      this.expected = expected != null ? expected : server.dials().expectedAt(target);
    }

    private long dialNanos() {
      return server.dialNanos() * (target.isWebSocket() ? TcpSocketProvider.WEB_SOCKET_STEPS : 1);
    }

    private void begin(AsyncResult<List<ListenAddress>> found) {
      if (found.succeeded()) {
        begin(found.result());
      } else if (found.cause() instanceof UnknownHostException) {
        fail("no address is known for this host name");
      } else {
        fail("DNS lookup timed out or failed: " + found.cause().getMessage());
      }
    }

    private void begin(List<ListenAddress> addresses) {
      List<ListenAddress> dialable = addresses.stream()
          .filter(address -> address.port() != 0)
          .filter(address -> AddressKind.of(address) != AddressKind.NOWHERE)
          .toList();
      dialable.stream().limit(ADDRESSES_MAX).forEach(left::add);
      if (url == null) {
        dialable.stream().skip(ADDRESSES_MAX).forEach(others::add);
      }
      leastNanos = dialNanos() / Math.max(1, left.size());
      if (left.isEmpty()) {
        fail("no dialable address in " + addresses);
      } else {
        next();
      }
    }

    private void next() {
      long now = nanoTime.getAsLong();
      ListenAddress address = left.remove();
      ListenAddress remote = url == null ? address : url;
      PeerConnection present = server.dials().liveTo(remote);
      ServerConnection underWay = server.dials().underWay(remote);
      CloseReason against = refusal(remote);
      if (underWay != null) {
        underWay.looks(underWay.looks() && looks);
        await(underWay, address);
      } else if (against == CloseReason.ALREADY_CONNECTED && present != null) {
        connected(address, present);
      } else if (against != null) {
        addressFailed(address, null, against, address + " was not dialled", 0);
      } else {
        dial(address, now);
      }
    }

    private void connected(ListenAddress address, PeerConnection present) {
      PeerId peer = present.peer();
      if (expected == null || expected.equals(peer)) {
        answer(ConnectAnswer.live(present, nanoTime.getAsLong()));
      } else {
        String why = "connected to a different peer: " + peer;
        addressFailed(address, peer, CloseReason.NOT_ADMITTED, why, 0);
      }
    }

    /** Each address that is left has the same share of the time that is left. A handshake that hangs takes none of its time. */
    private void dial(ListenAddress address, long now) {
      long timeout = Math.max(leastNanos, (until - now) / (left.size() + 1));
      SocketPort socket = target instanceof HostAddress host
          ? network.dial(address, host.name())
          : url == null ? network.dial(address) : network.dialUrl(url, address);
      ServerConnection connection = server.dial(
          socket, Direction.OUTBOUND, url == null ? address : url, expected, timeout, now);
      connection.looks(looks);
      connection.mayCross(mayCross);
      await(connection, address);
    }

    private void await(ServerConnection connection, ListenAddress address) {
      bus.whenDialled(connection, answer -> context.runOnContext(turn -> dialled(address, answer)));
    }

    /** A peer that refuses a second connection may hold another, which is as good. */
    private void dialled(ListenAddress address, ConnectAnswer answer) {
      CloseReason why = answer.refusal();
      PeerConnection present = answer.peer() == null ? null : server.dials().liveOf(answer.peer());
      if (why == null) {
        answer(answer);
      } else if (present != null) {
        connected(address, present);
      } else {
        answer.others().forEach(other -> named(url == null ? address : url, other));
        String detail = answer.detail().isEmpty() ? why.name() : answer.detail();
        addressFailed(address, answer.peer(), why, detail, answer.waitMillis());
      }
    }

    /** Handles a referral from a full node, which must not point into our local network. */
    private void named(ListenAddress by, ListenAddress other) {
      if (other.port() != 0 && AddressKind.reaches(by, other)) {
        others.add(other);
      } else {
        server.counters().count(ServerCounters.Event.REFERRALS_DROPPED);
      }
    }

    /** Tries the next address. If one of several is our own, the name may still lead to a peer. */
    private void addressFailed(
        ListenAddress address,
        @Nullable PeerId peer,
        CloseReason against,
        String why,
        long askedMillis) {
      waitMillis = failures.isEmpty() ? askedMillis : Math.min(waitMillis, askedMillis);
      boolean isOnly = target instanceof ListenAddress && left.isEmpty() && failures.isEmpty();
      failures.add(isOnly ? why : address + ": " + why);
      if (against != CloseReason.SELF_CONNECTION) {
        refusal = against;
        met = peer;
      }
      if (left.isEmpty()) {
        refused(refusal, String.join("; ", failures));
      } else {
        next();
      }
    }

    private @Nullable CloseReason refusal(ListenAddress address) {
      return address.equals(listening)
          ? CloseReason.SELF_CONNECTION
          : server.refusalToDial(address, nanoTime.getAsLong());
    }

    private void fail(String why) {
      refused(CloseReason.DIAL_FAILED, target + ": " + why);
    }

    private void refused(CloseReason against, String detail) {
      answer(ConnectAnswer.refused(met, against, detail, nanoTime.getAsLong()).waiting(waitMillis));
    }

    private void answer(ConnectAnswer answer) {
      pending.addAndGet(looks ? 0 : -1);
      caller.accept(
          answer.naming(Stream.concat(others.stream(), url == null ? left.stream() : Stream.empty())
              .limit(OTHERS_MAX)
              .toList()));
    }
  }
}
