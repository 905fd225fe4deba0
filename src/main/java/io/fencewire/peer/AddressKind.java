package io.fencewire.peer;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The scope of an IP address. It follows the IANA registries of special-purpose IPv4 and IPv6
 * addresses (RFC 6890 and later), the multicast ranges, and the two deprecated IPv6 blocks.
 */
public enum AddressKind {
  /** "This" network, unspecified, multicast or broadcast: not dialable. */
  NOWHERE,
  /** This machine. */
  LOOPBACK,
  /** Private, shared or unique-local: valid only within one site. */
  PRIVATE,
  /** Link-local: valid only on one network segment. */
  LINK_LOCAL,
  /**
   * Documentation, benchmarks, translation, tunnels, anycast services, future use. A peer that
   * advertises one is mistaken or malicious. Tunnels and translation would lead to an unchecked
   * IPv4 address.
   */
  RESERVED,
  PUBLIC;

  // The first block that contains an address decides. Mapped IPv6 (::ffff:0:0/96) is not here: a
  // ListenAddress takes it for the IPv4 address that it is.
  private static final List<Block> BLOCKS = List.of(
      Block.of("0.0.0.0", 8, NOWHERE), // "this network"
      Block.of("224.0.0.0", 4, NOWHERE), // multicast
      Block.of("255.255.255.255", 32, NOWHERE), // limited broadcast
      Block.of("::", 128, NOWHERE), // unspecified
      Block.of("ff00::", 8, NOWHERE), // multicast
      Block.of("127.0.0.0", 8, LOOPBACK),
      Block.of("::1", 128, LOOPBACK),
      Block.of("10.0.0.0", 8, PRIVATE),
      Block.of("100.64.0.0", 10, PRIVATE), // shared by the customers of a provider
      Block.of("172.16.0.0", 12, PRIVATE),
      Block.of("192.168.0.0", 16, PRIVATE),
      Block.of("fc00::", 7, PRIVATE), // unique-local
      Block.of("fec0::", 10, PRIVATE), // site-local, deprecated
      Block.of("169.254.0.0", 16, LINK_LOCAL),
      Block.of("192.0.0.0", 24, RESERVED), // protocol assignments
      Block.of("192.0.2.0", 24, RESERVED), // documentation
      Block.of("192.31.196.0", 24, RESERVED), // AS112
      Block.of("192.52.193.0", 24, RESERVED), // multicast tunnels (AMT)
      Block.of("192.88.99.0", 24, RESERVED), // 6to4 relays, deprecated
      Block.of("192.175.48.0", 24, RESERVED), // AS112
      Block.of("198.18.0.0", 15, RESERVED), // benchmarks
      Block.of("198.51.100.0", 24, RESERVED), // documentation
      Block.of("203.0.113.0", 24, RESERVED), // documentation
      Block.of("240.0.0.0", 4, RESERVED), // future use
      Block.of("::", 96, RESERVED), // IPv4-compatible, deprecated
      Block.of("64:ff9b::", 96, RESERVED), // translation to IPv4
      Block.of("64:ff9b:1::", 48, RESERVED), // translation to IPv4, local
      Block.of("100::", 64, RESERVED), // discard
      Block.of("100:0:0:1::", 64, RESERVED), // dummy
      Block.of("2001::", 23, RESERVED), // protocol assignments: Teredo, benchmarks, ORCHID, …
      Block.of("2001:db8::", 32, RESERVED), // documentation
      Block.of("2002::", 16, RESERVED), // 6to4
      Block.of("2620:4f:8000::", 48, RESERVED), // AS112
      Block.of("3fff::", 20, RESERVED), // documentation
      Block.of("5f00::", 16, RESERVED), // segment identifiers
      Block.of("fe80::", 10, LINK_LOCAL));

  /** The kind of an address; its port doesn't matter. */
  public static AddressKind of(ListenAddress address) {
    Block block = block(address);
    return block == null ? PUBLIC : block.kind;
  }

  /**
   * Whether a host at one address can reach another, judged by the addresses alone. Every host
   * reaches a public address, and only this machine its loopback. A private address is reachable
   * from the same private range, and from this machine.
   */
  public static boolean reaches(ListenAddress from, ListenAddress address) {
    return switch (of(address)) {
      case PUBLIC -> true;
      case LOOPBACK -> of(from) == LOOPBACK;
      case PRIVATE, LINK_LOCAL -> of(from) == LOOPBACK || block(from) == block(address);
      case NOWHERE, RESERVED -> false;
    };
  }

  private static @Nullable Block block(ListenAddress address) {
    byte[] ip = address.ipBytes();
    for (Block block : BLOCKS) {
      if (block.contains(ip)) {
        return block;
      }
    }
    return null;
  }

  /** A CIDR block. */
  private static final class Block {
    private final byte[] prefix;
    private final int bits;
    private final AddressKind kind;

    private Block(byte[] prefix, int bits, AddressKind kind) {
      this.prefix = prefix;
      this.bits = bits;
      this.kind = kind;
    }

    static Block of(String prefix, int bits, AddressKind kind) {
      return new Block(new ListenAddress(prefix, 0).ipBytes(), bits, kind);
    }

    boolean contains(byte[] ip) {
      if (ip.length != prefix.length) {
        return false;
      }
      int whole = bits / 8;
      for (int i = 0; i < whole; i++) {
        if (ip[i] != prefix[i]) {
          return false;
        }
      }
      int rest = bits % 8;
      return rest == 0 || ((ip[whole] ^ prefix[whole]) & 0xff) >> (8 - rest) == 0;
    }
  }
}
