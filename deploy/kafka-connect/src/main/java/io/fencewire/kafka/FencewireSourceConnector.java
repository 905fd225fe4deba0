package io.fencewire.kafka;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.ExactlyOnceSupport;
import org.apache.kafka.connect.source.SourceConnector;

/** Writes the messages of a Fencewire consumer group to a Kafka topic, at least once. Each task is one instance of that group. */
public final class FencewireSourceConnector extends SourceConnector {
  static final String VERSION = Objects.requireNonNullElse(
      FencewireSourceConnector.class.getPackage().getImplementationVersion(), "0.0.0");

  private Map<String, String> properties = Map.of();

  /** Connect creates it. */
  public FencewireSourceConnector() {}

  @Override
  public String version() {
    return VERSION;
  }

  @Override
  public ConfigDef config() {
    return SourceSettings.definition();
  }

  @Override
  public Config validate(Map<String, String> given) {
    List<ConfigValue> values = config().validate(given);
    if (values.stream().allMatch(value -> value.errorMessages().isEmpty())) {
      SourceSettings.problems(given)
          .forEach((name, problem) -> values.stream()
              .filter(value -> value.name().equals(name))
              .forEach(value -> value.addErrorMessage(problem)));
    }
    return new Config(values);
  }

  @Override
  public void start(Map<String, String> given) {
    var _ = new SourceSettings(given);
    properties = new HashMap<>(given);
  }

  @Override
  public Class<? extends Task> taskClass() {
    return FencewireSourceTask.class;
  }

  @Override
  public List<Map<String, String>> taskConfigs(int maxTasks) {
    return IntStream.range(0, maxTasks).mapToObj(this::taskConfig).toList();
  }

  private Map<String, String> taskConfig(int task) {
    Map<String, String> config = new HashMap<>(properties);
    config.put(SourceSettings.TASK, Integer.toString(task));
    return config;
  }

  /** A group reorders keys, so no offset in a Kafka transaction could say what is written. */
  @Override
  public ExactlyOnceSupport exactlyOnceSupport(Map<String, String> given) {
    return ExactlyOnceSupport.UNSUPPORTED;
  }

  /** Otherwise Connect would report success, and the group would go on where it was. */
  @Override
  public boolean alterOffsets(
      Map<String, String> given, Map<Map<String, ?>, Map<String, ?>> offsets) {
    throw new ConnectException(
        "the hubs have this connector's offsets; move them with 'fencewire group seek' on a hub");
  }

  @Override
  public void stop() {
    properties = Map.of();
  }
}
