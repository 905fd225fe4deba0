package io.fencewire.server.flight;

/**
 * A violation of an invariant in a flight record.
 *
 * @param entry the entry that violates it
 * @param says a description of the violation
 */
public record InvariantViolation(FlightInvariant invariant, FlightEntry entry, String says) {}
