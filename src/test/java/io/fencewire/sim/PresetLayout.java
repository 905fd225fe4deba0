package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Draws the machines of the schedule {@code presets}, and writes their configurations. Besides its preset, a
 * node gets only what the manual asks for, and limits so small that its stores are soon full.
 */
final class PresetLayout {
  /** No hub has less space for messages, or for files. */
  static final long HUB_BYTES_MIN = 1 << 20;

  private static final long MIB = 1 << 20;
  private static final SimNet.Uplink THIN_LINK = new SimNet.Uplink(100_000, 20 * MILLI);

  private final PresetFleet fleet;
  private final Choices choices;
  private final Map<Integer, SimNet.Uplink> links = new HashMap<>();
  private int addresses = PresetFleet.HUBS_MAX;

  PresetLayout(PresetFleet fleet) {
    this.fleet = fleet;
    this.choices = fleet.world.choices();
  }

  /** Adds one to three hubs, an office, one or two instances, and one or two sites with up to four devices. */
  void draw(boolean hasFiles) {
    fleet.hasFirmware = hasFiles && choices.oneIn(2);
    List<String> groups = hasFiles && !choices.oneIn(3)
        ? List.of(PresetTopic.BILLING, PresetTopic.ARCHIVE)
        : List.of(PresetTopic.BILLING);
    groups.forEach(name ->
        fleet.ledger.consumers.add(new ConsumerHistory(name, PresetTopic.ofGroup(name), null)));
    int hubs = (int) choices.among(1, 2, 2, 2, 3);
    for (int address = 0; address < hubs; address++) {
      // Only a role lets hubs learn each other's groups, so the manual allows this only in a
      // private network.
      boolean lacksGroups = address > 0 && fleet.owner != null && choices.oneIn(4);
      add(PresetHost.Kind.HUB, "hub" + address, address, null)
          .groups
          .addAll(lacksGroups ? List.of() : groups);
      drawLink(address, 4);
    }
    add(PresetHost.Kind.OFFICE, "office", addresses++, null);
    for (long left = choices.among(1, 1, 2); left > 0; left--) {
      add(PresetHost.Kind.INSTANCE, "instance" + left, addresses++, null);
    }
    for (long site = choices.among(1, 1, 2); site > 0; site--) {
      addSite(site);
    }
    if (choices.oneIn(fleet.owner == null ? 2 : 4)) {
      add(
          PresetHost.Kind.STRANGER,
          "stranger",
          addresses++,
          fleet.all(PresetHost.Kind.DEVICE).get(0).lan);
    }
    configureAll();
  }

  /** Adds a machine at the next address that only its own LAN can dial. */
  PresetHost addHidden(PresetHost.Kind kind, String member, @Nullable SimLan lan) {
    return add(kind, member, addresses++, lan);
  }

  /** Writes the configurations of the machines that were added, and creates their network. */
  void configureAll() {
    configureAll(List.of());
  }

  /** The same, but these machines get no invitation of their own. */
  void configureAll(List<PresetHost> uninvited) {
    fleet.hosts.forEach(this::configure);
    if (fleet.owner != null) {
      fleet.owner.create(fleet.hosts.stream()
          .filter(host -> !uninvited.contains(host))
          .filter(host -> host.kind != PresetHost.Kind.STRANGER || choices.oneIn(2))
          .toList());
    }
  }

  private void addSite(long site) {
    SimLan lan = new SimLan(fleet.net);
    if (choices.oneIn(3)) {
      add(PresetHost.Kind.GATEWAY, "gateway" + site, addresses++, lan);
    }
    for (long left = choices.among(1, 2); left > 0; left--) {
      int address = addresses++;
      add(PresetHost.Kind.DEVICE, "device" + site + left, address, lan);
      drawLink(address, 3);
    }
  }

  private void drawLink(int address, int thinOneIn) {
    if (choices.oneIn(thinOneIn)) {
      links.put(address, THIN_LINK);
      fleet.net.shape(address, THIN_LINK);
    }
  }

