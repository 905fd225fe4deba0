package io.fencewire.app.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class JsonArgumentTest {
  @Test
  void ofAKeyThatStandsTwiceTheLastOneCountsAndTheLogSaysSo() {
    Logger logger = (Logger) LoggerFactory.getLogger(JsonArgument.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.addAppender(lines);
    try {
      assertThat(
              JsonArgument.read("-conf", "{\"node\": \"a\",\n \"node\": \"b\"}").getString("node"))
          .isEqualTo("b");
    } finally {
      logger.detachAppender(lines);
    }
    assertThat(lines.list)
        .singleElement()
        .extracting(ILoggingEvent::getFormattedMessage)
        .asString()
        .startsWith("-conf: Duplicate field 'node' in line 2: the last one is used");
  }
}
