package io.fencewire.sim;

import static io.fencewire.sim.FileMembership.DOWN;
import static io.fencewire.sim.FileMembership.UP;
import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.api.FileReference;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.sim.FileNetwork.Fetch;
import io.fencewire.sim.FileNetwork.Sample;
import io.fencewire.storage.file.StorageDirectory;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Files go down to a site and up from it, under faults. docs/internals/testing.md states the rules, FI1 to FI10. */
public final class FileSchedule implements Schedule {
  @Override
  public String name() {
    return "files";
  }

  @Override
  public @Nullable Violation run(Choices choices, Trace trace) {
    World world = new World(choices, trace);
    Run run = new Run(new FileNetwork(world));
    for (Runnable step : List.<Runnable>of(
        run.files::startAll,
        run::rollOut,
        run::upload,
        run::crowd,
        run::resume,
        run::probe,
        run::revoke,
        run::faults, // a full disk may evict the firmware, which the steps before need
        run::expire)) {
      if (world.violation() == null) {
        step.run();
      }
    }
    return world.violation();
  }

  private static final class Run {
    private static final int CHUNK = 120 * 1024;
    private static final int LARGE = 5_000_000;

    private final FileNetwork files;
    private final World world;
    private final Choices choices;
    private final ReplicaHost hub;
    private final ReplicaHost device;
    private @Nullable Sample firmware;

    private Run(FileNetwork files) {
      this.files = files;
      this.world = files.world;
      this.choices = world.choices();
      this.hub = files.hubs.get(0);
      this.device = files.devices.get(0);
    }

    /** Publishes with copies, and cuts the power of the hubs or of the author as soon as that has succeeded. */
    private @Nullable Sample publishAndLeave(ReplicaHost author, String topic, int size) {
      Sample file =
          files.await("FI3", "the publish of " + author, files.publish(author, topic, size));
      if (file == null) {
        return null;
      }
      boolean cutsHubs = choices.oneIn(3);
      author.crash(true);
      for (ReplicaHost one : files.hubs) {
        if (cutsHubs) {
          one.crash(true);
          one.start();
        }
        files.require(
            "FI3",
            files.contentFile(one, file) != null,
            one + " has confirmed a copy that it lacks");
      }
      files.run(cutsHubs ? 40 : 2);
      return file;
    }

    /** All devices fetch at once, and one of them may lose its power. */
    private void rollOut() {
      firmware = publishAndLeave(files.backend, DOWN, LARGE);
      if (firmware == null) {
        return;
      }
      long before = files.served(files.hubs);
      List<Fetch> fetches = new ArrayList<>();
      for (ReplicaHost one : files.devices) {
        fetches.add(files.fetch(one, firmware));
        world.runUntil(world.now() + choices.among(0, 20, 300) * MILLI);
      }
      boolean isOneLost = choices.oneIn(3);
      if (isOneLost) {
        files.run(1);
        fetches.remove(1).host().crash(choices.oneIn(2));
      }
      files.awaitAll("FI2", fetches);
      double ratio = (double) (files.served(files.hubs) - before) / LARGE;
      world.note(760, () -> "the uplink has carried the file " + ratio + " times");
      files.require(
          "FI4",
          ratio <= (isOneLost ? 1.5 : 1.2),
          "the uplink has carried the file " + ratio + " times");
      files.startAll();
    }

    /** A device's archive reaches the backend, though the device is gone. */
    private void upload() {
      ReplicaHost author = files.devices.get(choices.pick(files.devices.size()));
      Sample archive =
          publishAndLeave(author, UP, (int) choices.among(0, 1, CHUNK, CHUNK + 1, 900_000));
      if (archive != null) {
        files.awaitAll("FI2", List.of(files.fetch(files.backend, archive)));
        files.startAll();
      }
    }

