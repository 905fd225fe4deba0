package io.fencewire.bench.links;

import static io.fencewire.bench.links.LinkDirection.DOWN;
import static io.fencewire.bench.links.LinkDirection.UP;
import static io.fencewire.bench.links.LinkSettings.OUTAGE;
import static io.fencewire.bench.links.LinkSettings.STEP;
import static io.fencewire.bench.links.LinkSettings.TIMEOUT;
import static io.fencewire.bench.links.MeasureClock.sleep;
import static io.fencewire.bench.links.MeasureClock.spawn;
import static io.fencewire.bench.links.MeasureClock.until;

/** The hosts of one run, and their emulated links. Each home host has a link of its own. */
final class AccessLinks {
  /** A public host for plain sockets. It has no access link. */
  static final int PUBLIC = 0;

  static final int HOME = 1;
  static final int SECOND_HOME = 2;

  /** A home host for plain sockets. */
  static final int PLAIN = 3;

  static final int SECOND_PLAIN = 4;

  private final LinkEmulator emulator;
  private volatile LinkProfile profile;
  private final int run;

  AccessLinks(LinkEmulator emulator, LinkProfile profile, int run) {
    this.emulator = emulator;
    this.profile = profile;
    this.run = run;
    setLoss(profile.lossPercent());
  }

  String ip(int host) {
    return host == PUBLIC ? publicIp(9) : "10.1." + run + "." + host;
  }

  /** An address in the LAN of the home hosts, 1 or 2. It reaches no public host. */
  String lanIp(int number) {
    return "10.3." + run + "." + number;
  }

  /** The public address with this number, from 1 to 9. */
  String publicIp(int number) {
    return "10.2." + run + "." + number;
  }

  /** The IP bytes that have passed in one direction. */
  long bytes(int host, LinkDirection direction) {
    return emulator.bytes(id(host), direction);
  }

  /** The IP bytes that have passed in both directions. */
  long bytes(int host) {
    return bytes(host, UP) + bytes(host, DOWN);
  }

  long emulatorLateMillis() {
    return emulator.lateMillis(id(HOME), DOWN);
  }

  /** Waits 5 s, then drops all packets for OUTAGE seconds. */
  void outage() {
    sleep(5);
    setLoss(100);
    sleep(OUTAGE);
    setLoss(profile.lossPercent());
  }

  /** Applies the profile's step of the RTT in STEP seconds. */
  void scheduleStep() {
    spawn(() -> {
      sleep(STEP);
      profile = profile.afterStep();
      setLoss(profile.lossPercent());
    });
  }

  /** Waits until the home's downlink is quiet, because duplicates may still be in flight. */
  void awaitQuiet() {
    until(TIMEOUT / 2, () -> {
      long before = bytes(HOME, DOWN);
      sleep(3);
      return bytes(HOME, DOWN) - before < 15_000;
    });
  }

  private void setLoss(double percent) {
    for (int host = HOME; host <= SECOND_PLAIN; host++) {
      for (LinkDirection direction : LinkDirection.values()) {
        emulator.configure(id(host), direction, profile, percent);
      }
    }
  }

  private int id(int host) {
    return run * 256 + host;
  }
}
