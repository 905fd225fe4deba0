package io.fencewire.app.crawl;

import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionToken;
import org.jspecify.annotations.Nullable;

/**
 * The result of a dial.
 *
 * @param token the LIVE connection; null on failure
 * @param refusal the cause of a failure; null on success, or if nothing was dialled
 * @param detail a readable explanation, or empty
 */
record DialResult(@Nullable ConnectionToken token, @Nullable CloseReason refusal, String detail) {}
