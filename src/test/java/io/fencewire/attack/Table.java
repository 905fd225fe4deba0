package io.fencewire.attack;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.StoreScope;

/** What came of all attacks, printed after the last one and kept in target/attack.md. */
public final class Table implements BeforeAllCallback {
  private static final List<Line> LINES = new ArrayList<>();
  private static final Path FILE = Path.of("target", "attack.md");
  private static final Pattern ROW = Pattern.compile("(\\D+)(\\d+)");

  private static final String ORDER = "WFIRPATCSM";

  private static final String VERIFY = "shown by `mvn verify` or `mvn -Pslow test`";
  private static final String PROOF = "shown by `mvn -Pproof verify`";
  private static final String STORM = "shown by `mvn -Pstorm verify`";
  private static final String MATRIX = "shown by `deploy/fault-matrix.sh`";

  /** What needs no stranger, or more of them than one machine has. */
  private static final String[][] ELSEWHERE = {
    {"W10", "a peer whose link is cut without a word", PROOF},
    {"F11", "an address book full of an attacker's addresses", VERIFY},
    {"F12", "good and bad behaviour in turn", "there is no score that it could dodge"},
    {"I2", "both ends dial at once", STORM},
    {"I5", "the six steps of issue 3331", PROOF},
    {"I6", "a connection that is ended thrice at once", STORM},
    {"R7", "an event loop that is held up", PROOF},
    {"R9", "so many refusals that the log is flooded", VERIFY},
    {"R10", "a full disk, a torn write", VERIFY},
    {"R11", "broken configuration, address book and keys", "shown by `mvn -Pfuzz test`"},
    {"T1", "a wall clock that jumps", VERIFY},
    {"T2", "a process that is stopped and woken", STORM},
    {"T3", "long pauses of the collector", STORM},
    {"C1", "a JVM of the node is killed", MATRIX},
    {"C2", "two of them are", MATRIX},
    {"C3", "they are cut off from each other", MATRIX},
    {"C4", "they find each other again", MATRIX},
    {"C5", "they are replaced one by one", MATRIX},
    {"C6", "records of the bus that are late, lost or doubled", PROOF},
    {"C7", "a bus that does not keep up", VERIFY},
    {"C8", "two servers with one name", VERIFY},
    {"C9", "nonsense from the bus", "shown by `mvn -Pfuzz test`"},
    {"C10", "a stranger in the cluster", VERIFY},
    {"S1", "TLS that is wrong, old or none", VERIFY},
    {"S2", "a bus that others reach", VERIFY},
    {"P5", "a crowd that knows one address", STORM},
    {"P6", "one more than there are places", PROOF},
    {"P7", "hundreds of rotations among strangers", VERIFY},
    {"P8", "half of all nodes can't be dialled", VERIFY},
    {"P9", "a free rider on a node that passes on for others", VERIFY},
    {"P10", "a card that names a victim", VERIFY},
    {"P11", "a thousand identities that are asked for at once", VERIFY},
    {"P12", "a relay that swallows, delays or alters bytes, or claims to know everybody", VERIFY},
    {"P13", "a node that claims to handle every topic and answers nothing", VERIFY}
  };

  /**
   * What came of one attack.
   *
   * @param problem why it does not hold, or nothing
   * @param before the healthy peer's round trips before it: 99 of 100 within so many milliseconds
   * @param during the same while it lasted
   */
  record Line(
      String id,
      String what,
      int cases,
      String problem,
      List<String> notes,
      double before,
      double during) {
    private String outcome() {
      String noted = String.join("; ", notes);
      String held = problem.isEmpty() ? "holds" : "**FAILS**: " + problem.replaceAll("^; ", "");
      return noted.isEmpty() ? held : held + "; " + noted;
    }

    @Override
    public String toString() {
      return String.format(
          Locale.ROOT,
          "| %s | %s | %,d | %s | %s | %s |",
          id,
          what,
          cases,
          outcome().replace("|", "\\|"),
          millis(before),
          millis(during));
    }

    private static String millis(double value) {
      return Double.isNaN(value) ? "–" : String.format(Locale.ROOT, "%.1f ms", value);
    }
  }

  /** Closed after the last test of this JVM. */
  private record End() implements AutoCloseable {
    @Override
    public void close() {
      System.out.println("\n" + text());
      try {
        Files.createDirectories(FILE.getParent());
        Files.writeString(FILE, text());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    context
        .getStore(StoreScope.LAUNCHER_SESSION, Namespace.create(Table.class))
        .computeIfAbsent(End.class, any -> new End());
  }

  static synchronized void add(Line line) {
    LINES.add(line);
    System.out.println(line);
  }

  private static synchronized String text() {
    Map<String, String> rows = new TreeMap<>(Comparator.comparing(Table::inOrder));
    for (String[] row : ELSEWHERE) {
      rows.put(row[0], String.format("| %s | %s | | %s | | |", (Object[]) row));
    }
    LINES.forEach(line -> rows.put(line.id(), line.toString()));
    long failed = LINES.stream().filter(line -> !line.problem().isEmpty()).count();
    return String.join(
        "\n",
        "# What strangers can do to a node",
        "",
        "Before and during: 99 of 100 pings of a healthy peer were answered within this time.",
        "",
        "| row | what was tried | cases | outcome | before | during |",
        "|---|---|---|---|---|---|",
        String.join("\n", rows.values()),
        "",
        (LINES.size() - failed) + " hold, " + failed + " fail.",
        "");
  }

  /** By the kind of attack, and W2 before W10. */
  private static String inOrder(String id) {
    Matcher row = ROW.matcher(id);
    if (!row.matches()) {
      throw new IllegalArgumentException("a row is a letter and a number, not " + id);
    }
    return ORDER.indexOf(row.group(1)) + String.format("%03d", Integer.parseInt(row.group(2)));
  }
}