    /** Many fetches at once share the link with a request whose reply is too long to overtake them. */
    private void crowd() {
      List<Sample> many = new ArrayList<>();
      for (int left = 20; left > 0 && world.violation() == null; left--) {
        many.add(files.await("FI3", "a publish", files.publish(files.backend, DOWN, 100_000)));
      }
      if (world.violation() != null) {
        return;
      }
      ReplicaHost near = files.hubs.get(files.hubs.size() - 1);
      ReplicaHost caller = Objects.requireNonNullElse(files.gateway, device);
      files.await(
          "crash",
          "a handler",
          files.call(
              near,
              peers -> peers.handle(
                  "stock", request -> Future.succeededFuture(Buffer.buffer(new byte[5_000])))));
      List<Fetch> fetches = many.stream().map(file -> files.fetch(device, file)).toList();
      long waitedNanos = 0;
      for (int left = 4; left > 0; left--) {
        world.runUntil(world.now() + 300 * MILLI);
        long sentAt = world.now();
        files.await(
            "FI10",
            "a request",
            files.call(
                caller, peers -> peers.request(SiteNetwork.id(near), "stock", Buffer.buffer())));
        waitedNanos += world.now() - sentAt;
      }
      // One reply may wait for a window that a probe of the RTT has cut, so the mean counts.
      long meanMillis = waitedNanos / 4 / MILLI;
      files.require(
          "FI10",
          meanMillis < 500,
          "requests beside downloads took " + meanMillis + " ms on average");
      files.awaitAll("FI2", fetches);
    }

    private void resume() {
      Sample file = files.await("FI3", "a publish", files.publish(files.backend, DOWN, LARGE));
      if (file == null) {
        return;
      }
      Fetch first = files.fetch(device, file);
      files.runUntil(() -> first.sink().size() > LARGE / 2, 60);
      int written = first.sink().size();
      device.crash(false);
      files.check(first);
      files.startAll();
      files.awaitAll("FI2", List.of(files.fetch(device, file)));
      long again = files.usage(device).fetchedBytes();
      files.require(
          "FI5",
          again <= LARGE - written,
          "after " + written + " bytes and a crash, it has fetched " + again);
    }

    /** Under faults a fetch may fail. Afterwards it must succeed, because the author has an intact copy. */
    private void faults() {
      Sample file = files.await("FI3", "a publish", files.publish(files.backend, DOWN, 1_500_000));
      if (file == null) {
        return;
      }
      Map<Fetch, ReplicaApp> fetches = new LinkedHashMap<>();
      List<Future<Sample>> uploads = new ArrayList<>();
      for (int left = 8; left > 0 && world.violation() == null; left--) {
        fault(file);
        ReplicaHost one = files.devices.get(choices.pick(files.devices.size()));
        if (one.app() != null && choices.oneIn(4)) {
          uploads.add(files.publish(one, UP, 600_000));
        } else if (one.app() != null) {
          fetches.put(files.fetch(one, file), one.app());
        }
        world.runUntil(world.now() + choices.among(5, 100, 700, 4_000) * MILLI);
      }
      files.network.hosts.forEach(host -> host.folder.resize(Long.MAX_VALUE));
      files.startAll();
      files.runUntil(
          () -> fetches.keySet().stream().allMatch(one -> hasEnded(one, fetches.get(one))), 200);
      fetches.forEach((fetch, app) -> {
        files.require("FI1", hasEnded(fetch, app), "the fetch of " + fetch.host() + " never ends");
        files.check(fetch);
      });
      files.run(40);
      files.awaitAll(
          "FI2", files.devices.stream().map(one -> files.fetch(one, file)).toList());
      for (Future<Sample> upload : uploads) {
        if (upload.succeeded()) {
          files.awaitAll("FI3", List.of(files.fetch(files.backend, upload.result())));
        }
      }
    }

    private static boolean hasEnded(Fetch fetch, @Nullable ReplicaApp app) {
      return fetch.result().isComplete() || fetch.host().app() != app;
    }

