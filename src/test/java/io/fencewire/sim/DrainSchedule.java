package io.fencewire.sim;

import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.PeerRequest;
import io.fencewire.api.PeerRequestOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Workers are cancelled, undeployed and stopped, one after the other, under jobs that are not
 * repeatable. W1: no job fails. W2: no job runs twice. W3: a drain ends only after its running jobs,
 * and none begins after it. W4: all jobs of an undeployed caller run.
 */
public final class DrainSchedule implements Schedule {
  private static final long MILLI = SimNet.MILLI;
  private static final long SECOND = 1_000 * MILLI;
  private static final String TOPIC = "resize";
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** How the caller is connected to the workers. */
  private enum Route {
    PEER,
    ON_DEMAND,
    RELAY
  }

  private enum Stop {
    NODE,
    CANCEL,
    UNDEPLOY
  }

  @Override
  public String name() {
    return "drain";
  }

  @Override
  public @Nullable Violation run(Choices choices, Trace trace) {
    World world = new World(choices, trace);
    new Run(world).run();
    return world.violation();
  }

  /** Host 0 is the hub, and the caller of peers. Host 1 is any other caller. The rest are workers. */
  private static final class Run {
    private final World world;
    private final Choices choices;
    private final SimNet net;
    private final Route route;
    private final Worker[] workers;
    private final Set<String> begun = new HashSet<>();
    private long starts;
    private int asked;
    private int open;
    private boolean isRolled;

    private Run(World world) {
      this.world = world;
      this.choices = world.choices();
      this.route = Route.values()[choices.pick(Route.values().length)];
      this.workers = new Worker[1 + choices.pick(3)];
      this.net = new SimNet(world, new Weather(world), 2 + workers.length, 16 * 1024);
      for (int host = 0; host < 2 + workers.length; host++) {
        net.shape(host, new SimNet.Uplink(1_000_000, choices.among(1, 5, 40) * MILLI));
      }
      if (route == Route.RELAY) {
        net.hideFrom(1);
      }
    }

    private void run() {
      world.note(720, () -> workers.length + " workers, " + route);
      DrainHost hub = start(0, () -> {});
      DrainHost caller = route == Route.PEER ? hub : start(1, () -> {});
      for (int i = 0; i < workers.length; i++) {
        workers[i] = new Worker(2 + i);
        workers[i].startNode(() -> {});
      }
      world.runUntil(5 * SECOND);
      caller.main.post(() -> {
        PeerNetwork network = PeerNetwork.of(caller.jvm.vertx(), caller.node);
        for (long lanes = choices.among(6, 1, 16); lanes > 0; lanes--) {
          ask(network, caller);
        }
      });
      world.after(4 * SECOND, () -> roll(1 + choices.pick(4)));
      while (world.violation() == null && (!isRolled || open > 0) && world.now() < 300 * SECOND) {
        world.runUntil(world.now() + SECOND);
      }
      if (!isRolled || open > 0) {
        world.fail("W1", isRolled ? open + " jobs have no end" : "a restart has no end");
      }
      if (world.violation() == null) {
        undeployCaller(caller);
      }
      world.note(721, () -> asked + " jobs are done");
    }

    /** Some jobs are in flight at the undeploy, and the others are queued. */
    private void undeployCaller(DrainHost caller) {
      SimContext verticle = caller.jvm.newContext("caller");
      int jobs = (int) choices.among(20, 1, 70);
      asked += jobs;
      verticle.post(() -> {
        PeerNetwork network = PeerNetwork.of(caller.jvm.vertx(), caller.node);
        for (int i = 0; i < jobs; i++) {
          network
              .request(
                  TOPIC, Buffer.buffer("last " + i), new PeerRequestOptions().setTimeout(TIMEOUT))
              .onFailure(problem -> world.fail("W4", "a job has failed: " + problem));
        }
        world.after(
            choices.among(10, 0, 200) * MILLI,
            () -> verticle.post(() -> verticle.undeploy().onFailure(this::crashed)));
      });
      long until = world.now() + TIMEOUT.toNanos();
      while (world.violation() == null && begun.size() < asked && world.now() < until) {
        world.runUntil(world.now() + SECOND);
      }
      if (begun.size() < asked) {
        world.fail("W4", (asked - begun.size()) + " jobs of an undeployed caller have not run");
      }
    }

