package io.fencewire.policy;

import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleRights;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.TopicSelector;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The patterns of a right: a topic, or a prefix and {@code *}. In policy format 2, {@code {id}} stands for a node's
 * identity, and {@code {name}} for its member name. In format 3, {@code {name:2}} stands for the first two levels of that name.
 */
public final class RightPattern {
  private static final String ID = "{id}";
  private static final String NAME = "{name}";
  private static final String LEVELS_START = "{name:";
  private static final Pattern LEVELS =
      Pattern.compile("\\{name:([1-" + EnrollerEntry.DEPTH_MAX + "])}");
  private static final Pattern BRACES = Pattern.compile("\\$?\\{+[^{}/]*}*|}|\\$(id|name)\\b");

  private RightPattern() {}

  public static boolean hasTemplate(RoleRights role) {
    return Stream.of(Right.values())
        .flatMap(right -> right.patterns(role).stream())
        .anyMatch(RightPattern::hasTemplate);
  }

  /** Whether a role with this read list may do everything on every topic. */
  public static boolean grantsAll(RoleRights role, List<String> reads) {
    return reads.contains("*")
        && Stream.of(Right.values()).allMatch(right -> right.patterns(role).contains("*"));
  }

  /** The prefix pattern that covers a template for all nodes, such as {@code cmd/*} for {@code cmd/{id}}. Any other pattern stays. */
  public static String forAllNodes(String pattern) {
    return pattern.replaceFirst(
        "(?s)(" + Pattern.quote(ID) + "|" + Pattern.quote(NAME) + "|" + LEVELS + ").*", "*");
  }

  /** The topic pattern that matches a template for all nodes and no more, such as <code>cams/&#42;/photos</code> for <code>cams/{name}/photos</code>. */
  public static String toTopicPattern(String pattern) {
    return LEVELS.matcher(pattern).replaceAll("*").replace(ID, "*").replace(NAME, "*");
  }

  static boolean hasTemplate(String pattern) {
    return pattern.contains(ID) || hasName(pattern);
  }

  static boolean hasName(String pattern) {
    return pattern.contains(NAME) || hasLevels(pattern);
  }

  /** Whether a pattern has a template of format 3. */
  static boolean hasLevels(String pattern) {
    return pattern.contains(LEVELS_START) && LEVELS.matcher(pattern).find();
  }

  static boolean isPrefix(String pattern) {
    return pattern.endsWith("*");
  }

  /**
   * The topic or the prefix of a pattern with templates, for one node; null if its name has too few levels.
   *
   * @param id the node's identity, which becomes a text only if the pattern needs that
   * @param knowsLevels false in format 2, where a template with levels is text
   */
  static @Nullable String expand(String pattern, Object id, String name, boolean knowsLevels) {
    String text = isPrefix(pattern) ? pattern.substring(0, pattern.length() - 1) : pattern;
    if (knowsLevels && text.contains(LEVELS_START)) {
      for (Matcher found = LEVELS.matcher(text); found.find(); ) {
        String start = firstLevels(name, Integer.parseInt(found.group(1)));
        if (start == null) {
          return null;
        }
        text = text.replace(found.group(), start);
      }
    }
    return (text.contains(ID) ? text.replace(ID, id.toString()) : text).replace(NAME, name);
  }

  private static @Nullable String firstLevels(String name, int count) {
    int end = -1;
    for (int level = 0; level < count; level++) {
      if (end == name.length()) {
        return null;
      }
      int slash = name.indexOf('/', end + 1);
      end = slash < 0 ? name.length() : slash;
    }
    return name.substring(0, end);
  }

  /** What all topics of a pattern begin with, for any node whose name has this prefix. */
  static String reach(String pattern, String prefix) {
    String all = forAllNodes(pattern);
    String stem = isPrefix(all) ? all.substring(0, all.length() - 1) : all;
    Matcher levels = LEVELS.matcher(pattern).region(stem.length(), pattern.length());
    if (levels.lookingAt() && Integer.parseInt(levels.group(1)) < EnrollerEntry.levels(prefix)) {
      return reach(
          stem
              + firstLevels(prefix, Integer.parseInt(levels.group(1)))
              + pattern.substring(levels.end()),
          prefix);
    }
    return pattern.startsWith(NAME, stem.length()) || levels.lookingAt() ? stem + prefix : stem;
  }

