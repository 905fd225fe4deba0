package io.fencewire.storage.journal;

import java.util.List;

/**
 * A refusing rule that a hub derives from its consumer groups.
 *
 * @param rule its limits and readers. Its {@code topic} is only a name, for errors and metrics
 * @param selectors the names of the groups' topics and patterns
 */
public record GroupRule(RetentionRule rule, List<String> selectors) {}
