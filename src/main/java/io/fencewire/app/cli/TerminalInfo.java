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
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Terminal support for commands: detection, output encoding, and quiet logging. */
final class TerminalInfo {
  private static final Map<Logger, @Nullable Level> BEFORE = new HashMap<>();
  private static int quiet;

  private TerminalInfo() {}

  /**
   * Limits logging to warnings until the returned action runs. With concurrent callers, the last
   * one restores the levels.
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
    return TerminalInfo::restoreLevels;
  }

  private static synchronized void restoreLevels() {
    if (--quiet == 0) {
      BEFORE.forEach(Logger::setLevel);
    }
  }

  /**
   * A writer in the terminal's encoding. A pipe or file gets UTF-8, and so does ASCII, as without a locale. A character
   * that the encoding lacks is escaped as in JSON, never printed as a question mark.
   */
  static PrintWriter writer(PrintStream stream, Map<String, String> properties) {
    String property = stream.equals(System.err) ? "stderr.encoding" : "stdout.encoding";
    String named = properties.getOrDefault(property, "UTF-8");
    // For a pipe the JDK names the native encoding.
    boolean isPipe =
        !named.equals("UTF-8") && named.equals(properties.get("native.encoding")) && !hasConsole();
    String name = isPipe ? "UTF-8" : named;
    Charset system = Charset.isSupported(name) ? Charset.forName(name) : UTF_8;
    Charset charset = system.equals(US_ASCII) ? UTF_8 : system;
    Writer out = new OutputStreamWriter(stream, charset);
    return new PrintWriter(charset.equals(UTF_8) ? out : new EscapingWriter(out, charset), true);
  }

  /** Escapes characters that the encoding lacks. */
  private static final class EscapingWriter extends FilterWriter {
    private final CharsetEncoder encoder;

    private EscapingWriter(Writer out, Charset charset) {
      super(out);
      this.encoder = charset.newEncoder();
    }

    @Override
    public void write(int character) throws IOException {
      write(Character.toString((char) character));
    }

    @Override
    public void write(char[] text, int from, int length) throws IOException {
      write(new String(text, from, length));
    }

    @Override
    public void write(String text, int from, int length) throws IOException {
      StringBuilder escaped = new StringBuilder();
      text.substring(from, from + length).codePoints().forEach(character -> {
        String one = Character.toString(character);
        if (encoder.canEncode(one)) {
          escaped.append(one);
        } else {
          one.chars().forEach(unit -> escaped.append(String.format(Locale.ROOT, "\\u%04x", unit)));
        }
      });
      out.write(escaped.toString());
    }
  }

  /** Whether output goes to a terminal that takes escape sequences. */
  static boolean isTerminal() {
    return System.getenv("TERM") != null && hasConsole();
  }

  /** The same for standard error. Only Linux tells that apart from the other two streams, which may be pipes. */
  static boolean isErrorTerminal() {
    try {
      String device = Files.readSymbolicLink(Path.of("/proc/self/fd/2")).toString();
      return System.getenv("TERM") != null && device.matches("/dev/(pts/|tty).*");
    } catch (IOException | UnsupportedOperationException otherSystem) {
      return isTerminal();
    }
  }

  /** A console may exist without a terminal. */
  @SuppressWarnings("SystemConsoleNull")
  private static boolean hasConsole() {
    Console console = System.console();
    return console != null && console.isTerminal();
  }
}
