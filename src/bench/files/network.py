"""The hosts and links of one row. The row's own network namespace is the Internet between them."""
import itertools
import math
import re
import subprocess
import threading
import time
from pathlib import Path
from typing import NamedTuple

BENCH = Path(__file__).resolve().parents[1]
UP, DOWN = 0, 1
SEGMENT_BYTES = 1448
ports = itertools.count(1)


def shell(script, enter=()):
    subprocess.run([*enter, "sh", "-ec", script], check=True)


def until(what, condition, seconds=90):
    end = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > end:
            raise TimeoutError(f"waited {seconds} s for {what}")
        time.sleep(0.05)


class Profile(NamedTuple):
    """An access link of src/bench/links."""

    rtt_millis: float
    down_kbit: float
    up_kbit: float
    loss_percent: float
    jitter_millis: float
    queue_millis: float

    @staticmethod
    def named(name):
        source = (BENCH / "java/io/fencewire/bench/links/LinkProfile.java").read_text("utf-8")
        return Profile(*map(float, re.search(f'"{name}:([0-9.:]+)"', source)[1].split(":")))

    def kbit(self, direction):
        return self.up_kbit if direction == UP else self.down_kbit

    def usable_bytes_per_second(self, direction):
        """What one TCP connection carries. With loss that is less than the rate (Mathis formula)."""
        rate = self.kbit(direction) * 125
        if not self.loss_percent:
            return rate
        return min(rate, SEGMENT_BYTES / (self.rtt_millis / 1000) / math.sqrt(self.loss_percent / 100))


class Host:
    """A network namespace. Its interface is plugged into a bridge of this namespace."""

    def __init__(self, bridge, addresses, router):
        self.addresses = addresses
        self.router = router
        self.holder = subprocess.Popen(["unshare", "-n", "sh", "-c", "echo; exec cat"],
                                       stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.holder.stdout.readline()  # the namespace exists
        self.enter = ["nsenter", "-n", "-t", str(self.holder.pid)]
        self.plug("eth0", bridge, addresses)
        # Saved metrics would let one connection start with what another has learnt.
        shell(f"ip link set lo up; ip route add default via {router} congctl cubic;"
              " sysctl -qw net.ipv4.tcp_no_metrics_save=1", self.enter)

    def reach_from(self, source, target):
        """A node lets the system choose the address that it dials from."""
        shell(f"ip route add {target} via {self.router} src {source} congctl cubic", self.enter)

    def plug(self, interface, bridge, addresses):
        port = f"port{next(ports)}"
        shell(f"ip link add {port} type veth peer name {interface} netns {self.holder.pid}; ip link set {port} master {bridge} up")
        shell("".join(f"ip address add {one}/24 brd + dev {interface};" for one in addresses)
              + f"ip link set {interface} up", self.enter)


class Lan:
    """An unshaped LAN with multicast."""

    def __init__(self):
        self.numbers = itertools.count(2)
        shell("ip link add lan type bridge mcast_snooping 0; ip link set lan up")

    def host(self, addresses=1):
        return Host("lan", [f"192.168.1.{next(self.numbers)}" for _ in range(addresses)], "192.168.1.1")


class Link:
    """The access link of one address."""

    def __init__(self, internet, number, profile):
        self.internet = internet
        self.number = number
        self.address = f"10.1.0.{number}"
        for direction in (UP, DOWN):
            kbit = profile.kbit(direction)
            internet.command(f"set {number} {direction} {profile.rtt_millis / 2} {profile.jitter_millis}"
                             f" {profile.loss_percent} {kbit} {kbit * profile.queue_millis / 8}")

    def bytes(self, *directions):
        """The IP bytes that have passed."""
        return sum(int(self.internet.command(f"get {self.number} {one}")[0]) for one in directions)

    def await_quiet(self):
        """Duplicates may still be in flight when a fetch has ended."""
        def is_quiet():
            before = self.bytes(DOWN)
            time.sleep(1)
            return self.bytes(DOWN) - before < 50_000
        until("a quiet link", is_quiet)


class Internet:
    """Routes between public hosts and homes, through the emulator src/bench/links/link.c."""

    def __init__(self, emulator):
        self.numbers = itertools.count(2)
        self.lock = threading.Lock()
        shell("""
            sysctl -qw net.ipv4.ip_forward=1 net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.default.rp_filter=0
            ip tuntap add wan mode tun
            ip link set wan txqueuelen 20000 up
            ip route add default dev wan table 7
            for side in homes:10.1.0.1 public:10.2.0.1; do
              ip link add ${side%:*} up type bridge
              ip address add ${side#*:}/24 dev ${side%:*}
              ip rule add iif ${side%:*} lookup 7
            done""")
        self.emulator = subprocess.Popen(["nice", "-n", "-15", emulator, "wan"],
                                         stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, bufsize=1)

    def command(self, line):
        with self.lock:
            self.emulator.stdin.write(line + "\n")
            return self.emulator.stdout.readline().split()

    def link(self, profile):
        return Link(self, next(self.numbers), Profile.named(profile))

    def public_host(self, addresses=1):
        return Host("public", [f"10.2.0.{next(self.numbers)}" for _ in range(addresses)], "10.2.0.1")

    def home_host(self, *links):
        return Host("homes", [link.address for link in links], "10.1.0.1")

    def site(self, uplink):
        """A LAN behind a router with NAT."""
        lan, router = Lan(), self.home_host(uplink)
        router.plug("eth1", "lan", ["192.168.1.1"])
        shell("""
            sysctl -qw net.ipv4.ip_forward=1
            nft add table ip site
            nft add chain ip site out '{ type nat hook postrouting priority 100; }'
            nft add rule ip site out oifname eth0 masquerade""", router.enter)
        return lan
