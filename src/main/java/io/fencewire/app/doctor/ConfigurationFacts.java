package io.fencewire.app.doctor;

import io.fencewire.gossip.GossipOptions;
import io.fencewire.options.NodeOptions;
import io.fencewire.options.NodeSettings;
import io.fencewire.policy.HubRole;
import java.util.stream.Stream;

/** The configuration of the node that is checked. */
public record ConfigurationFacts(NodeSettings settings, NodeOptions options) {
  /**
   * Builds the options as a start does. It blocks.
   *
   * @throws IllegalArgumentException if a node would not start with these settings
   */
  public static ConfigurationFacts of(NodeSettings settings) {
    return new ConfigurationFacts(settings, NodeOptions.of(settings));
  }

  boolean hasPreset(String name) {
    return settings.text("preset").equals(name);
  }

  boolean isEdge() {
    return options.gossip().carry() != GossipOptions.Carry.ALL;
  }

  boolean isDevice() {
    return options.gossip().carry() == GossipOptions.Carry.WANTED;
  }

  boolean isHub() {
    return hasPreset("hub") || (!settings.hasPreset() && !options.groups().isEmpty());
  }

  /** An Aleo network is public, and has neither presets nor TLS. */
  boolean isAleo() {
    return !options.gossip().signs();
  }

  /** The role by which this node names its hubs. */
  String hubRole() {
    String ofCopies = settings.text("publish.replicaRole");
    if (!ofCopies.isEmpty()) {
      return ofCopies;
    }
    return options.groups().stream()
        .flatMap(group -> Stream.ofNullable(group.hubs().role()))
        .map(HubRole::name)
        .findFirst()
        .orElse(HubRole.USUAL_NAME);
  }
}
