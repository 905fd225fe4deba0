package io.fencewire.monitor;

import io.fencewire.bus.message.RoleAnswer.RoleStats;

/**
 * The metrics of one instance of a role or service.
 *
 * @param name the name of the role or service
 * @param instance its id; empty outside a cluster
 */
public record PartStats(String name, String instance, RoleStats stats) {}
