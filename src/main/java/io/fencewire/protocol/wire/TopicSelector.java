package io.fencewire.protocol.wire;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a subscriber reads: one topic, or all that match a pattern. Its name stands wherever a subscriber's
 * topic does. That of a pattern is an internal topic, so it differs from every application's topic.
 */
public final class TopicSelector {
  /** The longest pattern, in bytes of UTF-8. */
  public static final int PATTERN_MAX = 240;

  /** What precedes a pattern in its name. */
  public static final String MARK = TopicMessage.OF_NODES + "*";

  private static final Pattern FOREIGN_WILDCARD = Pattern.compile("(?<![^./])[>#+](?![^./])");

  // Signs of a regular expression, a glob, a list or a stray space. Such a pattern would match
  // nothing.
  private static final Pattern FOREIGN_SYNTAX = Pattern.compile("[?\\[{|,]|^[\\^\\s]|[$\\s]\\z");
  private static final Pattern ESCAPE = Pattern.compile("\\\\[\\\\*>#+?\\[\\]{}|,^$\\s]");

  private final String name;
  // The text around the wildcards.
  private final List<String> literals;

  private TopicSelector(String name, List<String> literals) {
    this.name = name;
    this.literals = literals;
  }

  /** The selector of this name. Any text is one. */
  public static TopicSelector of(String name) {
    if (!isPattern(name)) {
      return new TopicSelector(name, List.of(name));
    }
    List<String> literals = new ArrayList<>();
    StringBuilder literal = new StringBuilder();
    boolean isEscaped = false;
    for (char next : text(name).toCharArray()) {
      if (isEscaped || (next != '*' && next != '\\')) {
        literal.append(next);
      } else if (next == '*') {
        literals.add(literal.toString());
        literal.setLength(0);
      }
      isEscaped = !isEscaped && next == '\\';
    }
    literals.add(literal.toString());
    return new TopicSelector(name, List.copyOf(literals));
  }

  /**
   * Parses an application's pattern.
   *
   * @throws IllegalArgumentException if it is malformed, or in the syntax of NATS or MQTT
   */
  public static TopicSelector ofPattern(String text) {
    int length = text.getBytes(StandardCharsets.UTF_8).length;
    if (length < 1 || length > PATTERN_MAX) {
      throw new IllegalArgumentException(
          "a topic pattern must have 1 to " + PATTERN_MAX + " bytes of UTF-8, not " + length);
    }
    TopicMessage.check(text);
    Matcher foreign = FOREIGN_WILDCARD.matcher(text);
    if (foreign.find()) {
      throw new IllegalArgumentException(
          "topic pattern '" + text + "' has a wildcard of NATS or MQTT; write '" + respell(text)
              + "'. '*' matches any characters, also '.' and '/'. For the character itself, write '\\"
              + foreign.group() + "'");
    }
    String unescaped = ESCAPE.matcher(text).replaceAll("_");
    if (unescaped.contains("\\")) {
      throw new IllegalArgumentException("in topic pattern '" + text
          + "', a backslash must precede a space or one of \\ * > # + ? [ ] { } | , ^ $");
    }
    Matcher sign = FOREIGN_SYNTAX.matcher(unescaped);
    if (sign.find()) {
      throw new IllegalArgumentException("topic pattern '" + text + "' has '" + sign.group()
          + "', but the only wildcard is '*'. For the character itself, write '\\" + sign.group()
          + "'");
    }
    return of(MARK + text);
  }

  public static boolean isPattern(String name) {
    return name.startsWith(MARK);
  }

  /** The topic or pattern of a name, as the application wrote it. */
  public static String text(String name) {
    return isPattern(name) ? name.substring(MARK.length()) : name;
  }

  /** Replaces the wildcards of NATS and MQTT with ours. */
  public static String respell(String text) {
    return FOREIGN_WILDCARD.matcher(text).replaceAll("*");
  }

  public String name() {
    return name;
  }

  /** What all its topics begin with. */
  public String prefix() {
    return literals.get(0);
  }

  /** The narrowest filter that has all its topics. */
  public TopicFilter filter() {
    return literals.size() == 1 && !prefix().isEmpty()
        ? new TopicFilter(literals, List.of())
        : new TopicFilter(List.of(), List.of(prefix()));
  }

  /** Whether some topic matches both. Between two patterns' first and last texts, the wildcards can take anything. */
  public boolean overlaps(TopicSelector other) {
    if (literals.size() == 1 || other.literals.size() == 1) {
      return literals.size() == 1 ? other.matches(prefix()) : matches(other.prefix());
    }
    String end = literals.get(literals.size() - 1);
    String otherEnd = other.literals.get(other.literals.size() - 1);
    return (prefix().startsWith(other.prefix()) || other.prefix().startsWith(prefix()))
        && (end.endsWith(otherEnd) || otherEnd.endsWith(end));
  }

  /** No pattern matches an internal topic. */
  public boolean matches(String topic) {
    if (!topic.startsWith(prefix()) || (TopicMessage.isInternal(topic) && isPattern(name))) {
      return false;
    }
    int at = prefix().length();
    int last = literals.size() - 1;
    for (int i = 1; i < last; i++) {
      int found = topic.indexOf(literals.get(i), at);
      if (found < 0) {
        return false;
      }
      at = found + literals.get(i).length();
    }
    String end = literals.get(last);
    return last == 0
        ? at == topic.length()
        : topic.length() - end.length() >= at && topic.endsWith(end);
  }
}
