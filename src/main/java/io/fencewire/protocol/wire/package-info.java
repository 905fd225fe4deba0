/**
 * The wire format: one record per message with its encoder and decoder, framing, and size limits
 * per message id.
 */
@NullMarked
package io.fencewire.protocol.wire;

import org.jspecify.annotations.NullMarked;
