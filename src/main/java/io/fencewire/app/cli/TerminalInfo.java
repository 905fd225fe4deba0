package io.fencewire.app.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.Console;
import java.io.FilterWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetEncoder;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** What a command that runs for a while needs to know of where it is watched. */
final class TerminalInfo {
  private static final Map<Logger, @Nullable Level> BEFORE = new HashMap<>();
  private static int quiet;

  private TerminalInfo() {}

  /**
   * The table is the output; logs speak up only when something is wrong, until this is undone. Of
   * several who want that at a time, the last one gives the levels back.
   */
  static synchronized Runnable quiet() {
    if (quiet++ == 0) {
      for (String name : List.of(org.slf4j.Logger.ROOT_LOGGER_NAME, "io.fencewire")) {
        if (LoggerFactory.getLogger(name) instanceof Logger logger) {
          BEFORE.put(logger, logger.getLevel());
          logger.setLevel(Level.WARN);
        }
      }
    }
    return TerminalInfo::loud;
  }

  private static synchronized void loud() {
    if (--quiet == 0) {
      BEFORE.forEach(Logger::setLevel);
    }
  }

  /**
   * Prints there in the encoding of the system. Where that is ASCII, as without a locale, it is UTF-8,
   * like the log; what another encoding doesn't have is spelt as its code, and never a question mark.
   */
  static PrintWriter writer(PrintStream stream, Map<String, String> properties) {
    String name = Stream.of("stdout.encoding", "sun.stdout.encoding", "native.encoding")
        .map(properties::get)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse("UTF-8");
    Charset system = Charset.isSupported(name) ? Charset.forName(name) : UTF_8;
    Charset charset = system.equals(US_ASCII) ? UTF_8 : system;
    Writer out = new OutputStreamWriter(stream, charset);
    return new PrintWriter(charset.equals(UTF_8) ? out : new Spelling(out, charset), true);
  }

  /** Writes the code of a letter that the encoding doesn't have. */
  private static final class Spelling extends FilterWriter {
    private final CharsetEncoder encoder;

    private Spelling(Writer out, Charset charset) {
      super(out);
      this.encoder = charset.newEncoder();
    }

    @Override
    public void write(int letter) throws IOException {
      write(Character.toString((char) letter));
    }

    @Override
    public void write(char[] text, int from, int length) throws IOException {
      write(new String(text, from, length));
    }

    @Override
    public void write(String text, int from, int length) throws IOException {
      StringBuilder spelt = new StringBuilder();
      text.substring(from, from + length).codePoints().forEach(letter -> {
        String one = Character.toString(letter);
        spelt.append(encoder.canEncode(one) ? one : String.format(Locale.ROOT, "\\u%04x", letter));
      });
      out.write(spelt.toString());
    }
  }

  /** From JDK 22 on there may be a console without a terminal, and it can be asked. */
  @SuppressWarnings("SystemConsoleNull")
  static boolean isThere() {
    Console console = System.console();
    if (console == null || System.getenv("TERM") == null) {
      return false;
    }
    try {
      return Boolean.TRUE.equals(Console.class.getMethod("isTerminal").invoke(console));
    } catch (ReflectiveOperationException olderJdk) {
      return true;
    }
  }
}
