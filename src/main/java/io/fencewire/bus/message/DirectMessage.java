package io.fencewire.bus.message;

import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.ServerId;
import io.fencewire.peer.Service;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireLimits;
import io.fencewire.protocol.wire.WireMessage;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Messages about requests and streams, between a server and the applications of its node. */
public sealed interface DirectMessage extends BusRecord {
  /** A request on this topic is never sent. Our server answers with the issuer of the peer's certificate. */
  String ISSUER_TOPIC = TopicMessage.OF_KEEPERS + "issuer";

  /** The same for the connection's extension version, which is one byte. */
  String EXTENSIONS_TOPIC = TopicMessage.OF_KEEPERS + "extensions";

  /**
   * A peer asks the handler of a topic; answered with {@link Handled}, or with a failure.
   *
   * @param call the same when the peer tries again
   * @param server the one that has the connection; null if the request has come on none
   * @param remainingMillis for a JSON consumer, what is left until the deadline; 0 if there is none
   */
  record Asked(
      PeerId peer,
      String topic,
      long call,
      Bytes body,
      @Nullable ServerId server,
      long remainingMillis)
      implements DirectMessage {
    /** One that has not come from a server. */
    public Asked(PeerId peer, String topic, long call, Bytes body) {
      this(peer, topic, call, body, null, 0);
    }

    /** The same for a JSON consumer, which has this long. Null means that it has no deadline. */
    public Asked within(@Nullable Duration remaining) {
      return remaining == null
          ? this
          : new Asked(peer, topic, call, body, server, Math.max(1, remaining.toMillis()));
    }
  }

  /** The handler's answer. */
  record Handled(Bytes body) implements DirectMessage {
    /** Fails with an {@link IllegalArgumentException} if it is longer than an answer may be. */
    public static Handled of(byte[] body) {
      if (body.length > WireLimits.PRIVATE_BODY_MAX) {
        throw new IllegalArgumentException("an answer has at most " + WireLimits.PRIVATE_BODY_MAX
            + " bytes, not " + body.length + "; a stream takes any number");
      }
      return new Handled(Bytes.wrap(body));
    }
  }

  /**
   * A peer opens a stream; answered with {@link Accepted}.
   *
   * @param jvm where its connection is
   * @param link what carries it to an application in another JVM; 0 within one JVM
   */
  record Offered(
      PeerId peer, String topic, ConnectionToken token, long stream, String jvm, long link)
      implements DirectMessage {}

  /**
   * The stream is accepted.
   *
   * @param end the number of the address at which the application's end listens
   * @param room its receive window, in bytes
   * @param jvm where that end is
   */
  record Accepted(long end, long room, String jvm) implements DirectMessage {}

  /** A frame from the peer's end of a stream. */
  record Said(WireMessage message) implements DirectMessage {}

  /** The connection has ended, and the stream with it. */
  record Ended(String why) implements DirectMessage {}

  /**
   * Requests a route to a peer that is not connected. Answered with {@link Reached}.
   *
   * @param millis the application's timeout
   * @param isForSync whether replication asks, and no application
   */
  record Reach(PeerId peer, long millis, boolean isForSync) implements DirectMessage {}

  /** If this peer is reached through a relay, a direct connection is worth a try. Not answered. */
  record BypassRelay(PeerId peer) implements DirectMessage {}

  /** A stream to a relayed peer is about to open, and can't move later. Answered with {@link Reached}: whether there is a direct connection. */
  record AwaitDirect(PeerId peer) implements DirectMessage {}

  /** Closes the direct on-demand connection to a peer, so that a lasting one can be made. Answered with {@link RoleAnswer.Taken}. */
  record CloseVisit(PeerId peer) implements DirectMessage {}

  /** Closes connections through a relay that has lost its uplink: those to these hubs, and the unresponsive ones. Not answered. */
  record CloseDeadCircuits(PeerId relay, List<PeerId> hubs) implements DirectMessage {}

  /** Asks one JVM of a hub which of its gateways claim a device. Answered with {@link PeerList}. */
  record AskGateways(PeerId device) implements DirectMessage {}

  /** Asks one JVM of a hub for its edge nodes. Answered with {@link PeerList}. */
  record AskEdges() implements DirectMessage {}

  /** The peers that were asked for. */
  record PeerList(List<PeerId> all) implements DirectMessage {}

