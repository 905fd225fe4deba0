package io.fencewire.heartbeat;

import java.time.Duration;

/**
 * The settings of the heartbeat.
 *
 * @param interval between two pings of one connection
 * @param jitter the share of the interval by which each ping is early or late, 0 to 0.5
 */
public record HeartbeatOptions(Duration interval, double jitter) {
  /** Every 20 s, ± 10 %. */
  public static final HeartbeatOptions DEFAULT = new HeartbeatOptions(Duration.ofSeconds(20), 0.1);
}
