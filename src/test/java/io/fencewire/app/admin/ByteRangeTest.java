package io.fencewire.app.admin;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ByteRangeTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "bytes=0-0 | 10 | bytes 0-0/10",
        "bytes=3- | 10 | bytes 3-9/10",
        "bytes=3-99999999999999999999 | 10 | bytes 3-9/10",
        "bytes=-4 | 10 | bytes 6-9/10",
        "bytes=-40 | 10 | bytes 0-9/10",
        "bytes=5000000000- | 6000000000 | bytes 5000000000-5999999999/6000000000",
        "bytes=10- | 10 | bytes */10",
        "bytes=-0 | 10 | bytes */10",
        "bytes=0- | 0 | bytes */0",
        "bytes=4-3 | 10 | ignored",
        "bytes=0-1,4-5 | 10 | ignored",
        "lines=0-1 | 10 | ignored"
      })
  void aHeaderSelectsItsBytes(String header, long size, String expected) {
    ByteRange range = ByteRange.parse(header, size);

    assertThat(range == null ? "ignored" : range.header(size)).isEqualTo(expected);
  }
}
