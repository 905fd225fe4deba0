package io.fencewire.app.admin;

import io.fencewire.bus.message.RoleAnswer.RoleStats;
import java.util.Map;

/** What the admin port counts of itself: each of its bounds, and what that has refused. */
record AdminMetrics(
    AdminConnectionLimiter connections,
    SseClientRegistry streams,
    RestRoutes rest,
    EventHistory history) {
  /** All of them, in the form in which roles tell theirs. */
  RoleStats read() {
    return new RoleStats(
        Map.of(
            "connections", (long) connections.size(),
            "streams", (long) streams.size(),
            "requests", (long) rest.underWay(),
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
