package io.fencewire.bench.fleet;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Drives one run, and prints one line for each measure. {@code src/bench/fleet/run} starts it in new namespaces. */
public final class FleetBenchmark {
  private static final long GRACE_MILLIS = 15_000;

  private FleetBenchmark() {}

  /** Takes the folder of the tools, the mode and the size. */
  public static void main(String[] args) throws Exception {
    FleetSettings settings = new FleetSettings(args[0], args[1], Integer.parseInt(args[2]));
    FutureTask<Boolean> task = new FutureTask<>(() -> {
      run(settings);
      return true;
    });
    Thread driver = new Thread(task, "driver");
    driver.setDaemon(true);
    driver.start();
    try {
      task.get(FleetSettings.number("LIMIT", settings.limitSeconds()), TimeUnit.SECONDS);
    } catch (TimeoutException late) {
      driver.interrupt(); // it still prints the open measure
      driver.join(GRACE_MILLIS);
      System.err.println(
          "mode=" + settings.mode() + " size=" + settings.size() + " measure=limit done=False");
      System.exit(1);
    } catch (ExecutionException failed) {
      failed.getCause().printStackTrace();
      System.exit(1);
    }
    System.exit(0); // nodes in this JVM would keep it running
  }

  private static void run(FleetSettings settings) throws Exception {
    FleetLauncher launcher = new FleetLauncher(settings);
    FleetMeter meter = new FleetMeter(settings, launcher);
    switch (settings.mode()) {
      case "age" -> new HistoryModes(settings, launcher, meter).age();
      case "runs" -> new HistoryModes(settings, launcher, meter).runs();
      case "presets" -> new PresetMode(settings, launcher, meter).run();
      case "finished" -> new FinishedLogBenchmark(settings, meter).run();
      case "store" -> new HistoryModes(settings, launcher, meter).store();
      case "capacity", "nats-capacity" -> new CapacityMode(settings, launcher, meter).run();
      case "enrolled-size" -> new EnrolmentModes(settings, launcher, meter).size();
      case "enrolled-bystander" -> new EnrolmentModes(settings, launcher, meter).bystander();
      case "enrolled-rate" -> new EnrolmentModes(settings, launcher, meter).rate();
      case "enrolled-cpu" -> new EnrolmentModes(settings, launcher, meter).cpu();
      default -> new FleetPhases(settings, launcher, meter).run();
    }
  }
}
