package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.api.Envelope;
import io.fencewire.api.NotStoredException;
import io.fencewire.mqtt.InboundFixture;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.EnvelopeFormat;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A part of the schedule {@code presets}: a device runs the inbound half of the MQTT bridge, for a model of a broker that repeats what
 * is not acknowledged. The device is killed, its disk fails, and its outbox fills up. It checks PR33 to PR35.
 */
final class PresetSensors {
  private static final int WINDOW = 24;

  private final World world;
  private final Choices choices;
  private final PresetFleet fleet;
  private final PresetHost hub;
  private final PresetHost device;
  private final String topic;
  private final BitSet stored = new BitSet();
  private final BitSet atHub = new BitSet();
  private @Nullable PresetApplication application;
  private @Nullable InboundFixture bridge;
  // The sensor numbers its messages from 0.
  private int produced;
  private int sent;
  private int acknowledged;
  private int published;
  private int connection;
  private boolean isProducing = true;

  PresetSensors(World world) {
    this.world = world;
    this.choices = world.choices();
    this.fleet = new PresetFleet(world, true);
    PresetLayout layout = new PresetLayout(fleet);
    this.hub = layout.add(PresetHost.Kind.HUB, "hub0", 0, null);
    layout.addHidden(PresetHost.Kind.OFFICE, "office", null);
    this.device = layout.addHidden(PresetHost.Kind.DEVICE, "site", null);
    this.topic = PresetTopic.LOGS.of(device.member);
    layout.configureAll();
    hub.configuration.set("storage.maxBytes", "64MiB");
    // The outbox may release a message before the bridge acknowledges it, so a later look at the
    // disk could miss it.
    device.disk.folder.onStored(batch -> addSerials(batch, stored));
  }

  void run() {
    hub.start();
    device.start();
    pass(10);
    tick();
    for (int faults = 0; faults < 6 && world.violation() == null; faults++) {
      world.runUntil(world.now() + choices.pick(3_000) * MILLI);
      fault();
    }
    isProducing = false;
    for (int round = 0; round < 60 && !isDone(); round++) {
      pass(2);
    }
    if (!isDone() && world.violation() == null) {
      world.fail(
          "PR35",
          "of a sensor's " + produced + " messages, " + acknowledged
              + " are acknowledged, and the hub lacks number " + atHub.nextClearBit(0));
    }
  }

  private void pass(long seconds) {
    world.runUntil(world.now() + seconds * SECOND);
  }

  private void fault() {
    switch (choices.pick(6)) {
      case 0 -> {
        device.kill(choices.oneIn(2));
        pass(1);
        device.start();
      }
      case 1, 2 -> {
        device.fillDisk(true);
        pass(choices.among(2, 8));
        device.fillDisk(false);
      }
      case 3 -> {
        device.hangDisk(true);
        pass(choices.among(2, 8));
        device.hangDisk(false);
      }
      case 4 -> {
        fleet.net.cut(device.address, hub.address, true);
        produced += 80; // more than the outbox holds
        pass(choices.among(5, 15));
        if (choices.oneIn(2)) {
          reconnect();
        }
        fleet.net.cut(device.address, hub.address, false);
      }
      default -> reconnect();
    }
  }

  private boolean isDone() {
    hub.disk.folder.records().forEach(record -> addSerials(record.batch(), atHub));
    return acknowledged == produced && atHub.nextClearBit(0) >= produced;
  }

  private void tick() {
    PresetApplication running = device.application();
    if (running != null && !running.equals(application)) {
      application = running;
      bridge = new InboundFixture(
          batch -> publish(running, batch), running::run, () -> world.now() / MILLI);
      reconnect();
    }
    produced += isProducing ? choices.pick(4) : 0;
    onBridge(InboundFixture::tick);
    send();
    world.after(SECOND, this::tick);
  }

  private void onBridge(Consumer<InboundFixture> action) {
    InboundFixture target = bridge;
    if (application != null && target != null) {
      application.run(() -> action.accept(target));
    }
  }

  private void reconnect() {
    connection++;
    sent = acknowledged;
    onBridge(InboundFixture::reconnect);
  }

  /** Sizes differ, so that a full outbox could take a later message. */
  private void send() {
    for (int sender = connection; sent < produced && sent - acknowledged < WINDOW; sent++) {
      int serial = sent;
      Buffer body = Buffer.buffer(new byte[serial % 3 == 0 ? 100 : 40_000]).setInt(0, serial);
      onBridge(target -> target.receive(body, () -> acknowledge(sender, serial)));
    }
  }

  /** PR33: the bridge acknowledges in order, and only what it has fsynced. */
  private void acknowledge(int sender, int serial) {
    if (!stored.get(serial)) {
      world.fail(
          "PR33", "the bridge acknowledges message " + serial + ", which its disk has never had");
    }
    if (sender == connection) {
      if (serial != acknowledged++) {
        world.fail("PR33", "the bridge acknowledges message " + serial + " out of order");
      }
      world.after(MILLI, this::send);
    }
  }

  private void addSerials(Batch batch, BitSet found) {
    if (batch.topic().equals(topic)) {
      batch.messages().stream()
          .map(Bytes::unwrap)
          .forEach(body -> found.set(ByteBuffer.wrap(EnvelopeFormat.strip(body)).getInt()));
    }
  }

  /** PR34: no message is published for the first time before an earlier one. */
  private List<Future<MessageId>> publish(PresetApplication running, List<Envelope<Buffer>> batch) {
    List<Future<MessageId>> results = running.peers.topic(topic).withHeaders().publishAll(batch);
    Future.join(results).onComplete(all -> {
      for (int i = 0; i < batch.size(); i++) {
        int serial = batch.get(i).value().getInt(0);
        if (results.get(i).succeeded() || results.get(i).cause() instanceof NotStoredException) {
          if (serial > Math.max(published, acknowledged)) {
            world.fail(
                "PR34", "the bridge publishes message " + serial + " before message " + published);
          }
          published = Math.max(published, serial + 1);
        }
      }
    });
    return results;
  }
}