  /** The link of a machine while it has no fault. */
  SimNet.Uplink link(int address) {
    return links.getOrDefault(address, ReplicaNetwork.NORMAL_LINK);
  }

  PresetHost add(PresetHost.Kind kind, String name, int address, @Nullable SimLan lan) {
    boolean needsPrefix =
        fleet.hasEnrollers && kind == PresetHost.Kind.DEVICE && !name.contains("/");
    String member = needsPrefix ? PresetOwner.FACTORY_PREFIX + name : name;
    long earlier =
        fleet.hosts.stream().filter(host -> host.member.equals(member)).count();
    PresetHost host = new PresetHost(
        fleet,
        kind,
        (earlier == 0 ? member : member + "-" + earlier).replace("/", "-"),
        member,
        address,
        lan);
    fleet.hosts.add(host);
    if (lan != null) {
      fleet.net.attach(address, lan);
    }
    if (kind == PresetHost.Kind.DEVICE) {
      fleet.ledger.consumers.add(new ConsumerHistory("reader", PresetTopic.COMMANDS, host));
      fleet.ledger.consumers.add(new ConsumerHistory("table", PresetTopic.PRICES, host));
      if (fleet.hasFirmware) {
        fleet.ledger.consumers.add(new ConsumerHistory("updater", PresetTopic.FIRMWARE, host));
      }
    }
    return host;
  }

  /** A new machine of a private network at the address of an old one, with an empty disk and a new key. */
  PresetHost replace(PresetHost old, String member) {
    PresetHost host = add(old.kind, member, old.address, old.lan);
    host.groups.addAll(old.groups);
    configure(host);
    Objects.requireNonNull(fleet.owner).giveInvitation(host);
    return host;
  }

  private void configure(PresetHost host) {
    boolean isHub = host.kind == PresetHost.Kind.HUB;
    host.fileBytes = (isHub ? choices.among(2, 1) : 1) * MIB;
    host.configuration
        .set(
            "preset",
            switch (host.kind) {
              case HUB -> "hub";
              case GATEWAY -> "gateway";
              case DEVICE, OFFICE, INSTANCE -> "device";
              case STRANGER -> "peer";
            })
        .set("storage.directory", "simulated")
        .set("storage.maxBytes", (isHub ? choices.among(3, 4) : 2) + "MiB")
        .set("files.maxBytes", host.fileBytes / MIB + "MiB")
        .set("cache.maxBytes", "1MiB");
    if (fleet.owner == null) {
      configureOpen(host);
    } else if (host.kind == PresetHost.Kind.STRANGER) {
      dialDevice(host); // a member finds the device on the LAN too; another node is refused
    }
    host.note(() -> "is " + host.id().brief() + " with " + host.configuration);
  }

  /** In an open network, the presets leave addresses and retention to the user. */
  private void configureOpen(PresetHost host) {
    HostConfiguration keys = host.configuration
        .set("network.name", HostConfiguration.NETWORK)
        .set("listen.host", "0.0.0.0");
    if (host.kind == PresetHost.Kind.STRANGER) {
      dialDevice(host);
      return;
    }
    keys.setHosts(
        "peers.bootstrap",
        fleet.everyHub().filter(hub -> !hub.equals(host)).mapToInt(hub -> hub.address));
    if (host.kind == PresetHost.Kind.HUB) {
      keys.set("storage.retainAll", true);
    } else if (host.kind == PresetHost.Kind.DEVICE) {
      keys.setHosts(
          "peers.trusted",
          fleet.all(PresetHost.Kind.GATEWAY).stream()
              .filter(gateway -> Objects.equals(gateway.lan, host.lan))
              .mapToInt(gateway -> gateway.address));
    }
  }

  private void dialDevice(PresetHost stranger) {
    stranger.configuration.setHosts(
        "peers.trusted", IntStream.of(fleet.all(PresetHost.Kind.DEVICE).get(0).address));
  }
}
