#!/usr/bin/env bash
# Nodes behind Linux routers: does every node get an answer from every other one, and on which path?
# Ends with 0 if all holds, 1 if not, and 2 if it could not be tried.
#   deploy/routers.sh [pairs | quiet [SECONDS] | losses [REQUESTS] | transfer [MIB]
#     | workers [JOBS] | paths | punch [PAIRS] | switch [REQUESTS] | speed [MB] | lan [MB] | faults [NUMBER]]
#
# Twelve nodes, eight of them behind routers:
# pairs: each node asks each other ten times, by its identity alone; then again in a network in which
#   each node dials two peers, so that some pairs have none in common.
# quiet: nobody asks, for ten minutes; then the same with discovery.scope = off. No message that looks for a
#   way may be sent, and no more bytes than with that.
# losses: nodes that nobody can dial send 10,000 requests to one another, while the nodes between them
#   are killed, closed and disconnected. Each request ends in time, and its failure is true.
# transfer: 1 GiB between two of them, and as much on 64 streams between eight pairs.
# workers: one node has 10,000 jobs that any other may do, twice, while these are killed and come back.
# Four nodes are public. Two have a router that lets everybody in, three one that lets in only answers,
# and three one that does so and takes another port for each connection.
#
# A hub and two sites with discovery.direct, 40 ms of round trip apart (routers/sites.sh):
# paths: prints the path for each pair of router kinds.
# punch: 100 pairs behind each kind of router that allows hole punching. 95 must be direct within 3 s,
#   and still answer after the hub is killed. Pairs behind random ports must work through the hub.
# switch: 10,000 requests while their connections become direct. None may fail or run twice.
# speed: 100 MB on a punched connection and on a plain socket, over an uplink of 100 Mbit/s.
# lan: a first stream of 100 MB within a LAN must stay off the uplink. Two sites with the same subnet
#   must not dial each other's private addresses.
# faults: attempts with both ends at once, one end off, edge nodes, a closed connection, a killed hub,
#   routers that forget their mappings, and an idle close. With a number, only that one of the seven.
# These also need cc and /dev/net/tun. ROUTERS_JITTER_MILLIS adds a random delay of up to that to each packet.
#
# All are processes on this machine, in network namespaces that end with the script; nothing leaves them.
# Logs are in target/routers. It needs Linux, root or user namespaces, ip and nft (on Debian: apt-get install
# iproute2 nftables), a JDK, 2 GiB of memory, and what `mvn -B -DskipTests -Dmaven.test.skip=false package` builds.
# ROUTERS_CLASS_PATH names other classes to run.
set -eEuo pipefail
cd "$(dirname "$0")/.."

untried() {
  echo "not tried: $1" >&2
  exit 2
}

what=${1:-pairs}
network=twelve
case $what in
  pairs) size=0 ;;
  quiet) size=${2:-600} ;;
  losses) size=${2:-10000} ;;
  transfer) size=${2:-1024} ;;
  workers) size=${2:-10000} ;;
  paths) size=0 network=sites ;;
  punch | speed | lan) size=${2:-100} network=sites ;;
  faults) size=${2:-0} network=sites ;;
  switch) size=${2:-10000} network=sites ;;
  *) untried "there is no scenario $what; the head of $0 lists them" ;;
esac
[[ $size =~ ^[0-9]{1,9}$ ]] || untried "$size is no number"

if [[ ${3:-} != --inside ]]; then
  for program in unshare ip nft java; do
    command -v "$program" >/dev/null || untried "there is no $program"
  done
  [[ -n ${ROUTERS_CLASS_PATH:-} || (-f target/fencewire.jar && -d target/test-classes/io/fencewire/routers) ]] \
    || untried "the program is not built; build it with: mvn -B -DskipTests -Dmaven.test.skip=false package"
  namespaces=(unshare -n -m -p -f --kill-child)
  ((EUID == 0)) || namespaces+=(-r)
  "${namespaces[@]}" true || untried "this machine lets us make no namespaces"
  exec "${namespaces[@]}" "$0" "$what" "$size" --inside
fi

# cable NAMESPACE DEVICE ADDRESS NAMESPACE DEVICE ADDRESS: connects two namespaces.
cable() {
  ip -n "$1" link add "$2" type veth peer name "$5" netns "$4"
  ip -n "$1" address add "$3" dev "$2"
  ip -n "$4" address add "$6" dev "$5"
  ip -n "$1" link set "$2" up
  ip -n "$4" link set "$5" up
}

# namespace NAME: makes one that passes packets on.
namespace() {
  ip netns add "$1"
  ip -n "$1" link set lo up
  ip netns exec "$1" sysctl -qw net.ipv4.ip_forward=1
}

# chain NAMESPACE TYPE HOOK PRIORITY RULES: what a router does with packets.
chain() {
  ip netns exec "$1" nft "table ip router { chain $3 { type $2 hook $3 priority $4; $5; }; }"
}

# router NAMESPACE KIND: its outer device is wan, and the node behind it 192.168.1.2.
router() {
  local ports='' hook
  [[ $2 != symmetric ]] || ports=fully-random
  chain "$1" nat postrouting 100 "oif wan masquerade $ports"
  if [[ $2 == open ]]; then
    chain "$1" nat prerouting -100 'iif wan tcp dport 1024-65535 dnat to 192.168.1.2'
  else
    for hook in forward input; do
      chain "$1" filter "$hook" 0 'iif wan ct state established,related accept; iif wan drop'
    done
  fi
}

build_sites() {
  cc -O2 -Wall -o target/routers/delay deploy/routers/delay.c
  deploy/routers/sites.sh build target/routers/delay
}

build_twelve() {
  local i=0 kind
  namespace internet
  for kind in public public public public open open restricted restricted restricted \
    symmetric symmetric symmetric; do
    i=$((i + 1))
    namespace "n$i"
    if [[ $kind == public ]]; then
      cable internet "to$i" "11.0.$i.1/24" "n$i" eth0 "11.0.$i.2/24"
      ip -n "n$i" route add default via "11.0.$i.1"
    else
      namespace "r$i"
      cable internet "to$i" "11.0.$i.1/24" "r$i" wan "11.0.$i.2/24"
      cable "r$i" lan 192.168.1.1/24 "n$i" eth0 192.168.1.2/24
      ip -n "r$i" route add default via "11.0.$i.1"
      ip -n "n$i" route add default via 192.168.1.1
      router "r$i" "$kind"
    fi
    places+=("n$i:$kind:11.0.$i.2")
  done
}

places=()
trap 'untried "the network could not be built"' ERR
rm -rf target/routers
mkdir -p target/routers /run/netns
mount -t tmpfs tmpfs /run/netns
mount -t proc proc /proc
"build_$network"
trap - ERR
exec java -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData \
  -cp "${ROUTERS_CLASS_PATH:-target/fencewire.jar:target/test-classes}" \
  io.fencewire.routers.Routers target/routers "$what" "$size" "${places[@]}"
