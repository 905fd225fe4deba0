/**
 * Chooses who gets a request that any node may answer: spreads them over the nodes that handle the
 * topic, and has others looked for while there is work.
 */
@NullMarked
package io.fencewire.service.work;

import org.jspecify.annotations.NullMarked;
