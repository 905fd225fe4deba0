package io.fencewire.routers;

import java.util.Locale;

/** What stands between a site's host and the internet. {@code deploy/routers/sites.sh} builds it. */
enum RouterKind {
  /** The host has a public address, and nothing is filtered. */
  PUBLIC,
  /** NAT that keeps source ports, and drops unsolicited packets. */
  DROP,
  /** NAT that keeps source ports, and answers unsolicited packets with RST. */
  REJECT,
  /** NAT that keeps source ports, without a filter: the router itself gets unsolicited packets. */
  NO_FILTER,
  /** NAT that takes a random port for each connection, and drops unsolicited packets. */
  RANDOM_PORTS,
  /** The host has only a global IPv6 address, and unsolicited packets are dropped. */
  IPV6_FIREWALL,
  /** IPv4 as with random ports, and a global IPv6 address without a filter. */
  DUAL_STACK,
  /** The second host is on the LAN of the first. Their router has no hairpin NAT. */
  SAME_ROUTER;

  /** The name in the script and in reports. */
  String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
