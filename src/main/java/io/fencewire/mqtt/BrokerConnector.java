package io.fencewire.mqtt;

import io.vertx.core.Future;
import io.vertx.mqtt.messages.MqttConnAckMessage;
import io.vertx.mqtt.messages.MqttPublishMessage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps one {@link BrokerConnection} open under one client id, and says why it has none. */
final class BrokerConnector {
  private static final int RETRY_TICKS_MAX = 5;

  /** Two clients with one id end each other's connections sooner than this. */
  private static final int STABLE_TICKS = 2 * RETRY_TICKS_MAX;

  private static final int TIMEOUT_TICKS_MIN = 15;
  private static final int TIMEOUT_TICKS_MAX = 960;

  /** The user of the connections. */
  interface Listener {
    void opened(BrokerConnection connection, MqttConnAckMessage answer);

    void received(BrokerConnection connection, MqttPublishMessage message);

    default boolean mayConnect() {
      return true;
    }
  }

  private final BridgeContext bridge;
  private final String clientId;
  private final boolean isPersistent;
  private final Listener listener;
  private final ProblemReporter problem;
  private @Nullable BrokerConnection connection;
  private int failures;
  private int shortConnections;
  private int waitTicks;
  private int timeoutTicks = TIMEOUT_TICKS_MIN;
  private boolean isClosed;

  BrokerConnector(BridgeContext bridge, String clientId, boolean isPersistent, Listener listener) {
    this.bridge = bridge;
    this.clientId = clientId;
    this.isPersistent = isPersistent;
    this.listener = listener;
    this.problem = new ProblemReporter(
        bridge.millis(),
        "client " + clientId + " is connected to " + bridge.options().broker());
  }

  /** The open connection, or null. */
  @Nullable
  BrokerConnection connection() {
    return connection != null && connection.isOpen() ? connection : null;
  }

  void tick() {
    BrokerConnection current = connection;
    if (current == null) {
      if (!isClosed && --waitTicks <= 0 && listener.mayConnect()) {
        connect();
      }
      return;
    }
    current.tick();
    if (current.isOpen() && current.ticks() == STABLE_TICKS) {
      failures = 0;
      shortConnections = 0;
      problem.clear();
    }
  }

  private void connect() {
    BrokerConnection next = new BrokerConnection(
        bridge.vertx(), bridge.options(), clientId, isPersistent, timeoutTicks, listener::received);
    connection = next;
    next.opened().onSuccess(answer -> {
      if (next.isOpen()) {
        if (!isFlapping()) {
          problem.clear();
        }
        listener.opened(next, answer);
      }
    });
    next.closed().onSuccess(reason -> closed(next, reason));
  }

  /**
   * The client shows only whole packets, so one large packet on a slow link looks like silence. Each connection would begin that
   * packet again, and time out soon. The next one then gets twice the time.
   */
  static int nextTimeout(int timeoutTicks, boolean hasTimedOut, int openTicks) {
    return hasTimedOut && openTicks <= 4 * timeoutTicks
        ? Math.min(2 * timeoutTicks, TIMEOUT_TICKS_MAX)
        : TIMEOUT_TICKS_MIN;
  }

  private boolean isFlapping() {
    return shortConnections >= 3;
  }

  /** Ends the connection, which is no failure of the broker. The next tick begins another. */
  void reconnect() {
    BrokerConnection ended = connection;
    connection = null;
    if (ended != null) {
      var _ = ended.close(false); // it never fails
    }
  }

  private void closed(BrokerConnection ended, String reason) {
    if (!ended.equals(connection)) {
      return;
    }
    connection = null;
    waitTicks = Math.min(++failures, RETRY_TICKS_MAX);
    boolean wasOpen = ended.opened().succeeded();
    timeoutTicks = nextTimeout(timeoutTicks, wasOpen && ended.hasTimedOut(), ended.ticks());
    shortConnections = wasOpen && ended.ticks() < STABLE_TICKS ? shortConnections + 1 : 0;
    if (!isClosed) {
      problem.set(
          isFlapping()
              ? "the broker " + bridge.options().broker()
                  + " keeps closing the connection of client " + clientId
                  + "; another bridge may use that id. Run one bridge for each broker."
                  + " Only if a second bridge has other routes, give it another client id"
              : "no connection to the broker " + bridge.options().broker() + ": " + reason);
    }
  }

  Stream<String> problems() {
    return isClosed ? Stream.empty() : problem.stream();
  }

  /** See {@link BrokerConnection#close}. */
  Future<Void> close(boolean endsSession) {
    isClosed = true;
    return connection == null ? Future.succeededFuture() : connection.close(endsSession);
  }
}
