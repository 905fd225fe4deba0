#!/usr/bin/env bash
# Eight nodes on a network of their own, each with the address of the first and defaults for the rest:
# do they find one another, and stay together without the first? Ends with 0 only if each has at
# least three peers, before and after.
#   deploy/lan-check.sh [private|unique-local|link-local|link-local-ipv4|one-machine]
# The network is 10.20.0.0/24, fd00:20::/64, fe80::/64 or 169.254.0.0/16; on one machine the nodes have
# eight addresses of 10.20.0.0/24. One of them also sends a file to another. It needs Linux, root or user
# namespaces, and target/fencewire.jar, as `mvn -B -DskipTests package` builds it. It leaves nothing behind.
set -euo pipefail
cd "$(dirname "$0")/.."

kind=${1:-private}
case $kind in
  private) net=10.20.0. bits=24 first=10.20.0.1:4130 any=0.0.0.0 ;;
  unique-local) net=fd00:20:: bits=64 first='[fd00:20::1]:4130' any=:: ;;
  link-local) net=fe80:: bits=64 first='[fe80::1%eth0]:4130' any=:: ;;
  link-local-ipv4) net=169.254.7. bits=16 first=169.254.7.1:4130 any=0.0.0.0 ;;
  one-machine) net=10.20.0. bits=24 first=10.20.0.1:4130 any= ;;
  *)
    echo "usage: $0 [private|unique-local|link-local|link-local-ipv4|one-machine]" >&2
    exit 2
    ;;
esac

if [[ ${2:-} != --inside ]]; then
  namespaces=(unshare -n -m -p -f --kill-child)
  ((EUID == 0)) || namespaces+=(-r)
  exec "${namespaces[@]}" "$0" "$kind" --inside
fi

jar=$PWD/target/fencewire.jar
[[ -f $jar ]] || { echo "no $jar; build it with: mvn -B -DskipTests package" >&2; exit 2; }
mkdir -p /run/netns
mount -t tmpfs tmpfs /run/netns
mount -t proc proc /proc
folder=$(mktemp -d)
cd "$folder"

small=(-Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1)

ip link add switch type bridge mcast_snooping 0
ip link set switch up
pids=() machine=()
for i in {1..8}; do
  machine[i]=n$i
  [[ $kind != one-machine ]] || machine[i]=n1
  if [[ ${machine[i]} == "n$i" ]]; then
    ip netns add "n$i"
    ip link add "port$i" type veth peer name eth0 netns "n$i"
    ip link set "port$i" master switch up
    ip -n "n$i" link set lo up
    ip -n "n$i" link set eth0 addrgenmode none
    ip -n "n$i" link set eth0 up
  fi
  if [[ $net == *: ]]; then
    ip -n "${machine[i]}" address add "$net$i/$bits" dev eth0 nodad
  else
    ip -n "${machine[i]}" address add "$net$i/$bits" dev eth0
  fi
  bootstrap="\"$first\""
  ((i > 1)) || bootstrap=
  cat >"n$i.json" <<END
{"node": "n$i", "key": "n$i.key", "listen": {"host": "${any:-$net$i}"},
 "peers": {"bootstrap": [$bootstrap], "addressBook": "n$i-peers.json"},
 "admin": {"enabled": true, "port": 418$i, "tokenFile": "n$i.token"}}
END
  ip netns exec "${machine[i]}" java "${small[@]}" -jar "$jar" -conf "n$i.json" >"n$i.log" 2>&1 &
  pids[i]=$!
done

# Says how many peers each of these nodes has, and whether all have three.
count() {
  local i peers enough=0
  for i in "$@"; do
    peers=$(ip netns exec "${machine[i]}" java "${small[@]}" -jar "$jar" peer list \
      --admin "127.0.0.1:418$i" --token-file "n$i.token" | grep -ci live || true)
    printf ' %s' "$peers"
    ((peers >= 3)) || enough=1
  done
  echo
  return "$enough"
}

for i in {1..8}; do
  until grep -q "listens at" "n$i.log"; do
    kill -0 "${pids[i]}" || { cat "n$i.log" >&2; exit 1; }
    sleep 0.5
  done
done
status=0
printf 'a file from one to another: '
mkdir received
ip netns exec "${machine[2]}" java "${small[@]}" -jar "$jar" receive --to received >invitation &
receiver=$!
until grep -q FILE invitation; do
  kill -0 "$receiver" || exit 1
  sleep 0.5
done
code=$(sed -n 's/.*send-file \(.*\) FILE/\1/p' invitation | head -1)
ip netns exec "${machine[3]}" java "${small[@]}" -jar "$jar" send-file "$code" n1.json || status=1
kill "$receiver" 2>/dev/null || true
cmp n1.json received/n1.json || status=1
sleep 20
printf 'peers of each, 20 s after the last start:'
count {1..8} || status=1
kill -9 "${pids[1]}"
wait "${pids[1]}" 2>/dev/null || true
sleep 5
printf 'peers of each, 5 s after the first was killed:'
count {2..8} || status=1
((status == 0)) || grep -h 'WARN\|ERROR' n*.log | cut -c1-200 | sort | uniq -c | sort -rn | head >&2
rm -rf "$folder"
exit "$status"
