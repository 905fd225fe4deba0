package io.fencewire.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.storage.file.StorageDirectory;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SegmentMergerTest {
  @Test
  void shortRunsShareSegments() throws IOException {
    StoreFixture store = new StoreFixture(1 << 30);
    store.journal.want("topic 0");
    List<Long> orders = new ArrayList<>();
    for (int run = 1; run <= 50; run++) {
      orders.add(store.now() * BatchStore.ORDER_PER_MILLI);
      store.live(0, run, run, RetentionClass.WANTED);
      store.live(2, run, run, RetentionClass.OTHERS);
      store.cutPower();
    }
    assertThat(store.files(".log")).hasSizeLessThan(2 * SegmentMerger.SEGMENTS_MIN);
    assertThat(store.read(0)).extracting(one -> one.order()).isEqualTo(orders);
    assertThat(store.numbers(2)).hasSize(50);
    assertThat(store.journal.lastUses()).containsKey("topic 0");
  }

  @Test
  void segmentsThatExpireFarApartStayApart() throws IOException {
    StoreFixture store = new StoreFixture(1, 1 << 30, Duration.ofHours(20), 1 << 20);
    for (int run = 1; run <= 10; run++) {
      store.live(2, run, run, RetentionClass.OTHERS);
      store.pass(3_600_000);
      store.restart();
    }
    assertThat(store.files("others.log")).hasSize(10);
  }

  @Test
  void aPowerCutAtAnyStepLosesNothing() throws IOException {
    StoreFixture store = new StoreFixture(1 << 30);
    for (int run = 1; run <= SegmentMerger.SEGMENTS_MIN; run++) {
      store.restart();
      store.live(0, run, run, RetentionClass.WANTED);
    }
    store.journal.close();
    List<ForgetfulDisk> cuts = new ArrayList<>();
    store.open((StorageDirectory) Proxy.newProxyInstance(
        getClass().getClassLoader(),
        new Class<?>[] {StorageDirectory.class},
        (proxy, method, arguments) -> {
          cuts.add(store.disk.afterPowerCut(store.random));
          try {
            return method.invoke(store.disk, arguments);
          } catch (InvocationTargetException problem) {
            throw problem.getCause();
          }
        }));
    assertThat(store.files(".log")).hasSize(1);

    for (ForgetfulDisk cut : cuts) {
      store.open(cut);
      assertThat(store.numbers(0))
          .as("step %d", cuts.indexOf(cut))
          .hasSize(SegmentMerger.SEGMENTS_MIN);
    }
  }
}
