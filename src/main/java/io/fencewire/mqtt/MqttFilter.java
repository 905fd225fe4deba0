package io.fencewire.mqtt;

import java.nio.charset.StandardCharsets;

/** An MQTT topic filter, in which {@code +} stands for one level, and a final {@code #} for any number. */
record MqttFilter(String text) {
  private static final int BYTES_MAX = 1_024;

  MqttFilter {
    String problem = problemOf(text);
    if (!problem.isEmpty()) {
      throw new IllegalArgumentException(
          "the MQTT filter " + MqttText.quoted(text) + " " + problem);
    }
  }

  private static String problemOf(String text) {
    if (text.isEmpty() || text.getBytes(StandardCharsets.UTF_8).length > BYTES_MAX) {
      return "must have 1 to " + BYTES_MAX + " bytes";
    }
    if (!MqttText.isValid(text) || !text.equals(text.strip())) {
      return "has a control character, or a space at one end";
    }
    if (text.startsWith("$share/")) {
      return "is a shared subscription, whose messages would wait for a gateway that is down; give each gateway a broker of its own";
    }
    String[] levels = levels(text);
    for (int i = 0; i < levels.length; i++) {
      String level = levels[i];
      if (level.equals("*")
          || level.equals("**")
          || level.equals(">")
          || level.matches("\\{name.*}")) {
        return "would take " + level
            + " literally; MQTT has + for one level, and # for all further ones";
      }
      boolean isWildcard = level.equals("+") || (level.equals("#") && i == levels.length - 1);
      if (!isWildcard && (level.contains("+") || level.contains("#"))) {
        return "is malformed: + must be a whole level, and # the whole last level, as in sensors/+/door/#";
      }
    }
    return "";
  }

  /** Whether a topic name without wildcards is in this filter. */
  boolean matches(String topic) {
    return !MqttText.hasWildcard(topic) && !topic.isEmpty() && overlap(text, topic);
  }

  /** Whether some topic is in both filters. */
  boolean overlaps(MqttFilter other) {
    return overlap(text, other.text);
  }

  private static boolean overlap(String one, String other) {
    if (one.startsWith("$") != other.startsWith("$")) {
      return false; // no wildcard matches a leading dollar sign
    }
    String[] left = levels(one);
    String[] right = levels(other);
    int shared = Math.min(left.length, right.length);
    for (int i = 0; i < shared; i++) {
      if (left[i].equals("#") || right[i].equals("#")) {
        return true;
      }
      if (!left[i].equals(right[i]) && !left[i].equals("+") && !right[i].equals("+")) {
        return false;
      }
    }
    String[] longer = left.length > shared ? left : right;
    return longer.length == shared || longer[shared].equals("#"); // a/# also matches a
  }

  private static String[] levels(String text) {
    return text.split("/", -1);
  }

  @Override
  public String toString() {
    return MqttText.quoted(text);
  }
}
