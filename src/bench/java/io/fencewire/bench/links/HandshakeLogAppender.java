package io.fencewire.bench.links;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/** Counts handshake timeouts, for which the API has no event. The log omits some of them. */
final class HandshakeLogAppender extends AppenderBase<ILoggingEvent> {
  private static final Pattern TIMED_OUT =
      Pattern.compile("refused: .*10\\.1\\.(\\d+)\\..*HANDSHAKE_TIMEOUT");

  private final Map<Integer, FailureCounter> countersByRun = new ConcurrentHashMap<>();

  /** Attaches this to the root logger. Without LOG=1 it replaces the console output. */
  void install() {
    Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    if (!LinkSettings.LOG) {
      root.detachAndStopAllAppenders();
    }
    start();
    root.addAppender(this);
  }

  void register(int run, FailureCounter failures) {
    countersByRun.put(run, failures);
  }

  @Override
  protected void append(ILoggingEvent event) {
    Matcher line = TIMED_OUT.matcher(event.getFormattedMessage());
    FailureCounter failures =
        line.find() ? countersByRun.get(Integer.valueOf(line.group(1))) : null;
    if (failures != null) {
      failures.add("HANDSHAKE_TIMEOUT", 1);
    }
  }
}
