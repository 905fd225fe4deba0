package io.fencewire.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.SyncMessage.CatalogPage;
import io.fencewire.bus.message.SyncMessage.CatalogRequest;
import io.fencewire.bus.message.SyncMessage.CatalogSection;
import io.fencewire.bus.message.SyncMessage.ChangeNotice;
import io.fencewire.bus.message.SyncMessage.NoticeReceipt;
import io.fencewire.bus.message.SyncMessage.OffsetReply;
import io.fencewire.bus.message.SyncMessage.OffsetRequest;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.SectionDigest;
import io.fencewire.bus.message.SyncMessage.ServeRequest;
import io.fencewire.bus.message.SyncMessage.StoreKind;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.bus.message.SyncMessage.SyncRequest;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.sim.ToyPolicy;
import io.fencewire.storage.replica.BatchAdmission;
import io.fencewire.storage.replica.Fakes;
import io.fencewire.storage.replica.GossipView;
import io.fencewire.storage.replica.LocalStore;
import io.fencewire.storage.replica.ReplicationPort;
import io.fencewire.storage.replica.TaskScheduler;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The checks of replies, which those of requests usually hide. */
class SyncReadGuardTest {
  private static final PeerId TILL = Fakes.peer(1);
  private final LocalStore store = new LocalStore(
      new TaskScheduler(0),
      Fakes.of(ReplicationPort.class),
      Fakes.of(GossipView.class),
      Fakes.peer(2),
      Fakes.of(LocalStore.Observer.class),
      Fakes.of(BatchAdmission.class));
  private final ToyPolicy policy = new ToyPolicy(TILL);

  private SyncReply serve(PeerId from, SyncRequest request, SyncReply... answers) {
    policy.allow("orders");
    policy.allowReading("prices");
    Authorizer current = policy.state().current();
    Iterator<SyncReply> next = List.of(answers).iterator();
    List<SyncReply> replies = new ArrayList<>();
    new SyncReadGuard(
            store,
            current,
            new ServeRequest(new ReplicaAddress(from, ""), request),
            current.readScope(from, null))
        .serve((asked, reply) -> reply.accept(next.next()), replies::add);
    return replies.get(0);
  }

  @Test
  void anUnknownNodeIsDenied() {
    assertThat(serve(Fakes.peer(3), new ChangeNotice(), new NoticeReceipt()))
        .isInstanceOf(SyncFailure.class);
  }

  @Test
  void deadLettersCountOnlyForAPermittedRule() {
    OffsetReply seven = new OffsetReply(List.of(), 7);
    assertThat(serve(TILL, new OffsetRequest("orders", "all", List.of()), seven))
        .isEqualTo(seven);
    assertThat(serve(TILL, new OffsetRequest("sales", "all", List.of()), seven))
        .isEqualTo(new OffsetReply(List.of(), 0));
  }

  @Test
  void noDigestNamesAForbiddenTable() {
    SectionDigest digest =
        new SectionDigest(new CatalogSection("orders", "totals"), 0, 0, List.of());
    CatalogPage digests = new CatalogPage(
        1,
        1,
        1,
        CatalogRequest.DIGESTS,
        StoreKind.FOLDER,
        List.of(),
        List.of(),
        false,
        List.of(digest));
    CatalogPage entries = new CatalogPage(1, 1, 1, 0, StoreKind.FOLDER, List.of());
    assertThat(serve(
            TILL,
            new CatalogRequest(0, 0, CatalogRequest.DIGESTS, TopicFilter.NONE),
            digests,
            entries))
        .isEqualTo(entries);
  }
}
