#!/usr/bin/env bash
# A hub and two sites, 40 ms of round trip apart. deploy/routers.sh and its scenarios call this inside their namespaces.
#   sites.sh build DELAY-PROGRAM   makes the namespaces internet, hub, n1 and n2
#   sites.sh connect KIND KIND     gives n1 and n2 new routers, r1 and r2; RouterKind.java describes the kinds
#   sites.sh limit MBIT            limits the uplink of n1
#   sites.sh uplink                prints the bytes that have crossed the uplink of r1, in both directions
#   sites.sh private-dials         prints how many SYNs n1 and n2 have sent to private addresses
set -euo pipefail

# inside NAMESPACE: runs the ip commands of the standard input there.
inside() {
  ip -n "$1" -batch -
}

# namespace NAME: makes one that forwards packets, and can use an IPv6 address at once.
namespace() {
  ip netns add "$1"
  ip -n "$1" link set lo up
  ip netns exec "$1" sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1 \
    net.ipv6.conf.default.accept_dad=0 net.ipv4.conf.{all,default}.rp_filter=0
}

# uplink NAMESPACE NUMBER: connects its device wan to the internet, as 11.0.NUMBER.2 and 2a00:0:0:NUMBER::2.
uplink() {
  inside internet <<END
link add to$2 up type veth peer name wan netns $1
address add 11.0.$2.1/24 dev to$2
address add 2a00:0:0:$2::1/64 dev to$2
END
  inside "$1" <<END
link set wan up
address add 11.0.$2.2/24 dev wan
address add 2a00:0:0:$2::2/64 dev wan
route add default via 11.0.$2.1
route add default via 2a00:0:0:$2::1
END
  ip -n internet route add "11.1.$2.0/24" via "11.0.$2.2"
  ip -n internet route add "2a00:1:0:$2::/64" via "2a00:0:0:$2::2"
}

build() {
  local name family
  for name in internet hub n1 n2; do
    namespace "$name"
  done
  uplink hub 9
  # Every packet passes the delay once on its way through the internet.
  ip -n internet tuntap add delay mode tun
  ip -n internet link set delay txqueuelen 10000 up
  ip netns exec internet "$1" delay 20 "${ROUTERS_JITTER_MILLIS:-0}" &
  for family in -4 -6; do
    ip -n internet "$family" route add default dev delay table 100
    for name in to1 to2 to9; do
      ip -n internet "$family" rule add iif "$name" table 100
    done
  done
}

# router NUMBER KIND
router() {
  local nat=masquerade unsolicited=drop unsolicited6=drop
  case $2 in
    public) nat=accept unsolicited=accept ;;
    drop | ipv6-firewall) ;;
    reject) unsolicited='meta l4proto tcp reject with tcp reset' ;;
    no-filter) unsolicited=accept ;;
    random-ports) nat='masquerade fully-random' ;;
    dual-stack) nat='masquerade fully-random' unsolicited6=accept ;;
    *) echo "no such kind of router: $2" >&2 && exit 2 ;;
  esac
  namespace "r$1"
  uplink "r$1" "$1"
  inside "r$1" <<END
link add lan up type bridge
address add 192.168.1.1/24 dev lan
address add 11.1.$1.1/24 dev lan
address add 2a00:1:0:$1::1/64 dev lan
END
  ip netns exec "r$1" nft -f - <<END
table inet router {
  chain from_wan {
    ct state established,related accept
    meta l4proto ipv6-icmp accept
    meta nfproto ipv6 $unsolicited6
    $unsolicited
  }
  chain input { type filter hook input priority 0; iif wan jump from_wan; }
  chain forward { type filter hook forward priority 0; iif wan jump from_wan; }
}
table ip router {
  chain postrouting { type nat hook postrouting priority 100; oif wan $nat; }
}
END
}

# host NUMBER ROUTER-NUMBER KIND: connects a host to the LAN of a router. All private LANs have the same subnet.
host() {
  local subnet=192.168.1 last=$(($1 + 1))
  [[ $3 != public ]] || subnet=11.1.$2
  ip -n "r$2" link add "to$1" up master lan type veth peer name eth0 netns "n$1"
  {
    echo 'link set eth0 up'
    if [[ $3 != ipv6-firewall ]]; then
      echo "address add $subnet.$last/24 dev eth0"
      echo "route add default via $subnet.1"
    fi
    if [[ $3 == ipv6-firewall || $3 == dual-stack ]]; then
      echo "address add 2a00:1:0:$2::$last/64 dev eth0"
      echo "route add default via 2a00:1:0:$2::1"
    fi
  } | inside "n$1"
  # The host counts, because a dial within its own subnet never reaches the router.
  ip netns exec "n$1" nft -f - <<END
flush ruleset
table ip host {
  counter private_dials {}
  chain output {
    type filter hook output priority 0
    ip daddr 192.168.0.0/16 tcp flags & (syn | ack) == syn counter name private_dials
  }
}
END
}

connect() {
  local i
  for i in 1 2; do
    [[ ! -e /run/netns/r$i ]] || { ip -n internet link delete "to$i" && ip netns delete "r$i"; }
    # The kernel removes the devices of a deleted namespace later, or has done so just now.
    ip -n "n$i" link delete eth0 2>/dev/null || true
  done
  router 1 "$1"
  host 1 1 "$1"
  if [[ $2 == same-router ]]; then
    host 2 1 "$1"
  else
    router 2 "$2"
    host 2 2 "$2"
  fi
}

case ${1:-} in
  build) build "$2" ;;
  connect) connect "$2" "$3" ;;
  limit) tc -n r1 qdisc replace dev wan root tbf rate "$2mbit" burst 128kb latency 50ms ;;
  uplink) ip netns exec r1 cat /sys/class/net/wan/statistics/{rx,tx}_bytes | awk '{ sum += $1 } END { print sum }' ;;
  private-dials)
    for i in 1 2; do
      ip netns exec "n$i" nft list counter ip host private_dials
    done | awk '$1 == "packets" { sum += $2 } END { print sum }'
    ;;
  *) echo "usage: $0 build | connect | limit | uplink | private-dials" >&2 && exit 2 ;;
esac
