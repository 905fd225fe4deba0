package io.fencewire.service.members;

import io.fencewire.api.DeviceQuery;
import io.fencewire.api.PeerRequestOptions;
import io.fencewire.bus.FutureLoops;
import io.fencewire.policy.EnrolledNode;
import io.fencewire.policy.EnrollerEntry;
import io.fencewire.policy.GrantQuery;
import io.fencewire.policy.SerialSet;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.TopicMessage;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds enrolled nodes for the owner, whose policy does not list them. It asks the device lists of the connected hubs, and the enrollers. */
final class EnrolledNodeFinder {
  private static final String HUB_TOPIC = TopicMessage.OF_KEEPERS + "devices";
  private static final Duration HUB_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration ENROLLER_TIMEOUT = Duration.ofSeconds(5);

  private final PolicyPublisher publisher;
  private final MemberClient client;
  private final Consumer<String> warnings;

  EnrolledNodeFinder(PolicyPublisher publisher, Consumer<String> warnings) {
    this.publisher = publisher;
    this.client = publisher.client();
    this.warnings = warnings;
  }

  /** The nodes of one enroller with these names or identities, or without any all of them. It fails unless a hub or the enroller has answered. */
  Future<List<EnrolledNode>> find(EnrollerEntry enroller, List<String> members) {
    return publisher
        .awaitDials()
        .compose(dialled -> warnOfMissingHub())
        .compose(warned -> client.connections())
        .compose(all -> {
          List<Future<List<EnrolledNode>>> hubs = all.stream()
              .filter(one -> !one.isRelayed())
              .map(hub -> read(
                  enroller,
                  members,
                  query -> client.network().request(hub.peer(), HUB_TOPIC, query, HUB_TIMEOUT)))
              .toList();
          Future<List<EnrolledNode>> ledger = read(
              enroller,
              members,
              query -> client
                  .network()
                  .request(
                      enroller.topic(),
                      query,
                      new PeerRequestOptions().setTimeout(ENROLLER_TIMEOUT).setIdempotent(true)));
          List<Future<List<EnrolledNode>>> answers =
              Stream.concat(hubs.stream(), Stream.of(ledger)).toList();
          return Future.join(answers).transform(end -> {
            if (answers.stream().allMatch(Future::failed)) {
              return Future.failedFuture(new IllegalStateException(
                  "nothing was changed: neither a hub nor enroller '" + enroller.name()
                      + "' has listed its grants: " + answers.get(0).cause().getMessage()));
            }
            if (ledger.failed()) {
              warnings.accept("enroller '" + enroller.name()
                  + "' has not listed its grants, so devices that are removed or have never connected are left out: "
                  + ledger.cause().getMessage());
            } else if (hubs.stream().allMatch(Future::failed)) {
              warnings.accept("no hub has answered, so only the grants in the ledger of enroller '"
                  + enroller.name() + "' are known"
                  + (hubs.isEmpty() ? "" : ": " + hubs.get(0).cause().getMessage()));
            }
            return Future.succeededFuture(answers.stream()
                .filter(Future::succeeded)
                .flatMap(one -> one.result().stream())
                .distinct()
                .sorted(Comparator.comparingLong(node -> node.grant().serial()))
                .toList());
          });
        });
  }

  /** Hubs share their lists, so a grant is left out only if a hub has not done that. */
  private Future<?> warnOfMissingHub() {
    return client
        .network()
        .devices(new DeviceQuery().setPageSize(1))
        .map(page -> page.isComplete()
            ? ""
            : "a hub has not shared its device list; repeat the command when all hubs run")
        .otherwise(problem -> "the device list can't be read: " + problem.getMessage())
        .andThen(end -> {
          if (!end.result().isEmpty()) {
            warnings.accept(
                "a device that only one hub knows may be left out, because " + end.result());
          }
        });
  }

  private static Future<List<EnrolledNode>> read(
      EnrollerEntry enroller, List<String> members, Function<Buffer, Future<Buffer>> source) {
    List<EnrolledNode> found = new ArrayList<>();
    List<Set<String>> parts = IntStream.range(
            0, Math.max(1, (members.size() + GrantQuery.PAGE_SIZE - 1) / GrantQuery.PAGE_SIZE))
        .mapToObj(part -> Set.copyOf(members.subList(
            part * GrantQuery.PAGE_SIZE,
            Math.min(members.size(), (part + 1) * GrantQuery.PAGE_SIZE))))
        .toList();
    return FutureLoops.forEach(
            parts, 1, part -> readPages(new GrantQuery(enroller.key(), 0, part), source, found))
        .map(found);
  }

  private static Future<Void> readPages(
      GrantQuery first, Function<Buffer, Future<Buffer>> source, List<EnrolledNode> found) {
    AtomicLong after = new AtomicLong();
    return FutureLoops.repeat(() -> source
        .apply(Buffer.buffer(new GrantQuery(first.enroller(), after.get(), first.members())
            .encode()
            .toArray()))
        .compose(reply -> FutureLoops.decode(
            () -> EnrolledNode.decode(ByteReader.of(Bytes.wrap(reply.getBytes())))))
        .compose(page -> {
          if (page.stream()
                  .anyMatch(node -> !node.grant().key().equals(first.enroller())
                      || node.grant().serial() <= after.get())
              || found.size() > 2 * SerialSet.SERIAL_MAX) {
            return Future.failedFuture("its list of grants does not match the request");
          }
          found.addAll(page);
          page.forEach(node -> after.accumulateAndGet(node.grant().serial(), Math::max));
          return Future.succeededFuture(page.size() >= GrantQuery.PAGE_SIZE);
        }));
  }
}
