package io.fencewire.bus.message;

import io.fencewire.peer.ListenAddress;
import java.math.BigInteger;

/**
 * An IP address of this machine.
 *
 * @param address its port is the node's listen port, or 0 if the node takes no peers at this address
 * @param prefixBits the length of its subnet's prefix
 */
public record LocalAddress(ListenAddress address, int prefixBits) {
  /** Whether another address is in its subnet. */
  public boolean sharesSubnetWith(ListenAddress other) {
    byte[] own = address.ipBytes();
    byte[] theirs = other.ipBytes();
    int hostBits = own.length * Byte.SIZE - prefixBits;
    return own.length == theirs.length
        && new BigInteger(1, own)
                .xor(new BigInteger(1, theirs))
                .shiftRight(hostBits)
                .signum()
            == 0;
  }
}
