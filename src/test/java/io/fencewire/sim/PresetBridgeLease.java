package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static io.fencewire.sim.SimVertx.proxy;

import io.fencewire.mqtt.LeaseFixture;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.SharedData;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A part of the schedule {@code presets}: three JVMs of a gateway claim the lease of its MQTT bridge each second. They die,
 * stop and freeze, and the cluster's map loses its entry, as after a split. It checks PR36.
 */
final class PresetBridgeLease {
  /** A lease lasts 10 s. The rest is for the next claims. */
  private static final long EXPIRY_NANOS = 14 * SECOND;

  private static final long HANDOVER_NANOS = 4 * SECOND;

  private final World world;
  private final Choices choices;
  private final List<Claimant> running = new ArrayList<>();
  private int started;
  private long settledAt = HANDOVER_NANOS;
  private @Nullable Claimant holder;

  // The only entry of the cluster's map.
  private @Nullable Object entry;
  private long expiresAt;

  PresetBridgeLease(World world) {
    this.world = world;
    this.choices = world.choices();
  }

  void run() {
    for (int step = 0; step < 6 && world.violation() == null; step++) {
      while (running.size() < 3) {
        Claimant claimant = new Claimant(started++);
        running.add(claimant);
        world.after(choices.pick(1_000) * MILLI, claimant::tick);
      }
      long end = world.now() + choices.among(1, 8, 30, 45) * SECOND + choices.pick(1_000) * MILLI;
      while (world.now() < end && world.violation() == null) {
        world.runUntil(Math.min(end, world.now() + 250 * MILLI));
        check();
      }
      inject();
    }
  }

  /** Most faults hit the holder. */
  private void inject() {
    Claimant target =
        holder == null || choices.oneIn(4) ? running.get(choices.pick(running.size())) : holder;
    long settling = EXPIRY_NANOS;
    switch (choices.pick(4)) {
      case 0 -> {
        world.note(762, () -> target + " dies");
        running.remove(target);
        target.frozenUntil = Long.MAX_VALUE;
      }
      case 1 -> {
        world.note(762, () -> target + " stops");
        running.remove(target);
        target.step.transform(ended -> target.lease.release()).onFailure(this::crashed);
        settling = HANDOVER_NANOS;
      }
      case 2 -> {
        long pause = choices.among(3, 11, 25) * SECOND;
        world.note(762, () -> target + " freezes for " + pause / SECOND + " s");
        target.frozenUntil = Math.max(target.frozenUntil, world.now() + pause);
        settling = pause + EXPIRY_NANOS;
      }
      default -> {
        world.note(762, () -> "the map loses the lease");
        entry = null;
        settling = HANDOVER_NANOS;
      }
    }
    settledAt = Math.max(settledAt, world.now() + settling);
    holder = null;
  }

  private void check() {
    if (world.now() < settledAt) {
      return;
    }
    List<Claimant> holders = running.stream().filter(one -> one.hasLease).toList();
    if (holders.size() != 1 || (holder != null && !holders.contains(holder))) {
      world.fail("PR36", "the bridge runs in " + holders + ", and before in " + holder);
    } else {
      holder = holders.get(0);
    }
  }

  private void crashed(Throwable problem) {
    world.fail("crash", "a call for the lease fails: " + problem);
  }

  private @Nullable Object applyToMap(String method, Object[] arguments) {
    Object present = world.now() < expiresAt ? entry : null;
    return switch (method) {
      case "put", "putIfAbsent" -> {
        if (present == null || method.equals("put")) {
          entry = arguments[1];
          expiresAt = world.now() + (Long) arguments[2] * MILLI;
          yield null;
        }
        yield present;
      }
      case "removeIfPresent" -> {
        boolean isOwn = arguments[1].equals(present);
        entry = isOwn ? null : entry;
        yield isOwn;
      }
      default -> throw new UnsupportedOperationException("AsyncMap." + method);
    };
  }

  /** One JVM, which claims as {@code BridgeLeaseVerticle} does. */
  private final class Claimant {
    private final int number;
    private final LeaseFixture lease;
    private Future<?> step = Future.succeededFuture();
    private long frozenUntil;
    private boolean hasLease;

    private Claimant(int number) {
      this.number = number;
      Object map = proxy(AsyncMap.class, (self, method, args) -> call(method.getName(), args));
      SharedData data =
          proxy(SharedData.class, (self, method, args) -> Future.succeededFuture(map));
      this.lease = new LeaseFixture(proxy(
          Vertx.class,
          (self, method, args) -> method.getName().equals("isClustered") ? true : data));
    }

    private void tick() {
      if (running.contains(this)) {
        if (step.isComplete() && world.now() >= frozenUntil) {
          step = lease
              .claim()
              .onComplete(isHolder -> hasLease = isHolder, PresetBridgeLease.this::crashed);
        }
        world.after(SECOND, this::tick);
      }
    }

    private Future<@Nullable Object> call(String method, Object[] arguments) {
      Promise<@Nullable Object> reply = Promise.promise();
      travel(() -> {
        Object result = applyToMap(method, arguments);
        travel(() -> reply.complete(result));
      });
      return reply.future();
    }

    /** A frozen JVM sends and receives nothing, so its request may be carried out long after it was decided. */
    private void travel(Runnable arrival) {
      world.after(choices.among(1, 20, 200) * MILLI, () -> whenAwake(arrival));
    }

    private void whenAwake(Runnable task) {
      if (world.now() >= frozenUntil) {
        task.run();
      } else if (frozenUntil != Long.MAX_VALUE) {
        world.after(frozenUntil - world.now(), () -> whenAwake(task));
      }
    }

    @Override
    public String toString() {
      return "jvm" + number;
    }
  }
}
