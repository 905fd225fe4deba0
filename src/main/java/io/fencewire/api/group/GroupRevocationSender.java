package io.fencewire.api.group;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.ReaderOffsets;
import io.fencewire.bus.message.MemberMessage;
import io.fencewire.bus.message.ReaderCommand.ListGaps;
import io.fencewire.bus.message.ReaderCommand.ListPassed;
import io.fencewire.bus.message.ReaderMessage.GapList;
import io.fencewire.bus.message.ReaderMessage.MessageList;
import io.fencewire.bus.message.ReaderMessage.ReaderCall;
import io.fencewire.common.RangeMap;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Role;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.PurgeMark;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.GroupMessage;
import io.fencewire.protocol.wire.LogRange;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends each instance of a group the hub's list of revoked messages: after it joins, and when the list changes. */
final class GroupRevocationSender {
  private static final Logger LOG = LoggerFactory.getLogger(GroupRevocationSender.class);
  private static final long TIMEOUT_MILLIS = 10_000;

  private final NodeBus bus;
  private final Vertx vertx;
  private final String group;
  private final String selector;
  private boolean isDue;
  private boolean isAsking;

  GroupRevocationSender(Vertx vertx, NodeBus bus, String group, String selector) {
    this.vertx = vertx;
    this.group = group;
    this.bus = bus;
    this.selector = selector;
  }

  /** The list or the instances may have changed. */
  void changed() {
    isDue = true;
  }

  /** It waits for all manifests, because until then a valid message may look revoked. */
  void tick(GroupRoster roster) {
    PolicyState policy = isDue && !isAsking ? bus.policy() : null;
    if (policy == null || !policy.current().isComplete()) {
      return;
    }
    isDue = false;
    isAsking = true;
    bus.askHere(
            bus.addresses().role(Role.GOSSIP),
            new MemberMessage.AskRevoked(selector),
            TIMEOUT_MILLIS,
            MemberMessage.Invalidated.class)
        .compose(listed -> withFreed(listed.messages(), policy))
        .compose(this::withoutRedelivered)
        .onComplete(reply -> {
          isAsking = false;
          if (reply.succeeded()) {
            send(reply.result(), roster);
          } else {
            isDue = true;
            LOG.debug(
                "{}: the revoked messages are listed at the next tick",
                bus.addresses().node(),
                reply.cause());
          }
        });
  }

  /** The hub's ledger has only what was stored at the revocation. The group's offsets also cover what was freed before. */
  private Future<List<LogRange>> withFreed(List<LogRange> stored, PolicyState policy) {
    if (policy.current().manifests().isEmpty()) {
      return Future.succeededFuture(stored);
    }
    Map<PeerId, Boolean> purged = new HashMap<>();
    Predicate<LogRange> isPurged = one ->
        purged.computeIfAbsent(one.log().author(), author -> PurgeMark.isPurged(policy, author));
    return ReaderOffsets.of(vertx, bus)
        .call(new ReaderCall(selector, group, new ListPassed()))
        .map(reply -> Stream.concat(
                stored.stream(), ((MessageList) reply).messages().stream().filter(isPurged))
            .toList());
  }

  /** Another hub may have found them valid again, while this one no longer has their batches. */
  private Future<List<LogRange>> withoutRedelivered(List<LogRange> revoked) {
    return revoked.isEmpty()
        ? Future.succeededFuture(revoked)
        : ReaderOffsets.of(vertx, bus)
            .call(new ReaderCall(selector, group, new ListGaps()))
            .map(reply -> RangeMap.of(revoked)
                .without(RangeMap.of(((GapList) reply).redelivered()), LogRange::new)
                .stream()
                .limit(GroupMessage.REVOKED_RANGES_MAX)
                .toList());
  }

  private static void send(List<LogRange> revoked, GroupRoster roster) {
    Bytes encoded = GroupCodec.encodeRevoked(revoked);
    for (GroupRoster.Seat member : roster.members()) {
      if (!member.revoked.equals(revoked)) {
        member.revoked = revoked;
        member.send(encoded);
      }
    }
  }
}
