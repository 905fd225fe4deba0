package io.fencewire.peer;

import java.util.HexFormat;

/**
 * Identifies one instance of a peer server: 128 random bits, new at each start. So the tokens of a
 * server are never valid after its restart.
 */
public record ServerId(long high, long low) {
  /** 32 hexadecimal digits; part of the server's address on the bus. */
  @Override
  public String toString() {
    return HexFormat.of().toHexDigits(high) + HexFormat.of().toHexDigits(low);
  }
}
