package io.fencewire.service.devices;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.SingleTimer;
import io.fencewire.bus.message.StoreMessage;
import io.fencewire.monitor.DegradationProbe;
import io.fencewire.monitor.PartClient;
import io.fencewire.peer.Direction;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.Role;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects a device's reports, and sends them when its {@link ReportSchedule} says so. To be used on one context. */
final class StatusReporter {
  private static final Logger LOG = LoggerFactory.getLogger(StatusReporter.class);
  private static final long POLL_MILLIS = 15_000;

  /** The hubs of a new uplink are known by then. */
  private static final long CONNECT_MILLIS = 500;

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final String VERSION = Objects.requireNonNullElse(
      StatusReporter.class.getPackage().getImplementationVersion(), "development");

  private final Vertx vertx;
  private final NodeBus bus;
  private final HubFinder hubs;
  private final boolean isLasting;
  private final BooleanSupplier isDevice;
  private final ReportSchedule schedule = new ReportSchedule();
  private final SingleTimer timer;
  private boolean isBusy;
  private long connections;

  StatusReporter(Vertx vertx, HubFinder hubs, boolean isLasting, BooleanSupplier isDevice) {
    this.vertx = vertx;
    this.bus = hubs.bus();
    this.hubs = hubs;
    this.isLasting = isLasting;
    this.isDevice = isDevice;
    this.timer = new SingleTimer(vertx);
  }

  void start() {
    hubs.network().onEvent(event -> {
      if (event instanceof PeerEvent.Connected up
          && !up.connection().isRelayed()
          && up.connection().direction() == Direction.OUTBOUND) {
        connections++;
        schedule.connected();
        timer.arm(CONNECT_MILLIS, this::poll);
      }
    });
    vertx.setPeriodic(POLL_MILLIS, due -> poll());
  }

  /** The day goes on while the machine sleeps. */
  private long now() {
    return RuntimeEnvironment.of(vertx).elapsedNanos() / 1_000_000;
  }

  private void poll() {
    if (isBusy || !schedule.mayReport(now()) || !isDevice.getAsBoolean()) {
      return;
    }
    isBusy = true;
    (schedule.isRefused() ? hubs.find().onSuccess(schedule::hubsFound) : Future.succeededFuture())
        .compose(found -> collect())
        .compose(report -> schedule.isDue(report, now()) ? send(report) : Future.succeededFuture())
        .onComplete(end -> {
          isBusy = false;
          if (end.failed()) {
            LOG.debug(
                "{}: no hub has this node's report; it is retried: {}",
                bus.addresses().node(),
                end.cause().toString());
            timer.arm(schedule.failed(now()), this::poll);
          }
        });
  }

  private Future<DeviceReport> collect() {
    return bus.askHere(
            bus.addresses().role(Role.GOSSIP),
            new StoreMessage.ListWaits(),
            PartClient.ANSWER_MILLIS,
            StoreMessage.WaitList.class)
        .compose(waits -> DegradationProbe.causes(bus)
            .map(causes -> DeviceReport.of(isLasting, VERSION, waits.rules(), causes)));
  }

  private Future<Void> send(DeviceReport report) {
    long before = connections;
    return hubs.ask(Buffer.buffer(DeviceCodec.encode(report)), TIMEOUT).map(reply -> {
      if (reply.isPresent()) {
        schedule.sent(report, now());
      } else {
        timer.arm(schedule.refused(report, now()), this::poll);
      }
      if (connections != before) {
        schedule.connected();
      }
      return null;
    });
  }
}
