package io.fencewire;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.PeerId;
import io.fencewire.service.work.RollingRestart;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Workers in JVMs of their own drain on SIGTERM. */
@Tag("process")
@SuppressWarnings("NullAway.Init")
class DrainProcessTest {
  private static final int TERMINATED = 143;

  private final Vertx vertx = Vertx.vertx();
  private final Node caller = await(Fencewire.start(vertx));
  private final List<Jvm> workers = new ArrayList<>();

  @TempDir
  private Path folder;

  @AfterEach
  void close() {
    workers.forEach(Jvm::close);
    await(vertx.close());
  }

  @Test
  void noneOfTenThousandJobsFailsOrRunsTwiceInARollingRestart() {
    RollingRestart load = new RollingRestart(vertx, caller, 10_000);
    for (int number = 0; number < RollingRestart.WORKERS; number++) {
      workers.add(start(number));
    }
    workers.forEach(worker -> worker.await("works as"));

    load.run(number -> {
      terminate(workers.get(number), load);
      workers.set(number, start(number));
      workers.get(number).await("works as");
    });

    workers.forEach(worker -> terminate(worker, load));
    load.check();
  }

  @Test
  void aJobOfSixSecondsIsFinishedAfterTheSignal() {
    Jvm worker = start(0);
    workers.add(worker);
    PeerId identity = PeerId.parse(worker.await("works as"));
    Buffer job = Buffer.buffer(WorkerProgram.LONG_JOB);
    Future<Buffer> answer =
        caller.network().request(identity, RollingRestart.TOPIC, job, Duration.ofMinutes(1));
    worker.await("begun");

    worker.terminate();

    assertThat(await(answer)).hasToString("0");
    assertThat(worker.exitCode(10)).isEqualTo(TERMINATED);
  }

  private Jvm start(int number) {
    JsonObject conf = new JsonObject()
        .put("hub", caller.address())
        .put("number", String.valueOf(number))
        .put("key", folder.resolve(number + ".key").toString());
    try {
      return Jvm.start(List.of(), WorkerProgram.class.getName(), "-conf", conf.encode());
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
  }

  private static void terminate(Jvm worker, RollingRestart load) {
    worker.terminate();
    assertThat(worker.exitCode(30)).isEqualTo(TERMINATED);
    worker.said().stream()
        .filter(line -> line.startsWith("begun "))
        .forEach(line -> load.begun(line.substring("begun ".length())));
  }
}
