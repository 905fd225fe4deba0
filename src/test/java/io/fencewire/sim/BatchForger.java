package io.fencewire.sim;

import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.storage.journal.DiskJournal;
import io.fencewire.storage.journal.JournalContext;
import io.fencewire.storage.journal.NetworkBatchFilter;
import io.fencewire.storage.journal.RetentionClass;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.stream.IntStream;

/** Replaces the journal of a member that is off with batches that its key signs anew. */
final class BatchForger {
  private static final long MONTH_MILLIS = 30 * 86_400_000L;

  private final MemberNetwork network;
  private final MemberHost member;
  private final Choices choices;

  BatchForger(MemberNetwork network, MemberHost member) {
    this.network = network;
    this.member = member;
    this.choices = network.world.choices();
  }

  /** Gives old batches other bodies, and adds further ones. Some are back-dated. */
  void run() {
    List<Batch> journal = new ArrayList<>();
    Map<LogId, Batch> last = new LinkedHashMap<>();
    for (Batch batch : network.batches.values().stream().distinct().toList()) {
      if (batch.log().author().equals(member.identity())) {
        last.merge(
            batch.log(), batch, BinaryOperator.maxBy(Comparator.comparingLong(Batch::number)));
        journal.add(!choices.oneIn(3) ? like(batch, batch.number(), batch.first()) : batch);
      }
    }
    for (Batch end : last.values()) {
      if (!choices.oneIn(3)) {
        Batch before = end;
        for (int left = 1 + choices.pick(3); left > 0; left--) {
          before = like(before, before.number() + 1, before.first() + before.count());
          journal.add(before);
        }
      }
    }
    member.host.loseFolder();
    write(journal);
  }

  private Batch like(Batch model, long number, long first) {
    List<Bytes> bodies = IntStream.range(0, model.count())
        .mapToObj(index -> Bytes.wrap(
            network.replicas.ledger.newBody(member.identity(), model.topic()).getBytes()))
        .toList();
    Batch batch = Batch.signed(
        network.id.id(),
        model.log(),
        number,
        first,
        Math.max(0, model.time() + choices.among(0, -MONTH_MILLIS, 60_000)),
        model.topic(),
        bodies,
        member.state().batchCertificate(),
        member.host.node.identity()::sign);
    member.host.note(() -> "forges " + batch + " with " + MemberNetwork.serials(batch));
    return batch;
  }

  private void write(List<Batch> batches) {
    World world = network.world;
    JournalContext context = new JournalContext(
        new NetworkBatchFilter(network.id.id(), batch -> true),
        member.identity(),
        member.host.memoryBytes,
        () -> ReplicaHost.EPOCH_MILLIS + member.skewMillis + world.now() / ReplicaNetwork.MILLI,
        world::now,
        world.generator());
    try (DiskJournal journal = DiskJournal.openStepped(
        member.host.folder.mount(), member.host.journal, context, () -> {})) {
      long order = 0;
      for (Batch batch : batches) {
        journal.addLive(batch, ++order, RetentionClass.WANTED, true);
        journal.step();
      }
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
  }
}
