package io.fencewire.storage.journal;

import java.util.List;

/**
 * A refusing rule that a hub derives from its consumer groups.
 *
 * @param rule its limits and readers. Its {@code topic} is only a name, for errors and metrics
 * @param selectors the name of each group's topic or pattern, in the order of the rule's readers
 */
public record GroupRule(RetentionRule rule, List<String> selectors) {}
