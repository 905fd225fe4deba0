package io.fencewire.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimeParserTest {
  private static final ZoneId LOCAL = ZoneId.of("America/Los_Angeles");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Tue Jan  5 20:00:00 UTC 2027\n",
        "Tue Jan 05 21:00:00 CET 2027",
        "Tue Jan  5 08:00:00 PM UTC 2027",
        "Tue 05 Jan 2027 12:00:00 PM PST",
        "Tue  5 Jan 20:00:00 GMT 2027",
        "Tue Jan  5 23:00:00 +03 2027",
        "Wed Jan 06 01:30:00 GMT+05:30 2027",
        "Tue, 05 Jan 2027 15:00:00 -0500",
        "2027-01-05T21:00:00+01:00",
        "2027-01-05T20:00:00,000000000+00:00",
        "2027-01-05 20:00:00+00:00",
        "1799179200",
        "@1799179200.0",
        "1799179200000",
        "2027-01-05T20:00:00Z",
        "2027-01-05T21:00+01:00[Europe/Berlin]",
        "2027-01-05T12:00"
      })
  void whatDateAndJavaPrintIsRead(String text) {
    assertThat(TimeParser.parse(text, LOCAL)).isEqualTo("2027-01-05T20:00:00Z");
  }

  @ParameterizedTest
  @CsvSource({
    "Tue Jan 5 20:00:00 IST 2027, IST is ambiguous",
    "Tue Jan 5 20:00:00 CST 2027, CST is ambiguous",
    "Mon Jul 5 20:00:00 PST 2027, PST is ambiguous",
    "2027-11-07T01:30, skip or repeat",
    "2027-03-14T02:30, skip or repeat",
    "2027-02-30T08:00Z, no such date",
    "20270105, format is unknown",
    "2027-01-05T21:00[Europe/Berlin], format is unknown"
  })
  void nothingIsGuessed(String text, String cause) {
    assertThatThrownBy(() -> TimeParser.parse(text, LOCAL)).hasMessageContaining(cause);
  }

  @Test
  void anHourNeedsNoMinutes() {
    assertThat(TimeParser.parse("2027-01-05T09+01:00", null)).isEqualTo("2027-01-05T08:00:00Z");
  }
}
