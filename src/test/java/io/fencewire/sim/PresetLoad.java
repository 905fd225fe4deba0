package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** What the devices and the office of the schedule {@code presets} do by themselves: always a little, and at times a lot. */
final class PresetLoad {
  /** The topics of which this schedule draws. A device that is not busy also publishes small orders. */
  private final List<PresetTopic> topics = new ArrayList<>();

  private final PresetFleet fleet;
  private final World world;
  private final Choices choices;
  private final Set<Integer> busy = new HashSet<>();
  private long busyUntil;
  private boolean isStopped;

  PresetLoad(PresetFleet fleet, boolean hasFiles) {
    this.fleet = fleet;
    this.world = fleet.world;
    this.choices = world.choices();
    if (!hasFiles || !choices.oneIn(3)) {
      topics.add(PresetTopic.ORDERS);
      Stream.of(PresetTopic.ORDERS, PresetTopic.LOGS)
          .filter(topic -> choices.oneIn(2))
          .forEach(topics::add);
    }
    if (hasFiles) {
      topics.addAll(
          choices.oneIn(2)
              ? List.of(PresetTopic.SCANS)
              : List.of(PresetTopic.SCANS, PresetTopic.VIDEOS));
    }
  }

  /** Begins the work of each address, which a replacement continues. */
  void start() {
    fleet
        .authors()
        .forEach(host -> world.after(choices.pick(3_000) * MILLI, () -> step(host.address)));
  }

  /** For so long, one or two devices publish about as much as their stores hold. */
  void rush(long nanos) {
    List<PresetHost> devices = fleet.all(PresetHost.Kind.DEVICE);
    busy.clear();
    for (long left = choices.among(1, 1, 2); left > 0; left--) {
      PresetHost device = devices.get(choices.oneIn(2) ? choices.pick(devices.size()) : 0);
      device.note(() -> "is busy for " + nanos / SECOND + " s");
      busy.add(device.address);
    }
    busyUntil = world.now() + nanos;
  }

  /** Ends the load. Each author then makes each of its calls once more. */
  void stop() {
    isStopped = true;
    for (PresetHost author : fleet.authors()) {
      Stream.of(PublicationLedger.Action.values())
          .forEach(action -> repeat(new PublicationLedger.Call(author, action)));
    }
  }

  /** Makes a small call of this kind, unless one is open, or this author makes none. */
  void repeat(PublicationLedger.Call call) {
    PresetHost host = call.host();
    boolean isDevice = host.kind == PresetHost.Kind.DEVICE;
    host.onApplication(application -> {
      if (application.isOpen(call.action())) {
        return;
      }
      switch (call.action()) {
        case PUBLISH_MESSAGE ->
          publish(host, application, isDevice ? PresetTopic.ORDERS : PresetTopic.COMMANDS, 500, 1);
        case PUBLISH_FILE -> {
          if (isDevice && topics.contains(PresetTopic.SCANS)) {
            publish(host, application, PresetTopic.SCANS, 1_000, 1);
          } else if (!isDevice && fleet.hasFirmware) {
            publish(host, application, PresetTopic.FIRMWARE, 1_000, 1);
          }
        }
        case FLUSH -> application.flush();
        case REQUEST -> {
          if (isDevice) {
            application.request();
          }
        }
      }
    });
  }

  private void step(int address) {
    if (isStopped) {
      return;
    }
    boolean isBusy = world.now() < busyUntil && busy.contains(address);
    fleet.hosts.stream()
        .filter(host -> host.address == address)
        .forEach(host -> host.onApplication(application -> work(host, application, isBusy)));
    world.after(
        (isBusy ? 1_500 + choices.pick(2_000) : 6_000 + choices.pick(8_000)) * MILLI,
        () -> step(address));
  }

  private void work(PresetHost host, PresetApplication application, boolean isBusy) {
    if (host.kind == PresetHost.Kind.OFFICE) {
      List<PresetHost> devices = fleet.all(PresetHost.Kind.DEVICE);
      var _ = application.requestDoor(
          devices.get(choices.pick(devices.size())),
          Duration.ofMillis(choices.among(300, 2_000, 5_000)));
      publish(
          host, application, choices.oneIn(2) ? PresetTopic.PRICES : PresetTopic.COMMANDS, 200, 1);
      if (fleet.hasFirmware && choices.oneIn(3)) {
        publish(
            host,
            application,
            PresetTopic.FIRMWARE,
            (int) choices.among(20_000, 150_000, 150_000),
            1);
      }
      return;
    }
    PresetTopic topic = topics.get(choices.pick(topics.size()));
    if (!isBusy) {
      publish(host, application, PresetTopic.ORDERS, 500, 1);
    }
    if (isBusy || (topic != PresetTopic.ORDERS && choices.oneIn(2))) {
      int size = (int)
          (topic.hasFiles
              ? choices.among(20_000, 150_000, 300_000, 400_000)
              : choices.among(60_000, 30_000, 100_000));
      publish(
          host, application, topic, isBusy ? size : size / 20, isBusy && !topic.hasFiles ? 6 : 1);
    }
    if (choices.oneIn(isBusy ? 8 : 2)) {
      application.request();
    }
    if (choices.oneIn(isBusy ? 8 : 4)) {
      application.flush();
    }
  }

  /** Publishes one after the other, until one fails. */
  private void publish(
      PresetHost host, PresetApplication application, PresetTopic topic, int size, int count) {
    boolean isPoison = topic == PresetTopic.ORDERS && size < 1_000 && choices.oneIn(30);
    Publication item = fleet.ledger.create(host, topic, size, isPoison, world.now());
    application.publish(item, count == 1 && choices.oneIn(6)).onSuccess(accepted -> {
      if (count > 1) {
        application.run(() -> publish(host, application, topic, size, count - 1));
      }
    });
  }
}
