package io.fencewire.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.reader.RetryPolicy;
import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.SyncStatus;
import io.vertx.core.Handler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The old option types are subtypes of the new ones, and pass every value on. */
class OldOptionNamesTest {
  @Test
  void askingSetsRequestOptions() {
    Consumer<PeerId> tried = peer -> {};
    PeerRequestOptions how =
        new Asking().setTried(tried).setPatience(Duration.ofSeconds(7)).setRepeatable(true);

    assertThat(how.timeout()).hasSeconds(7);
    assertThat(how.isIdempotent()).isTrue();
    assertThat(how.tried()).isSameAs(tried);
  }

  @Test
  void readingSetsReaderOptions() {
    List<Gap> gaps = new ArrayList<>();
    Handler<SyncStatus> status = now -> {};
    ReaderOptions how = new Reading()
        .setFromNow(true)
        .setGapHandler(gaps::add)
        .setStatusHandler(status)
        .setMaxAttempts(2)
        .setBackoff(Duration.ofMillis(3), Duration.ofMillis(4))
        .setHandlerTimeout(Duration.ofMillis(5))
        .setDeliverLate(true);

    assertThat(how.toSettings().isFromNow()).isTrue();
    Gap gap = new Gap(new LogId(PeerId.of(new byte[32]), 1), 1, 1, Gap.Reason.LOST);
    how.toSettings().gaps().accept("orders", gap);
    assertThat(gaps).containsExactly(gap);
    assertThat(how.toSettings().statusHandler()).isSameAs(status);
    assertThat(how.retryPolicy()).isEqualTo(new RetryPolicy(2, 3, 4, 5, true));
  }
}
