package io.fencewire.browser;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.IdleNode;
import io.fencewire.NodeVerticle;
import io.fencewire.RawPeer;
import io.fencewire.app.admin.AdminVerticle;
import io.fencewire.heartbeat.HeartbeatOptions;
import io.fencewire.options.AdminOptions;
import io.fencewire.peer.ListenAddress;
import io.fencewire.server.ServerOptions;
import io.fencewire.service.presence.PeerRecorder;
import io.fencewire.service.presence.WitnessVerticle;
import io.fencewire.storm.PausePeer;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The page of a node with 1,000 peers, each pinged every second, some of which go and come: how long
 * it holds the browser up, and how even its frames are. The bounds are wide, for busy machines;
 * what was measured is printed.
 */
@Tag("browser")
class ManyPeersBrowserTest {
  private static final int PEERS = 1_000;
  private static final int SECONDS = 20;
  private static final int REPLACED = 40;

  /** What keeps the page from answering for longer is felt as a jerk. */
  private static final double TASK_MILLIS_MAX = 500;

  /** More of the time than that, and nothing else on the page gets its turn. */
  private static final double BUSY_SHARE_MAX = 0.5;

  private final Vertx vertx = Vertx.vertx();
  private final List<PausePeer> peers = new ArrayList<>();
  private final Browser browser = new Browser();

  @AfterEach
  void stop() throws IOException {
    browser.close();
    for (PausePeer peer : peers) {
      peer.close();
    }
    await(vertx.close());
  }

  @Test
  void aThousandPeersDoNotMakeItJerk() throws IOException {
    ListenAddress node = node();
    for (int number = 0; number < PEERS; number++) {
      peers.add(PausePeer.connect(node, number));
    }
    AdminVerticle admin = new AdminVerticle(AdminOptions.at(0), List.of("hub"), new JsonObject());
    await(vertx.deployVerticle(admin));
    browser.open("http://127.0.0.1:" + admin.port() + "/", 1280, 900);
    browser.until("document.querySelectorAll('#connections td svg').length === 100");
    browser.click("#presence-watch");
    browser.until(
        "document.getElementById('presence-counts').textContent.startsWith('1,001 online')");

    browser.value(METER);
    for (int number = 0; number < REPLACED; number++) {
      peers.get(number).close();
      peers.set(number, PausePeer.connect(node, PEERS + number));
    }
    Object measured = browser.result("meter(" + SECONDS + ")");

    Map<?, ?> figures = (Map<?, ?>) measured;
    System.out.printf(
        "%d peers for %d s: %s long tasks, the longest %s ms, %s %% of the time; a frame in the"
            + " middle after %s ms, 99 of 100 within %s ms%n",
        PEERS,
        SECONDS,
        figures.get("tasks"),
        figures.get("longest"),
        figures.get("busy"),
        figures.get("median"),
        figures.get("p99"));
    assertThat(number(figures, "longest")).as("%s", figures).isLessThan(TASK_MILLIS_MAX);
    assertThat(number(figures, "busy") / 100).as("%s", figures).isLessThan(BUSY_SHARE_MAX);
    assertThat(number(figures, "pictures")).as("it goes on").isGreaterThan(SECONDS / 2.0);

    browser.value("document.getElementById('presence-filter').value = 'Offline'");
    browser.until("document.querySelectorAll('#presence tbody tr').length === " + REPLACED);
    browser.value(
        "document.getElementById('connections-filter').value = document.querySelector('#connections td').textContent");
    browser.until(
        "document.getElementById('connections-note').textContent.includes('matches 1 of 1,000')");
    assertThat(browser.complaints()).isEmpty();
  }

  private static double number(Map<?, ?> figures, String name) {
    return ((Number) figures.get(name)).doubleValue();
  }

  private ListenAddress node() {
    ServerOptions server = ServerOptions.at(new ListenAddress("127.0.0.1", 0))
        .withInbound(2 * PEERS)
        .withAdmission(new ServerOptions.AdmissionLimits(PEERS, PEERS, Duration.ofSeconds(1)));
    NodeVerticle node = new NodeVerticle(
        IdleNode.options("hub", server, new HeartbeatOptions(Duration.ofSeconds(1), 0.2)),
        RawPeer.identity(1));
    await(vertx.deployVerticle(node));
    await(
        vertx.deployVerticle(new WitnessVerticle("hub", node.identity(), new PeerRecorder("hub"))));
    return node.listening();
  }

  /** Long tasks are those above 50 ms, as the browser has it; frames are those it draws for us. */
  private static final String METER = """
      window.meter = seconds => new Promise(done => {
        const tasks = [];
        new PerformanceObserver(list => list.getEntries().forEach(task => tasks.push(task.duration)))
          .observe({ type: 'longtask' });
        let pictures = 0;
        new MutationObserver(changes => { pictures++; })
          .observe(document.getElementById('connections'), { subtree: true, childList: true });
        const gaps = [];
        const start = performance.now();
        let last = start;
        requestAnimationFrame(function frame(now) {
          gaps.push(now - last);
          last = now;
          if (now - start < seconds * 1000) {
            requestAnimationFrame(frame);
            return;
          }
          gaps.sort((a, b) => a - b);
          const sum = tasks.reduce((total, task) => total + task, 0);
          done({
            tasks: tasks.length,
            longest: Math.round(Math.max(0, ...tasks)),
            busy: Math.round(sum / (now - start) * 100),
            median: Math.round(gaps[gaps.length >> 1]),
            p99: Math.round(gaps[Math.floor(gaps.length * 0.99)]),
            pictures,
          });
        });
      })""";
}
