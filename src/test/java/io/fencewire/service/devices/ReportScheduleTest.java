package io.fencewire.service.devices;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ReportScheduleTest {
  private static final DeviceReport REPORT = new DeviceReport(true, "0.6.0", 0, 0, List.of(), "");

  private final ReportSchedule schedule = new ReportSchedule();

  @Test
  void aReportThatNoPeerWantsIsRepeatedForHalfAMinuteAndThenHourly() {
    List<Long> seconds = new ArrayList<>();
    for (long second = 0; second < 12_000; second++) {
      if (schedule.isDue(REPORT, second * 1_000)) {
        seconds.add(second);
        schedule.refused(REPORT, second * 1_000);
      }
    }
    assertThat(seconds).containsExactly(0L, 2L, 6L, 14L, 30L, 3_630L, 7_230L, 10_830L);

    schedule.sent(REPORT, 12_000_000);
    assertThat(schedule.isDue(REPORT, 12_000_000 + ReportSchedule.DAY_MILLIS - 1))
        .isFalse();
  }

  @Test
  void anotherHubEndsTheHourlyWait() {
    schedule.hubsFound(List.of(DeviceRegistryTest.id(1)));
    LongStream.range(0, 6).forEach(attempt -> schedule.refused(REPORT, 0));
    schedule.hubsFound(List.of(DeviceRegistryTest.id(1)));
    assertThat(schedule.isDue(REPORT, ReportSchedule.PAUSE_MILLIS)).isFalse();

    schedule.hubsFound(List.of(DeviceRegistryTest.id(1), DeviceRegistryTest.id(2)));

    assertThat(schedule.isDue(REPORT, ReportSchedule.PAUSE_MILLIS)).isTrue();
  }

  @Test
  void aNewUplinkEndsTheHourlyWait() {
    LongStream.range(0, 6).forEach(attempt -> schedule.refused(REPORT, 0));
    assertThat(schedule.isDue(REPORT, ReportSchedule.PAUSE_MILLIS)).isFalse();

    schedule.connected();

    assertThat(schedule.isDue(REPORT, ReportSchedule.PAUSE_MILLIS)).isTrue();
  }
}