  /** In format 1, where braces are text. */
  static boolean matches(String pattern, String topic) {
    return isPrefix(pattern)
        ? topic.regionMatches(0, pattern, 0, pattern.length() - 1)
        : topic.equals(pattern);
  }

  /** From format 2 on. */
  static boolean matches(
      String pattern, String topic, PeerId node, String name, boolean knowsLevels) {
    if (!hasTemplate(pattern)) {
      return matches(pattern, topic);
    }
    String text = expand(pattern, node, name, knowsLevels);
    return text != null && (isPrefix(pattern) ? topic.startsWith(text) : topic.equals(text));
  }

  /** Refuses what no format has. */
  static void check(String pattern) {
    TopicMessage.check(pattern);
    if (pattern.substring(0, pattern.length() - 1).contains("*")) {
      throw wrong(pattern, "expected a topic, or a prefix with * at its end");
    }
  }

  /** Refuses a misspelt pattern, and a template by which a member could match another's topics. */
  static void checkTemplates(String pattern) {
    if (!TopicSelector.respell(pattern).equals(pattern)) {
      throw wrong(pattern, "the only wildcard is * at its end");
    }
    if (!pattern.strip().equals(pattern)) {
      throw wrong(pattern, "it starts or ends with a space");
    }
    for (Matcher found = BRACES.matcher(pattern); found.find(); ) {
      if (!found.group().equals(ID)
          && !found.group().equals(NAME)
          && !LEVELS.matcher(found.group()).matches()) {
        throw wrong(
            pattern,
            "the templates are " + ID + " and " + NAME
                + ", and in policy format 3 also {name:1} to {name:" + EnrollerEntry.DEPTH_MAX
                + "}");
      }
      if (found.end() < pattern.length() && pattern.charAt(found.end()) != '/') {
        throw wrong(
            pattern,
            found.group()
                + " must end it or precede '/'. Otherwise 'till1' would match the topics of 'till10'");
      }
    }
  }

  /** Refuses a member such as {@code cmd}, whose {@code {name}/*} would cover everybody's {@code cmd/{id}}. */
  static void checkNames(Policy.Content content, Map<String, List<String>> reads) {
    Map<String, List<String>> patterns = new HashMap<>();
    content
        .roles()
        .forEach(role -> patterns.put(
            role.name(),
            Stream.of(
                    role.publish(),
                    role.handle(),
                    role.request(),
                    reads.getOrDefault(role.name(), List.of()))
                .flatMap(List::stream)
                .toList()));
    // Another role's literal pattern may be meant for this member's topics.
    TreeSet<String> templates = patterns.values().stream()
        .flatMap(List::stream)
        .filter(RightPattern::hasTemplate)
        .collect(Collectors.toCollection(TreeSet::new));
    for (PolicyEntry entry : content.entries()) {
      List<String> own = patterns.getOrDefault(entry.member().role(), List.of());
      for (String pattern : own) {
        String name = entry.member().name();
        String prefix = !entry.isRemoved() && isPrefix(pattern) && hasName(pattern)
            ? expand(pattern, ID, name, true)
            : null;
        if (prefix != null) {
          Stream.concat(own.stream(), Stream.ofNullable(templates.ceiling(prefix)))
              .filter(other -> other.startsWith(prefix))
              .findFirst()
              .ifPresent(other -> {
                throw new IllegalArgumentException("by the pattern '" + pattern + "', member '"
                    + name + "' would get all topics of '" + other
                    + "'; change the name or a pattern");
              });
        }
      }
    }
  }

  private static IllegalArgumentException wrong(String pattern, String rule) {
    return new IllegalArgumentException("the pattern '" + pattern + "' is wrong: " + rule);
  }
}
