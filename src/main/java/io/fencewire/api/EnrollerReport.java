package io.fencewire.api;

/**
 * An enroller in the owner's policy. See {@link EnrollerOptions}.
 *
 * @param isRetired whether it takes no applications; a sealed one is retired too
 * @param suspended how many of its serials are suspended
 * @param removed how many are removed
 */
public record EnrollerReport(
    String name,
    String role,
    String hostRole,
    String prefix,
    int depth,
    boolean isRetired,
    boolean isSealed,
    int suspended,
    int removed) {}
