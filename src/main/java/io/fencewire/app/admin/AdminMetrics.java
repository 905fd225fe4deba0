package io.fencewire.app.admin;

import io.fencewire.bus.message.RoleAnswer.RoleStats;
import java.util.Map;

/** The admin port's own metrics: the use of each limit, and its refusals. */
record AdminMetrics(
    AdminConnectionLimiter connections,
    SseClientRegistry streams,
    RestRoutes rest,
    EventHistory history) {
  /** The current values, in the same form as a role's. */
  RoleStats read() {
    return new RoleStats(
        Map.of(
            "connections", (long) connections.size(),
            "streams", (long) streams.size(),
            "requests", (long) rest.inFlight(),
            "history", (long) history.size()),
        Map.of(
            "connections_closed", connections.closedCount(),
            "streams_opened", streams.openedCount(),
            "streams_refused", streams.refusedCount(),
            "streams_dropped", streams.droppedCount(),
            "requests_refused", rest.refusedCount(),
            "history_forgotten", history.forgotten()));
  }
}
