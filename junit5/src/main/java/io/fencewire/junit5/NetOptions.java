package io.fencewire.junit5;

import io.fencewire.FencewireOptions;
import io.fencewire.Preset;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;

/** How a {@link Net} starts. The default is an open network of nodes without storage. */
public final class NetOptions {
  boolean keepsMessages;

  /** 0 in an open network. */
  int policyFormat;

  List<Preset> presets = List.of();

  BiConsumer<Integer, FencewireOptions> nodeOptions = (node, options) -> {};

  /** The defaults. */
  public NetOptions() {}

  /** Gives each node a storage directory. */
  public NetOptions setKeepsMessages(boolean keeps) {
    keepsMessages = keeps;
    return this;
  }

  /** Makes the network private. Policy format 2 has read rights and templates; 1 has not. */
  public NetOptions setPolicyFormat(int format) {
    if (format != 1 && format != 2) {
      throw new IllegalArgumentException("the policy format must be 1 or 2, not " + format);
    }
    policyFormat = format;
    return this;
  }

  /** Changes the options of each new node, given its number. They last through its restarts. */
  public NetOptions setNodeOptions(BiConsumer<Integer, FencewireOptions> change) {
    nodeOptions = Objects.requireNonNull(change, "change");
    return this;
  }

  /** Gives the first nodes these presets, in a private network of policy format 2. Each hub has the role {@code hub}, with all rights. */
  public NetOptions setPresets(Preset... ofNodes) {
    presets = List.of(ofNodes);
    return presets.isEmpty() || policyFormat != 0 ? this : setPolicyFormat(2);
  }
}
