package io.fencewire.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.MemoryStreams;
import io.fencewire.api.FilePublishOptions;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.RetentionFullException;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.RoleRights;
import io.fencewire.policy.Policy;
import io.fencewire.sim.CustomerNetwork.Kind;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.StorageRules;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A device publishes into its outbox before it learns that its role forbids one of two topics. */
@Tag("slow")
class RevokedOutboxTest {
  private static final String ALLOWED = "orders";
  private static final String FORBIDDEN = "refunds";
  private static final int MANY = 200;

  private final Silence silence = new Silence();
  private final CustomerNetwork net =
      new CustomerNetwork(new World(new SeededChoices(1), Trace.silent()));
  private final ReplicaHost hub = net.add("hub", Kind.DEFAULT, "*", "*");
  private final ReplicaHost till = net.add("till", Kind.EDGE, ALLOWED, "none", hub);
  private final List<MessageId> revoked = new ArrayList<>();

  @BeforeEach
  void startOffline() {
    net.replicas.hosts.forEach(host -> host.onFrame = (connection, frame) -> {});
    hub.configure(hub.journal.with(StorageRules.NONE.retainingAll(List.of())));
    till.configure(till.journal.with(StorageRules.NONE.withOutbox(96 << 10)));
    till.start();
    net.run(2);
  }

  @AfterEach
  void noRuleIsBroken() {
    silence.close();
    assertThat(net.world.violation()).isNull();
  }

  private Future<MessageId> publish(String topic) {
    return net.call(till, peers -> peers.publish(topic, net.newBody(till, topic)));
  }

  private void meetHub() {
    hub.start();
    net.run(90);
    assertThat(publish(FORBIDDEN).failed()).isTrue();
  }

  private void fill(String topic) {
    for (int i = 0; i < 10 * MANY && publish(topic).succeeded(); i++) {
      net.run(1);
    }
  }

  private Future<?> publishFile(String topic, int size) {
    return net.call(
        till,
        peers -> peers
            .files(topic)
            .publish(
                new MemoryStreams.Source(MemoryStreams.content(size, size)),
                new FilePublishOptions())
            .future());
  }

  private void approve() {
    net.edit(draft ->
        draft.setRole(new RoleRights("till", List.of("*"), Policy.EVERYTHING, Policy.EVERYTHING)));
    net.announce(hub);
    net.run(60);
  }

  private void expectSpace() {
    for (int i = 0; i < MANY; i++) {
      assertThat(publish(ALLOWED).cause()).isNull();
      net.run(1);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theyStayUntilTheyAreValidAndTakeOnlyTheirOwnSpace(boolean crashes) {
    for (int i = 0; i < 15; i++) {
      revoked.add(net.publish(till, FORBIDDEN));
      net.publish(till, ALLOWED);
      net.publish(till, ALLOWED);
    }
    meetHub();
    if (crashes) {
      till.crash(true);
      till.start();
      net.run(10);
    }

    expectSpace();
    hub.crash(false);
    fill(ALLOWED);
    assertThat(till.storedIds(FORBIDDEN)).containsAll(revoked);
    hub.start();
    net.run(90);

    approve();
    assertThat(hub.storedIds(FORBIDDEN)).containsAll(revoked);
    assertThat(net.call(till, PeerNetwork::flush).cause()).isNull();
    expectSpace();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFullOutboxNamesThemUntilTheyArePurgedOrAcceptedAsLost(boolean purges) {
    fill(FORBIDDEN);
    meetHub();
    Future<?> large = net.call(
        till,
        peers ->
            peers.publish(ALLOWED, net.newBody(till, ALLOWED).appendString(" ".repeat(20_000))));
    assertThat(large.cause())
        .isInstanceOf(RetentionFullException.class)
        .hasMessageContaining("revoked messages");

    if (purges) {
      net.get(till, peers -> peers.purge(FORBIDDEN));
    } else {
      assertThat(net.call(till, PeerNetwork::flush).cause()).hasMessageContaining("revoked");
      net.get(till, PeerNetwork::flush);
    }
    expectSpace();
  }

  @Test
  void theContentOfARevokedFileStays() {
    net.replicas.hosts.forEach(host -> host.hasFiles = true);
    JournalOptions was = till.journal;
    till.configure(new JournalOptions(
        was.folder(),
        was.keepBytes(),
        was.keepFor(),
        was.givePerSecond(),
        was.tableBytes(),
        was.requireDisk(),
        was.rules(),
        100_000,
        was.fileCount(),
        was.copies()));
    till.stop(till::start);
    net.run(20);
    assertThat(publishFile(FORBIDDEN, 70_000).cause()).isNull();
    meetHub();
    till.stop(till::start);
    net.run(90);
    assertThat(publishFile(ALLOWED, 40_000).cause()).hasMessageContaining("no room");

    approve();

    assertThat(net.call(hub, peers -> peers.files(FORBIDDEN).list()).result()).hasSize(1);
    assertThat(net.call(till, PeerNetwork::flush).cause()).isNull();
  }
}
