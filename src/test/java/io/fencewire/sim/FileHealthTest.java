package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.FleetSchedule.onApp;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.MemoryStreams;
import io.fencewire.api.FileFetchOptions;
import io.fencewire.api.FilePublishOptions;
import io.fencewire.api.FileStatus;
import io.fencewire.api.FileTopic;
import io.fencewire.peer.RoleRights;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the health of two hubs says while files cross a slow link. */
@Tag("slow")
class FileHealthTest {
  private static final int SIZE = 4_000_000;
  private static final SimNet.Uplink SLOW = new SimNet.Uplink(30_000, 0);

  private final Silence silence = new Silence();
  private final StandbyNetwork site =
      new StandbyNetwork(new World(new SeededChoices(1), Trace.silent()), 2, true);
  private final ReplicaHost first = site.hubs.get(0);
  private final ReplicaHost second = site.hubs.get(1);

  @BeforeEach
  void start() {
    site.net.edit(draft -> draft
        .setRole(new RoleRights(StandbyNetwork.ROLE, List.of("*"), List.of(), List.of()))
        .setReads(StandbyNetwork.ROLE, List.of("*")));
    site.hubs.forEach(hub -> hub.groups = List::of);
    site.workers.forEach(worker -> worker.onStart = started -> {});
    site.net.replicas.hosts.forEach(host -> host.hasFiles = true);
    site.net.replicas.net.shape(second.address, SLOW);
    site.net.start();
    site.publish(2, false); // it names the role, which tells the hubs that they are hubs
    site.net.run(20);
  }

  @AfterEach
  void noRuleIsBroken() {
    silence.close();
    assertThat(site.world.violation()).isNull();
  }

  private <T> T call(ReplicaHost host, Function<FileTopic, Future<T>> action) {
    Future<T> result = Future.future(done -> onApp(
        host, () -> action.apply(app(host).peers().files(StandbyNetwork.TOPIC)).onComplete(done)));
    assertThat(site.net.await(result::isComplete)).isTrue();
    assertThat(result.cause()).isNull();
    return result.result();
  }

  private void publish(ReplicaHost author, int size) {
    call(
        author,
        files -> files
            .publish(
                new MemoryStreams.Source(MemoryStreams.content(size, size)),
                new FilePublishOptions())
            .future());
  }

  private List<FileStatus.State> states(ReplicaHost host) {
    return call(host, FileTopic::list).stream().map(FileStatus::state).toList();
  }

  private void replaceSecondHub() {
    second.crash(false);
    second.loseFolder();
    site.net.run(20);
    second.start();
    site.net.run(30);
  }

  @Test
  void aFileThatOnlyOneHubHasDegradesBothUntilItIsStored() {
    publish(first, SIZE);
    site.net.run(20);
    assertThat(states(second)).containsExactly(FileStatus.State.FETCHING);
    assertThat(site.net.causes(first).get("redundancy"))
        .contains("has yet to fetch the content of 1 file");

    replaceSecondHub();
    assertThat(states(second)).containsExactly(FileStatus.State.FETCHING);
    String finding = "this hub has yet to fetch the content of 1 file";
    assertThat(site.net.causes(second).get("redundancy")).startsWith(finding);
    first.crash(false);
    site.net.run(90);
    assertThat(site.net.causes(second).get("redundancy")).contains("has not compared its data");

    first.start();
    site.net.run(240);
    assertThat(states(second)).containsExactly(FileStatus.State.STORED);
    assertThat(site.net.causes(second)).isEmpty();
  }

  @Test
  void aFileThatNoHubHasDoesNotDegradeANewHub() {
    publish(second, SIZE);
    site.net.run(15);
    replaceSecondHub();
    site.net.run(90);
    assertThat(states(second)).hasSize(1).doesNotContain(FileStatus.State.STORED);
    assertThat(site.net.causes(second)).isEmpty();
  }

  @Test
  void aReaderIsStuckOnlyWhileItsOwnDownloadStalls() {
    FileFetchOptions patient = new FileFetchOptions().setTimeout(Duration.ofHours(1));
    call(
        second,
        files -> files
            .references()
            .read(
                "updater",
                message -> files
                    .fetch(message.body(), new MemoryStreams.Sink(), patient)
                    .future()));
    call(
        second,
        files -> files
            .references()
            .read("hanging", message -> Promise.<Void>promise().future()));
    publish(first, 1);
    publish(first, SIZE);
    site.net.run(90);
    assertThat(states(second)).contains(FileStatus.State.FETCHING);
    assertThat(site.net.causes(second).get("reader")).contains("hanging").doesNotContain("updater");

    first.crash(false);
    site.net.run(70);
    assertThat(site.net.causes(second).get("reader")).contains("updater");
  }
}
