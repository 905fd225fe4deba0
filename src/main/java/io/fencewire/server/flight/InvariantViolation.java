package io.fencewire.server.flight;

/**
 * An invariant that a record shows to be broken.
 *
 * @param entry the entry that breaks it
 * @param says what is wrong there
 */
public record InvariantViolation(FlightInvariant invariant, FlightEntry entry, String says) {}
