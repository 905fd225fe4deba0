package io.fencewire.kafka;

import io.fencewire.FencewireOptions;
import io.fencewire.Preset;
import io.fencewire.api.TopicPattern;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;

/** The settings of a connector, or of one of its tasks. docs/reference/kafka.md describes them. */
final class SourceSettings {
  static final String INVITATION = "fencewire.invitation";
  static final String GROUP = "fencewire.group";
  static final String TOPIC = "fencewire.topic";
  static final String HUB_ROLE = "fencewire.hub.role";
  static final String KEY_DIRECTORY = "fencewire.key.directory";
  static final String BATCH_SIZE = "fencewire.batch.size";
  static final String CONCURRENCY = "fencewire.concurrency";
  static final String KAFKA_TOPIC = "kafka.topic";
  static final String REVOKED_TOPIC = "kafka.revoked.topic";

  /** Precedes any key of the node's own configuration. */
  static final String NODE = "fencewire.node.";

  /** The connector sets it for each task. */
  static final String TASK = "fencewire.task";

  private static final String KAFKA_TOPIC_FORM = "[A-Za-z0-9._-]{1,249}";

  private final Map<String, String> given;
  private final Map<String, Object> values;

  /** Throws a {@link ConfigException} for the first wrong value. */
  SourceSettings(Map<String, String> given) {
    this(given, definition().parse(given));
    problems(given).forEach((name, problem) -> {
      throw new ConfigException(name + ": " + problem);
    });
  }

  private SourceSettings(Map<String, String> given, Map<String, Object> values) {
    this.given = given;
    this.values = values;
  }

  static ConfigDef definition() {
    ConfigDef.Validator text = ConfigDef.CompositeValidator.of(
        new ConfigDef.NonNullValidator(), new ConfigDef.NonEmptyString());
    return new ConfigDef()
        .define(
            INVITATION,
            ConfigDef.Type.PASSWORD,
            ConfigDef.NO_DEFAULT_VALUE,
            new ConfigDef.NonNullValidator(),
            Importance.HIGH,
            "The invitation that all tasks share, as 'fencewire member invite' prints it.")
        .define(
            GROUP,
            ConfigDef.Type.STRING,
            ConfigDef.NO_DEFAULT_VALUE,
            text,
            Importance.HIGH,
            "The consumer group, which the hubs define.")
        .define(
            TOPIC,
            ConfigDef.Type.STRING,
            ConfigDef.NO_DEFAULT_VALUE,
            text,
            Importance.HIGH,
            "The group's topic, or its pattern with *, exactly as on the hubs.")
        .define(
            KAFKA_TOPIC,
            ConfigDef.Type.STRING,
            ConfigDef.NO_DEFAULT_VALUE,
            text,
            Importance.HIGH,
            "The Kafka topic for the messages.")
        .define(
            REVOKED_TOPIC,
            ConfigDef.Type.STRING,
            "",
            Importance.MEDIUM,
            "The Kafka topic for the ids of revoked messages. By default it is kafka.topic with the suffix .revoked.")
        .define(
            KEY_DIRECTORY,
            ConfigDef.Type.STRING,
            "",
            Importance.MEDIUM,
            "A directory for one key file per task. Without it, each start of a task makes a new key.")
        .define(
            HUB_ROLE,
            ConfigDef.Type.STRING,
            "hub",
            text,
            Importance.LOW,
            "The role of the hubs that deliver the group.")
        .define(
            BATCH_SIZE,
            ConfigDef.Type.INT,
            500,
            ConfigDef.Range.between(1, 10_000),
            Importance.LOW,
            "The most messages in one batch.")
        .define(
            CONCURRENCY,
            ConfigDef.Type.INT,
            4,
            ConfigDef.Range.between(1, 64),
            Importance.LOW,
            "How many batches of one task may wait for Kafka.");
  }