    private void fault(Sample file) {
      List<ReplicaHost> hosts = files.network.hosts.stream()
          .filter(host -> !host.equals(files.backend) && !host.equals(files.outsider))
          .toList();
      ReplicaHost victim = hosts.get(choices.pick(hosts.size()));
      switch (choices.pick(5)) {
        case 0, 1 -> files.corrupt(choices.oneIn(2) ? hub : victim, file, choices.oneIn(4));
        case 2 -> {
          StorageDirectory disk = victim.folder.mount();
          victim.folder.resize(Long.MAX_VALUE);
          victim.note(() -> "its disk is nearly full");
          victim.folder.resize(
              Long.MAX_VALUE - disk.freeBytes() + choices.among(50_000, 1_200_000));
        }
        case 3 -> {
          if (victim.app() != null) {
            victim.crash(choices.oneIn(2));
            world.after(choices.among(1, 20) * SECOND, victim::start);
          }
        }
        default -> {
          if (victim.app() != null) {
            victim.freeze(choices.among(1, 8, 25) * SECOND);
          }
        }
      }
    }

    /** A node without the read right knows a hash. */
    private void probe() {
      if (files.members == null) {
        return;
      }
      FileReference known = Objects.requireNonNull(firmware).reference();
      Bytes root = Bytes.parse(known.hash());
      Buffer allowed = files.await(
          "FI6", "a reader's request", files.readIndex(files.backend, hub, DOWN, known, root));
      files.require(
          "FI6",
          allowed != null && allowed.length() == 33 && allowed.getByte(0) == 2,
          "a reader is refused");
      for (String topic : List.of(DOWN, "other")) {
        Buffer stored = files.await(
            "FI6", "a request", files.readIndex(files.outsider, hub, topic, known, root));
        Buffer absent = files.await(
            "FI6",
            "a request",
            files.readIndex(files.outsider, hub, topic, known, Bytes.wrap(new byte[32])));
        files.require(
            "FI6",
            Objects.equals(stored, absent),
            "the outsider can tell that a file exists, with the topic " + topic);
      }
      files.await(
          "FI3",
          "the publish on a topic that the author may not read",
          files.publish(files.outsider, UP, 200_000));
    }

    /** The owner takes the backend's right, and gives it back while the backend is off. */
    private void revoke() {
      if (files.members == null) {
        return;
      }
      Sample file = Objects.requireNonNull(firmware);
      files.backend.crash(false);
      files.setBackendRight(false);
      List<Fetch> fetches = Stream.concat(files.devices.stream(), Stream.of(hub))
          .map(one -> files.fetch(one, file))
          .toList();
      Buffer served = files.await(
          "FI7",
          "a request",
          files.readIndex(
              files.hubs.size() > 1 ? files.hubs.get(1) : device,
              hub,
              DOWN,
              file.reference(),
              Bytes.parse(file.reference().hash())));
      files.require("FI7", served != null && served.getByte(0) == 0, "a hub serves a revoked file");
      files.runUntil(() -> fetches.stream().allMatch(one -> one.result().isComplete()), 100);
      fetches.forEach(one -> files.require(
          "FI7",
          one.result().failed() && one.sink().size() == 0,
          one.host() + " reads a revoked file"));
      files.run(choices.among(10, 10, 660));
      files.setBackendRight(true);
      files.awaitAll(
          "FI7", files.devices.stream().map(one -> files.fetch(one, file)).toList());
      files.require(
          "FI7", files.contentFile(hub, file) != null, "the revocation has deleted the content");
      files.startAll();
    }

    private void expire() {
      Sample file = files.await("FI3", "a publish", files.publish(files.backend, DOWN, 200_000));
      if (file == null) {
        return;
      }
      long half = FileNetwork.KEEP_FOR.toSeconds() / 2;
      files.run(half);
      files.require(
          "FI8",
          files.contentFile(hub, file) != null,
          "the hub has deleted content whose message it stores");
      files.run(half + 200);
      for (ReplicaHost host : files.network.hosts) {
        files.require(
            "FI9",
            files.blobFiles(host).isEmpty() && files.usage(host).usedBytes() == 0,
            host + " still has " + files.blobFiles(host));
      }
    }
  }
}
