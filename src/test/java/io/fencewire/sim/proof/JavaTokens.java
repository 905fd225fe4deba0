package io.fencewire.sim.proof;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Java text as words, literals and symbols, so that a search ignores its layout and comments. */
final class JavaTokens {
  private static final Pattern TOKEN = Pattern.compile(
      String.join(
          "|",
          "//[^\\n]*",
          "/\\*.*?\\*/",
          "\"{3}.*?\"{3}",
          "\"(?:\\\\.|[^\"\\\\\\n])*+\"",
          "'(?:\\\\.|[^'\\\\\\n])*+'",
          "\\w+",
          "\\S"),
      Pattern.DOTALL);

  private final String text;
  private final List<MatchResult> matches;
  private final List<String> tokens;

  JavaTokens(String text) {
    this.text = text;
    this.matches = TOKEN
        .matcher(text)
        .results()
        .filter(match -> !match.group().startsWith("//") && !match.group().startsWith("/*"))
        .toList();
    this.tokens = matches.stream().map(MatchResult::group).toList();
  }

  /** The characters from {@code start} on, and before {@code end}. */
  record Range(int start, int end) {}

  String text() {
    return text;
  }

  /** Every occurrence of a piece of code; none if it has no token. */
  List<Range> find(String code) {
    List<String> wanted = new JavaTokens(code).tokens;
    int size = wanted.size();
    return IntStream.rangeClosed(0, tokens.size() - size)
        .filter(i -> size > 0 && tokens.subList(i, i + size).equals(wanted))
        .mapToObj(
            i -> new Range(matches.get(i).start(), matches.get(i + size - 1).end()))
        .toList();
  }
}
