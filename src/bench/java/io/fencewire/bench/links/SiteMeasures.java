package io.fencewire.bench.links;

import static io.fencewire.bench.links.AccessLinks.HOME;
import static io.fencewire.bench.links.AccessLinks.PLAIN;
import static io.fencewire.bench.links.AccessLinks.PUBLIC;
import static io.fencewire.bench.links.LinkDirection.DOWN;
import static io.fencewire.bench.links.LinkSettings.TIMEOUT;
import static io.fencewire.bench.links.MeasureClock.now;
import static io.fencewire.bench.links.MeasureClock.require;
import static io.fencewire.bench.links.MeasureClock.until;

import io.fencewire.Node;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** The measure of a site: two devices behind a gateway. */
final class SiteMeasures {
  private static final String TOPIC = "firmware";
  private static final int MESSAGE_KILOBYTES = 100;

  private SiteMeasures() {}

  /** A hub publishes 20 MB, which both devices read. */
  static void firmware(MeasureRun run) throws Exception {
    Node hub = run.nodes
        .startPublic(1, options -> options.set("storage.directory", run.newPath()))
        .get(0);
    Node gateway = run.nodes.joinHome(
        HOME,
        options -> options.set("gossip.gateway", true).set("storage.directory", run.newPath()));
    List<LatencyRecorder> devices =
        List.of(startDevice(run, gateway, 1), startDevice(run, gateway, 2));
    int count = LinkSettings.kilobytes(20_000) / MESSAGE_KILOBYTES;
    long bytes = 1000L * MESSAGE_KILOBYTES * count;
    long before = run.links.bytes(HOME, DOWN);
    Thread baseline = run.sockets.transfer(PUBLIC, PLAIN, bytes);
    double start = now();
    run.traffic.publishAll(hub, TOPIC, count, i -> TrafficGenerator.body(1000 * MESSAGE_KILOBYTES));
    run.ours.put(
        "s",
        now()
            - start
            + until(TIMEOUT, () -> devices.stream().allMatch(one -> one.size() >= count)));
    run.ours.put("missing", devices.stream().mapToInt(one -> count - one.size()).sum());
    run.links.awaitQuiet();
    run.ours.put("wire_ratio", (run.links.bytes(HOME, DOWN) - before) / (double) bytes);
    baseline.join();
  }

  private static LatencyRecorder startDevice(MeasureRun run, Node gateway, int number) {
    Node device = run.nodes.startHome(
        HOME,
        options -> options
            .setListen(run.links.lanIp(number), 0)
            .setBootstrap(gateway.address())
            .set("gossip.edge", true)
            .set("storage.directory", run.newPath()));
    LatencyRecorder received = new LatencyRecorder();
    AtomicBoolean isCaughtUp = new AtomicBoolean();
    run.traffic.listen(
        device.network().replay(TOPIC).caughtUpHandler(done -> isCaughtUp.set(true)), received);
    require(TIMEOUT, isCaughtUp::get, "a device is not caught up");
    return received;
  }
}