    private DrainHost start(int address, Runnable then) {
      DrainHost host = new DrainHost(world, net, address);
      if (route == Route.ON_DEMAND) {
        host.configuration.set("discovery.advertise", "addresses");
      }
      host.main.post(
          () -> host.start(starts++).onSuccess(up -> then.run()).onFailure(this::crashed));
      return host;
    }

    private void crashed(Throwable problem) {
      world.fail("crash", Actor.describe(problem));
    }

    private void ask(PeerNetwork network, DrainHost caller) {
      String job = "job " + ++asked;
      open++;
      network
          .request(TOPIC, Buffer.buffer(job), new PeerRequestOptions().setTimeout(TIMEOUT))
          .onComplete(end -> {
            open--;
            if (end.failed() || !end.result().toString().equals(job)) {
              world.fail("W1", job + " has failed: " + end.cause());
            } else if (!isRolled) {
              caller.jvm.vertx().setTimer(choices.among(1, 1, 200), due -> ask(network, caller));
            }
          });
    }

    private void roll(int left) {
      if (left == 0) {
        isRolled = true;
      } else {
        workers[left % workers.length].restart(
            () -> world.after((2_000 + choices.pick(2_000)) * MILLI, () -> roll(left - 1)));
      }
    }

    /** One machine with a worker, through all its restarts. */
    private final class Worker {
      private final int address;
      private @Nullable DrainHost host;
      private @Nullable Handler handler;

      private Worker(int address) {
        this.address = address;
      }

      private void startNode(Runnable then) {
        host = start(address, () -> world.after(choices.among(0, 300) * MILLI, () -> deploy(then)));
      }

      private void deploy(Runnable then) {
        handler = new Handler(Objects.requireNonNull(host), then);
      }

      private void restart(Runnable then) {
        DrainHost old = Objects.requireNonNull(host);
        Handler draining = Objects.requireNonNull(handler);
        Stop stop = Stop.values()[choices.pick(Stop.values().length)];
        boolean overlaps = stop == Stop.CANCEL && choices.oneIn(2);
        world.note(722, () -> old.node + ": " + stop + (overlaps ? ", and registers at once" : ""));
        old.main.post(() -> {
          Future<?> drained = switch (stop) {
            case NODE -> old.stop();
            case CANCEL -> Objects.requireNonNull(draining.subscription).cancel();
            case UNDEPLOY -> old.process.call(draining.context, draining.context::undeploy);
          };
          if (overlaps) {
            deploy(then);
          }
          drained.onFailure(Run.this::crashed).onSuccess(done -> {
            draining.drained();
            long pause = choices.among(1, 500, 5_000) * MILLI;
            if (stop == Stop.NODE) {
              world.after(pause, () -> startNode(then));
            } else if (!overlaps) {
              world.after(pause, () -> deploy(then));
            }
          });
        });
      }
    }

    /** One registration, in a verticle of its own. Its jobs need that verticle's timers. */
    private final class Handler {
      private final DrainHost host;
      private final SimContext context;
      private @Nullable Subscription subscription;
      private int running;
      private boolean isDrained;

      private Handler(DrainHost host, Runnable then) {
        this.host = host;
        this.context = host.jvm.newContext("app");
        context.post(() -> PeerNetwork.of(host.jvm.vertx(), host.node)
            .handle(TOPIC, (int) choices.among(2, 1, 8), this::work)
            .onFailure(Run.this::crashed)
            .onSuccess(registered -> {
              subscription = registered;
              then.run();
            }));
      }

      private Future<Buffer> work(PeerRequest request) {
        String job = request.body().toString();
        if (!begun.add(job)) {
          world.fail("W2", job + " runs a second time, at " + host.node);
        }
        if (isDrained) {
          world.fail("W3", job + " begins at " + host.node + " after the drain");
        }
        running++;
        Promise<Buffer> answer = Promise.promise();
        long millis = choices.oneIn(50) ? 3_000 : choices.among(50, 5, 200);
        host.jvm.vertx().setTimer(millis, due -> {
          running--;
          answer.complete(request.body());
        });
        return answer.future();
      }

      private void drained() {
        isDrained = true;
        world.note(723, () -> host.node + " has drained");
        if (running > 0) {
          world.fail("W3", "the drain at " + host.node + " ends with " + running + " jobs running");
        }
      }
    }
  }
}
