package io.fencewire.mqtt;

/** The rules for the strings in an MQTT packet. */
final class MqttText {
  private static final int QUOTED_MAX = 120;

  private MqttText() {}

  /** Whether every broker takes it. One may close the connection for a control character or a noncharacter. */
  static boolean isValid(String text) {
    return text.codePoints().allMatch(MqttText::isValid);
  }

  private static boolean isValid(int point) {
    return !Character.isISOControl(point)
        && (point < 0xd800 || point > 0xdfff)
        && (point < 0xfdd0 || point > 0xfdef)
        && (point & 0xfffe) != 0xfffe;
  }

  static boolean hasWildcard(String topic) {
    return topic.indexOf('+') >= 0 || topic.indexOf('#') >= 0;
  }

  /** A sensor's or a publisher's text for a log: short, on one line, and in quotes. */
  static String quoted(String text) {
    StringBuilder shown = new StringBuilder("'");
    text.codePoints()
        .limit(QUOTED_MAX)
        .forEach(point -> shown.append(
            isValid(point) && Character.getType(point) != Character.FORMAT
                ? Character.toString(point)
                : "<U+" + Integer.toHexString(point) + ">"));
    return shown + (text.codePointCount(0, text.length()) > QUOTED_MAX ? "…'" : "'");
  }
}
