package io.fencewire.mqtt;

import java.util.Arrays;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Pairs an MQTT filter with a topic of the network, for either direction.
 *
 * @param topic it may have {@code {name}} for the node's member name, or {@code {name:2}} for its first two levels, as a role's rights do
 */
record MqttRoute(MqttFilter filter, String topic) {
  private static final Pattern TEMPLATE = Pattern.compile("\\{name(?::([1-9]))?}");
  private static final Pattern WILDCARD = Pattern.compile("\\*|(^|/)[+#](/|$)");

  MqttRoute {
    String rest = TEMPLATE.matcher(topic).replaceAll("name");
    if (topic.isEmpty() || !topic.equals(topic.strip()) || !MqttText.isValid(topic)) {
      throw new IllegalArgumentException("the topic " + MqttText.quoted(topic)
          + " is empty, or has a control character or a space at one end");
    }
    if (WILDCARD.matcher(rest).find()) {
      throw new IllegalArgumentException("the topic " + MqttText.quoted(topic)
          + " has a wildcard, but a route has one topic; the MQTT topic is each message's key");
    }
    if (rest.contains("{") || rest.contains("}")) {
      throw new IllegalArgumentException("the topic " + MqttText.quoted(topic)
          + " has an unknown template; there are {name}, and {name:2} for its first two levels");
    }
  }

  boolean needsName() {
    return TEMPLATE.matcher(topic).find();
  }

  /** The topic on the node of this member. */
  String topicOf(String member) {
    return TEMPLATE
        .matcher(topic)
        .replaceAll(found -> Matcher.quoteReplacement(levels(member, found)));
  }

  private static String levels(String member, MatchResult template) {
    return template.group(1) == null
        ? member
        : Arrays.stream(member.split("/", -1))
            .limit(Integer.parseInt(template.group(1)))
            .collect(Collectors.joining("/"));
  }
}
