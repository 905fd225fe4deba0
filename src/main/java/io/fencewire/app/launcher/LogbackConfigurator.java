package io.fencewire.app.launcher;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.EncoderBase;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.status.NopStatusListener;
import ch.qos.logback.core.util.OptionHelper;
import io.fencewire.common.InvisibleCharacters;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * How the program logs: to stderr, one line for each event. It is code, because parsing a {@code
 * logback.xml} takes a tenth of a start. A user's own file replaces it.
 */
public final class LogbackConfigurator extends ContextAwareBase implements Configurator {
  /** Control characters become " | ", so a peer's text can't forge a line. */
  private static final String PATTERN =
      "%d{\"yyyy-MM-dd'T'HH:mm:ss.SSSXXX\"} %-5level [%thread] %logger{24} %replace(%replace(%msg%n%ex)"
          + "{'\\s*[\\x00-\\x1f\\x7f][\\s\\x00-\\x1f\\x7f]*', ' | '}){' \\| $', ''}%nopex%n";

  /** For Logback's service loader. */
  public LogbackConfigurator() {}

  @Override
  public ExecutionStatus configure(LoggerContext logs) {
    if (hasOwnFile()) {
      return ExecutionStatus.INVOKE_NEXT_IF_ANY;
    }
    setDefaults(logs);
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }

  static void setDefaults(LoggerContext logs) {
    logs.getStatusManager().add(new NopStatusListener());
    Logger root = logs.getLogger(Logger.ROOT_LOGGER_NAME);
    root.setLevel(Level.toLevel(setting(logs, "fencewire.log.libraries", "WARN")));
    root.addAppender(appender(logs));
    logs.getLogger("io.fencewire").setLevel(Level.toLevel(setting(logs, "fencewire.log", "INFO")));
    // It repeats a failed start, which the program reports in one line.
    logs.getLogger("io.vertx.launcher.application").setLevel(Level.OFF);
    // It warns of each message that was in flight to a consumer that stops.
    logs.getLogger("io.vertx.core.eventbus.impl.MessageConsumerImpl").setLevel(Level.ERROR);
    // Vert.x registers a gauge again for each handler: vert-x3/vertx-micrometer-metrics, issue 259.
    logs.getLogger("io.micrometer.core.instrument.MeterRegistry").setLevel(Level.ERROR);
    // It warns on a machine that is offline. The address only names channels.
    logs.getLogger("io.netty.util.internal.MacAddressUtil").setLevel(Level.ERROR);
    // It logs a stack trace for each failed connect, which the MQTT bridge reports once.
    logs.getLogger("io.vertx.mqtt.impl.MqttClientImpl").setLevel(Level.OFF);
    // It asks for access to JDK internals, for speed that a node does not need.
    logs.getLogger("com.hazelcast.instance.impl.HazelcastInstanceFactory").setLevel(Level.ERROR);
  }

  private static boolean hasOwnFile() {
    ClassLoader loader = LogbackConfigurator.class.getClassLoader();
    return System.getProperty("logback.configurationFile") != null
        || Stream.of("logback.xml", "logback-test.xml")
            .anyMatch(name -> loader.getResource(name) != null);
  }

  private static String setting(LoggerContext logs, String name, String otherwise) {
    return Objects.requireNonNullElse(OptionHelper.propertyLookup(name, logs, null), otherwise);
  }

  private static ConsoleAppender<ILoggingEvent> appender(LoggerContext logs) {
    String format = setting(logs, "fencewire.log.format", "text");
    EncoderBase<ILoggingEvent> encoder = format.equalsIgnoreCase("json") ? json() : text();
    encoder.setContext(logs);
    encoder.start();
    ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
    appender.setContext(logs);
    appender.setName(format);
    appender.setTarget("System.err");
    appender.setEncoder(encoder);
    appender.start();
    return appender;
  }

  /** Both formats handle only the control characters of ASCII. */
  private static byte[] escaped(byte[] line) {
    return InvisibleCharacters.escapeBeyondAscii(new String(line, StandardCharsets.UTF_8))
        .getBytes(StandardCharsets.UTF_8);
  }

  private static EncoderBase<ILoggingEvent> text() {
    PatternLayoutEncoder encoder = new PatternLayoutEncoder() {
      @Override
      public byte[] encode(ILoggingEvent event) {
        return escaped(super.encode(event));
      }
    };
    encoder.setCharset(StandardCharsets.UTF_8);
    encoder.setPattern(PATTERN);
    return encoder;
  }

  private static EncoderBase<ILoggingEvent> json() {
    JsonEncoder encoder = new JsonEncoder() {
      @Override
      public byte[] encode(ILoggingEvent event) {
        return escaped(super.encode(event));
      }
    };
    encoder.setWithFormattedMessage(true);
    encoder.setWithMessage(false);
    encoder.setWithArguments(false);
    encoder.setWithContext(false);
    encoder.setWithSequenceNumber(false);
    encoder.setWithMDC(false);
    return encoder;
  }
}
