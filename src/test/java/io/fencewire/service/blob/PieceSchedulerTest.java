package io.fencewire.service.blob;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.common.Sha256;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.BlobId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.service.blob.BlobReply.Activity;
import io.fencewire.service.blob.BlobSource.Tier;
import io.fencewire.service.blob.PieceScheduler.PieceTransfer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A fetch beside sources that lie, stall or crawl. The simulated nodes are all honest. */
class PieceSchedulerTest implements PieceScheduler.Port {
  private static final PeerId SELF = peer(1);
  private static final PeerId NEIGHBOUR = peer(2);
  private static final PeerId HUB = peer(3);
  private static final int CHUNKS = 200;
  private static final BlobId ID =
      new BlobId("videos", HUB, (long) CHUNKS * BlobLayout.PIECE_BYTES, Bytes.wrap(new byte[32]));

  private final PieceScheduler scheduler = new PieceScheduler(SELF, ID);
  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::number));
  private final List<BlobRequest.AskStatus> askedOfNeighbour = new ArrayList<>();
  private Supplier<BlobReply> neighbour = () -> new BlobReply.Refusal("no");
  private long bytesPerMilli = 100_000;
  private long neighbourBytesPerMilli;
  private long lanFreeAt;
  private long linkFreeAt;
  private long longestQueueMillis;
  private long sent;
  private long now;

  private record Event(long at, long number, Runnable action) {}

  private static PeerId peer(int seed) {
    return PeerId.of(Sha256.of(new byte[] {(byte) seed}));
  }

  @Override
  public void askStatus(BlobSource source, BlobRequest.AskStatus request) {
    if (source.peer.equals(NEIGHBOUR)) {
      askedOfNeighbour.add(request);
    }
    events.add(new Event(
        now + 30,
        sent++,
        () -> scheduler.replied(
            source,
            request,
            source.peer.equals(HUB) ? BlobReply.Status.complete() : neighbour.get(),
            now)));
  }

  /** All that the neighbour sends is corrupt, unless it has a rate of its own. */
  @Override
  public void read(PieceTransfer transfer, BlobRequest.Read request) {
    long sentAt = now;
    longestQueueMillis = Math.max(longestQueueMillis, linkFreeAt - now);
    boolean isOnLan = neighbourBytesPerMilli > 0 && transfer.source.peer.equals(NEIGHBOUR);
    if (isOnLan) {
      lanFreeAt = Math.max(now, lanFreeAt) + request.length() / neighbourBytesPerMilli;
    } else {
      linkFreeAt = Math.max(now, linkFreeAt) + request.length() / bytesPerMilli;
    }
    events.add(new Event((isOnLan ? lanFreeAt : linkFreeAt) + 30, sent++, () -> {
      if (scheduler.received(
          transfer,
          request,
          new BlobReply.Slice(Bytes.wrap(new byte[request.length()])),
          sentAt,
          now)) {
        if (isOnLan || transfer.source.peer.equals(HUB)) {
          scheduler.written(transfer);
        } else {
          scheduler.corrupt(transfer, now);
        }
      }
    }));
  }

  /** Returns how long the fetch takes. */
  private long run() {
    scheduler.setWanted(new BlobLayout(ID.size()).allPieces());
    scheduler.setSources(new TreeMap<>(Map.of(NEIGHBOUR, Tier.NEIGHBOUR, HUB, Tier.HUB)), true);
    while (scheduler.hasMissing() && now < 3_600_000) {
      scheduler.schedule(this, now);
      now = Math.min(now + 50, events.isEmpty() ? Long.MAX_VALUE : events.element().at);
      while (!events.isEmpty() && events.element().at <= now) {
        events.remove().action.run();
      }
    }
    return now;
  }

  private static BlobReply sharing(long progress) {
    return new BlobReply.Status(Activity.SHARING, progress, new BitSet(), "");
  }

  @Test
  void aNeighbourThatSendsCorruptDataIsToldAndThenLeftOut() {
    neighbour = BlobReply.Status::complete;

    assertThat(run()).isLessThan(3_000);
    assertThat(askedOfNeighbour)
        .extracting(asked -> asked.corrupt() != BlobRequest.NO_PIECE)
        .containsExactly(false, true, true);
  }

  @Test
  void theShareOfASlowNeighbourIsTakenOver() {
    neighbour = () -> sharing(now);

    assertThat(run()).isLessThan(2_000);
  }

  @Test
  void theShareOfANeighbourThatStallsIsTakenOverAfterAWait() {
    neighbour = () -> sharing(Math.min(now, 500) * 100_000);

    assertThat(run()).isBetween(BlobSource.STALL_MILLIS, BlobSource.STALL_MILLIS + 3_000);
  }

  @Test
  void aNeighbourThatOnlyClaimsProgressDelaysAFetchOnce() {
    neighbour = () -> sharing(now * 100_000);

    assertThat(run()).isBetween(120_000L, 125_000L);
  }

  @ParameterizedTest
  @ValueSource(longs = {16, 125, 2_000})
  void aFetchFillsItsLinkAndKeepsTheQueueShort(long kilobytesPerSecond) {
    bytesPerMilli = kilobytesPerSecond;

    assertThat(run()).isLessThan(ID.size() / bytesPerMilli * 105 / 100);
    // The first window is fixed.
    assertThat(longestQueueMillis).isLessThan(Math.max(500, 32 * 1024 / bytesPerMilli));
  }

  @Test
  void theHubSendsBesideACrawlingNeighbourThatHasAll() {
    neighbour = BlobReply.Status::complete;
    neighbourBytesPerMilli = 16;

    assertThat(run()).isLessThan(25_000);
  }

  @Test
  void aNeighbourWithOneMegabitStillSparesTheUplink() {
    neighbour = BlobReply.Status::complete;
    neighbourBytesPerMilli = 125;

    run();

    assertThat(scheduler.receivedBySource()).containsOnlyKeys(NEIGHBOUR);
  }
}