  /** Does this relay lead to this peer? The peer authenticates, and no connection remains. Answered with {@link Reached}. */
  record ProbeRelay(PeerId relay, PeerId peer) implements DirectMessage {}

  /**
   * There is a connection now, or the reason why there is none.
   *
   * @param isAtLimit whether only a limit of circuits or lookups was in the way
   */
  record Reached(boolean connected, String why, boolean isAtLimit) implements DirectMessage {
    /** A result that no limit has caused. */
    public Reached(boolean connected, String why) {
      this(connected, why, false);
    }
  }

  /**
   * Looks for nodes that provide a service. Each that is found is told with {@link Provides}; the
   * answer comes when all have had their time.
   *
   * @param jvm where each is told, and at which address
   * @param network whether the network is asked if no peer provides it
   * @param everywhere whether it is asked also if one does
   * @param odds of the nodes that do, one of 2^odds is to answer; or {@link #FEW}, or {@link #OTHERS}
   */
  record FindProviders(
      Service service, String jvm, String address, boolean network, boolean everywhere, int odds)
      implements DirectMessage {
    /** Provided by each node with a directory or an open table. An edge node offers {@link #EDGE}. */
    public static final Service REPLICA = new Service(TopicMessage.OF_KEEPERS + "replica", false);

    /** The start of the service that an edge node offers in reply to a query for {@link #REPLICA}. */
    public static final String EDGE = TopicMessage.OF_KEEPERS + "edge:";

    /** Every provider answers. */
    public static final int ALL = 0;

    /** The asker knows none, and a few are enough. */
    public static final int FEW = -2;

    /** A few more are enough: those that have answered lately are silent. */
    public static final int OTHERS = -1;

    /** No node answers. Nodes of 0.6.0 search so for the topics of nodes that this one refuses. */
    public static final int NOBODY = -3;

    /** "A few" in a search for replicas. With fewer offers, every replica has answered. */
    public static final int REPLICA_OFFERS = 16;
  }

  /** Tells the network unasked that this node provides a service. Not answered. */
  record AnnounceService(Service service) implements DirectMessage {}

  /** This JVM has gained or lost a service. Not answered. */
  record ServicesChanged() implements DirectMessage {}

  /** To the history verticle: some node searches for replicas. Not answered. */
  record SearchOverheard(Service service) implements DirectMessage {}

  /** To the history verticle: fails unless it provides this service. It may name another to offer. */
  record AskService(Service service) implements DirectMessage {}

  /**
   * The search is over.
   *
   * @param isSure whether there were peers to ask, and no new one came meanwhile
   */
  record Searched(boolean isSure) implements DirectMessage {}

  /**
   * A node provides a service.
   *
   * @param isSure false if it can't be asked for that, and only a request will show it
   */
  record Provides(PeerId peer, Service service, boolean isSure) implements DirectMessage {}

  /**
   * Selects a node that provides the service; answered with {@link Chosen}.
   *
   * @param without those that have it already
   * @param tries how many nodes have had it
   * @param age how long ago the application has made it, in nanoseconds
   * @param timeoutNanos the rest of the application's timeout, in nanoseconds
   */
  record Choose(Service service, List<PeerId> without, int tries, long age, long timeoutNanos)
      implements DirectMessage {}

  /**
   * The node for a request, or the reason why there is none.
   *
   * @param jvm where it was made, and where {@link Done} goes
   * @param number what the choice is called there
   * @param isHere whether it is this node itself
   * @param slowMillis the delay after which a hedged request may be sent
   */
  record Chosen(
      String jvm,
      long number,
      @Nullable PeerId peer,
      boolean isHere,
      long slowMillis,
      @Nullable Failure failure,
      String why,
      boolean isRestarting)
      implements DirectMessage {}

  /**
   * The outcome of the request.
   *
   * @param failure null if it was answered
   * @param way the network's share of its time, in nanoseconds
   * @param isHandedBack whether the node refused it because it drains
   */
  record Done(
      Service service, long number, @Nullable Failure failure, long way, boolean isHandedBack)
      implements DirectMessage {}

  /** To the forwarder of a JVM: a request for the handler at this address. Answered as that answers. */
  record ForHandler(String address, Asked asked, long timeoutMillis) implements DirectMessage {}

  /** To all JVMs of an edge node: a peer has forwarded lookup messages in this request. Not answered. */
  record LookupsForwarded(PeerId peer, Bytes request) implements DirectMessage {}
}
