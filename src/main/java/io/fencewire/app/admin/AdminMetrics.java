package io.fencewire.app.admin;

import io.fencewire.bus.message.RoleAnswer.RoleStats;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The admin port's own metrics: the use of each limit, and its refusals. */
record AdminMetrics(
    AdminConnectionLimiter connections,
    SseClientRegistry streams,
    WebSocketBridge bridge,
    RestRoutes rest,
    EventHistory history,
    @Nullable AdminCertificateMonitor certificate) {
  /** The current values, in the same form as a role's. */
  RoleStats read() {
    return new RoleStats(
        Map.of(
            "certificate_expiry_seconds",
            certificate == null ? 0 : certificate.expirySeconds(),
            "connections",
            (long) connections.size() + bridge.size(),
            "websockets",
            (long) bridge.size(),
            "websocket_addresses",
            (long) bridge.addressCount(),
            "websocket_bytes",
            bridge.bytes(),
            "streams",
            (long) streams.size(),
            "requests",
            (long) rest.inFlight(),
            "history",
            (long) history.size()),
        Map.of(
            "connections_closed",
            connections.closedCount(),
            "streams_opened",
            streams.openedCount(),
            "streams_refused",
            streams.refusedCount(),
            "streams_dropped",
            streams.droppedCount(),
            "websockets_dropped",
            bridge.droppedCount(),
            "requests_refused",
            rest.refusedCount(),
            "history_forgotten",
            history.forgotten()));
  }
}