  /** What is wrong with values that have the right types, by the name of a setting. */
  static Map<String, String> problems(Map<String, String> given) {
    SourceSettings settings = new SourceSettings(given, definition().parse(given));
    Map<String, String> problems = new LinkedHashMap<>();
    if ("all".equalsIgnoreCase(String.valueOf(given.get("errors.tolerance")).strip())) {
      problems.put(
          KAFKA_TOPIC,
          "with errors.tolerance=all, Connect confirms records that it has not written, so messages would be lost; leave it out");
    }
    if (!settings.kafkaTopic().matches(KAFKA_TOPIC_FORM)) {
      problems.put(
          KAFKA_TOPIC,
          "a Kafka topic has 1 to 249 ASCII letters, digits, dots, dashes or underscores");
    } else if (!settings.revokedTopic().matches(KAFKA_TOPIC_FORM)
        || settings.revokedTopic().equals(settings.kafkaTopic())) {
      problems.put(REVOKED_TOPIC, "it must be a Kafka topic other than kafka.topic");
    }
    given.keySet().stream()
        .filter(name -> name.startsWith("fencewire.")
            && !name.startsWith(NODE)
            && !name.equals(TASK)
            && !settings.values.containsKey(name))
        .findFirst()
        .ifPresent(name -> problems.put(
            GROUP, "there is no setting " + name + "; a key of the node needs the prefix " + NODE));
    check(problems, INVITATION, settings::nodeOptions);
    check(problems, TOPIC, () -> {
      if (settings.isPattern()) {
        var _ = TopicPattern.of(settings.topic());
      }
    });
    return problems;
  }

  private static void check(Map<String, String> problems, String name, Runnable use) {
    try {
      use.run();
    } catch (IllegalArgumentException wrong) {
      problems.put(name, String.valueOf(wrong.getMessage()));
    }
  }

  /** A device without storage that only dials its hubs. */
  FencewireOptions nodeOptions() {
    FencewireOptions options = new FencewireOptions()
        .setName("kafka-connect-" + task())
        .setPreset(Preset.DEVICE)
        .set("storage.directory", "")
        .setInvitation(values.get(INVITATION) instanceof Password secret ? secret.value() : "")
        .setLanDiscovery(false)
        .setDirectConnections(false)
        .setPreferGateway(false)
        .set("peers.inbound", 0)
        .set("gossip.linger", "0s")
        .set("work.drain", "2s"); // Connect gives a task 5 s to stop
    if (hasKeyDirectory()) {
      options.setKeyFile(keyFile().toString());
    }
    new TreeMap<>(given).forEach((name, value) -> {
      if (name.startsWith(NODE)) {
        options.set(name.substring(NODE.length()), value);
      }
    });
    return options;
  }

  boolean hasKeyDirectory() {
    return !text(KEY_DIRECTORY).isEmpty();
  }

  /** Connectors may share the directory. A connector's name can have any character. */
  Path keyFile() {
    String connector = given.getOrDefault("name", "connector");
    String safe = connector.matches("[A-Za-z0-9._-]{1,100}")
        ? connector
        : UUID.nameUUIDFromBytes(connector.getBytes(StandardCharsets.UTF_8)).toString();
    return Path.of(text(KEY_DIRECTORY), safe + "-" + task() + ".key");
  }

  private int task() {
    return Integer.parseInt(given.getOrDefault(TASK, "0"));
  }

  String group() {
    return text(GROUP);
  }

  String topic() {
    return text(TOPIC);
  }

  /** As in a group's definition on a hub. */
  boolean isPattern() {
    return topic().contains("*");
  }

  String hubRole() {
    return text(HUB_ROLE);
  }

  String kafkaTopic() {
    return text(KAFKA_TOPIC);
  }

  String revokedTopic() {
    return text(REVOKED_TOPIC).isEmpty() ? kafkaTopic() + ".revoked" : text(REVOKED_TOPIC);
  }

  int batchSize() {
    return Integer.parseInt(text(BATCH_SIZE));
  }

  int concurrency() {
    return Integer.parseInt(text(CONCURRENCY));
  }

  private String text(String name) {
    Object value = values.get(name);
    return value == null ? "" : value.toString();
  }
}
