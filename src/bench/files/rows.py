"""The rows. Each takes the arguments, and yields its figures."""
import shutil
import statistics
import time
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

from network import DOWN, UP, Internet, Lan, Profile, until
from programs import Jvm, Node, Sample, Syncthing

MIB = 1 << 20
DEVICES_PER_JVM = 3
SMALL_HEAP = "128m"
LAN_ROUNDS = 5
EDGE = {"edge": True}
# A site's cold JVMs share this machine's cores, and the nodes of each queue for its one handshake thread.
PATIENT = {"handshake": "15s", "connectTimeout": "10s"}


class Figure(NamedTuple):
    what: str
    result: str
    target: str = ""
    is_met: bool = True


def at_most(what, value, limit, unit=""):
    return Figure(what, f"{round(value, 2):g}{unit}", f"<= {limit}{unit}", value <= limit)


def at_least(what, value, limit):
    return Figure(what, f"{value:.2f}", f">= {limit}", value >= limit)


def megabytes(size):
    return f"{size / 1e6:.{0 if size >= 1e7 else 1}f} MB"


def speed(size, seconds):
    return f"{seconds:.1f} s, {size / seconds / 1e6:.3g} MB/s"


def require_disk(size):
    free = shutil.disk_usage(".").free
    if free < size + (1 << 30):
        raise OSError(f"the row needs {megabytes(size + (1 << 30))} in TMPDIR, which has {megabytes(free)}")


# A site behind one uplink.

def site(arguments):
    internet, uplink, lan = site_network(arguments)
    yield from fetch_at_site(arguments, internet, uplink, lan, limit=1.2)
    first, *devices = Syncthing.connect([internet.public_host(), *(lan.host() for _ in range(arguments.devices))])
    sample = Sample(arguments.site_size)
    before = uplink.bytes(UP, DOWN)
    first.publish(sample)
    starts, ends = zip(*(device.await_pull(sample) for device in devices))
    uplink.await_quiet()
    ratio = (uplink.bytes(UP, DOWN) - before) / sample.size
    for device in devices:
        sample.check(device.folder / sample.name)
    yield Figure("Syncthing: uplink bytes / file size", f"{ratio:.2f}")
    yield Figure("Syncthing: until the last device has it", f"{max(ends) - min(starts):.1f} s")


def site_kill(arguments):
    yield from fetch_at_site(arguments, *site_network(arguments), limit=1.5, kills=True)


def gateway(arguments):
    yield from fetch_at_site(arguments, *site_network(arguments), limit=1.2, has_gateway=True)


def site_network(arguments):
    require_disk(arguments.site_size * (3 * arguments.devices + 4))
    internet = Internet(arguments.emulator)
    uplink = internet.link("fibre")
    return internet, uplink, internet.site(uplink)


def fetch_at_site(arguments, internet, uplink, lan, limit, kills=False, has_gateway=False):
    hub = Node(Jvm(internet.public_host(), arguments.class_path), "hub", server=PATIENT)
    # The first device is the one to kill.
    counts = [1] + [min(DEVICES_PER_JVM, left) for left in range(arguments.devices - 1, 0, -DEVICES_PER_JVM)]
    jvms = [Jvm(lan.host(count), arguments.class_path) for count in counts]
    sample = Sample(arguments.site_size)
    hub.started.get()
    upstream, peers = hub, {"bootstrap": [hub.address]}
    if has_gateway:
        upstream = Node(Jvm(lan.host(), arguments.class_path), "gateway", server=PATIENT, gossip={"gateway": True}, peers=peers)
        upstream.await_peer(hub)
        options = {"peers": {**peers, "preferGateway": True, "trusted": [upstream.address]}}
    else:
        options = {"peers": {**peers, "outbound": 1}, "gossip": EDGE, "discovery": {"lan": True}}
    devices = [Node(jvm, f"device{ip.split('.')[3]}", ip, server=PATIENT, **options) for jvm in jvms for ip in jvm.host.addresses]
    for device in devices:
        device.await_peer(upstream)
    if has_gateway:
        until("the devices to leave the hub", lambda: all(hub.identity not in one.ask("peers").get() for one in devices))
    time.sleep(3)  # for the beacons

    before = uplink.bytes(UP, DOWN)
    hub.publish(sample).get()
    for device in devices:
        device.await_reference(sample)
    start = time.monotonic()
    fetches = [device.fetch(sample) for device in devices]
    if kills:
        victim, fetch = devices.pop(0), fetches.pop(0)
        # Its target is written in order, and may be far behind the site. So the uplink says when half is done.
        until("half of the file", lambda: uplink.bytes(DOWN) - before >= sample.size / 2)
        if fetch.done():
            raise RuntimeError(f"the fetch has ended before the kill: {fetch.exception() or 'use a larger file'}")
        victim.jvm.kill()
    for fetch in fetches:
        fetch.get()
    seconds = time.monotonic() - start
    uplink.await_quiet()
    ratio = (uplink.bytes(UP, DOWN) - before) / sample.size
    for jvm in {*jvms, hub.jvm, upstream.jvm}:
        jvm.kill()
    for device in devices:
        sample.check(device.target(sample))
    yield at_most(f"uplink bytes / file size, {arguments.devices} devices, {megabytes(sample.size)}", ratio, limit)
    yield Figure("until the last device has it", f"{seconds:.1f} s")


# Two nodes on a LAN.

def lan_pair(arguments, hosts, quota):
    files = {"maxBytes": f"{quota // MIB + 64}MiB"}
    jvms = [Jvm(host, arguments.class_path, SMALL_HEAP) for host in hosts]
    publisher = Node(jvms[0], "publisher", files=files)
    publisher.started.get()
    fetcher = Node(jvms[1], "fetcher", files=files, gossip=EDGE, peers={"bootstrap": [publisher.address]})
    fetcher.await_peer(publisher)
    return publisher, fetcher


def copy(publisher, fetcher, sample):
    """Returns the seconds of the publish, and of the fetch."""
    publish_seconds = publisher.publish(sample).get()
    fetcher.await_reference(sample)
    fetch_seconds = fetcher.fetch(sample).get()
    sample.check(fetcher.target(sample))
    return publish_seconds, fetch_seconds


def lan_speed(arguments):
    """The two programs take turns. The JIT compiler shares the cores with the first rounds, so those have figures of their own."""
    require_disk((4 + 2 * LAN_ROUNDS) * arguments.lan_size)
    lan = Lan()
    hosts = [lan.host(), lan.host()]
    publisher, fetcher = lan_pair(arguments, hosts, arguments.lan_size)
    first, second = Syncthing.connect(hosts)
    ratios = []
    for number in range(1, LAN_ROUNDS + 1):
        sample = Sample(arguments.lan_size)
        publish_seconds, seconds = copy(publisher, fetcher, sample)
        scan_seconds = first.publish(sample)
        start, end = second.await_pull(sample)
        sample.check(second.folder / sample.name)
        ratios.append((end - start) / seconds)
        yield Figure(f"round {number}: publish; Syncthing's scan", f"{publish_seconds:.1f} s; {scan_seconds:.1f} s")
        yield Figure(f"round {number}: fetch, -Xmx{SMALL_HEAP}; Syncthing's pull; ratio",
                     f"{speed(sample.size, seconds)}; {speed(sample.size, end - start)}; {ratios[-1]:.2f}")
    yield at_least("speed / Syncthing's, median of the last three rounds", statistics.median(ratios[-3:]), 0.8)


def heap(arguments):
    small, large = arguments.heap_sizes
    require_disk(4 * (2 * small + large))
    lan = Lan()
    publisher, fetcher = lan_pair(arguments, [lan.host(), lan.host()], 2 * small + large)
    copy(publisher, fetcher, Sample(small))  # loads the classes, and fills the pools
    medians = []
    for size in (small, large):
        sample = Sample(size)
        samples = {"publisher, storing": sample_heaps(publisher, publisher.publish(sample), size, [publisher])[0]}
        sample.path.unlink()
        fetcher.await_reference(sample)
        samples["publisher, serving"], samples["fetcher"] = sample_heaps(fetcher, fetcher.fetch(sample), size, [publisher, fetcher])
        sample.check(fetcher.target(sample))
        medians.append({role: statistics.median(mib) for role, mib in samples.items()})
        for role, mib in samples.items():
            yield Figure(f"{role}, {megabytes(size)}: median, most", f"{medians[-1][role]:.1f}, {max(mib):.1f} MiB of {len(mib)} samples")
    for role, median in medians[1].items():
        yield at_most(f"{role}: growth of the median", median - medians[0][role], 2, " MiB")


def sample_heaps(node, transfer, size, nodes):
    """Returns the live MiB of each node's JVM, at each tenth of a transfer."""
    samples = []
    for tenth in range(10):
        if node.await_progress(transfer, max(1, size * tenth // 10)):
            replies = [one.jvm.ask("heap") for one in nodes]
            samples.append([reply.get() / MIB for reply in replies])
    transfer.get()
    if not samples:
        raise RuntimeError("the transfer has ended before the first sample; use a larger file")
    return list(zip(*samples))


# A crash.

def resume(arguments):
    require_disk(7 * arguments.resume_size)
    internet = Internet(arguments.emulator)
    link = internet.link("fibre")
    home = internet.home_host(link)
    hub = Node(Jvm(internet.public_host(), arguments.class_path), "hub")

    def start_device():
        jvm = Jvm(home, arguments.class_path)
        hub.started.get()
        return Node(jvm, "device", gossip=EDGE, peers={"bootstrap": [hub.address]})

    device, received = start_device(), []
    for kills in (False, True):
        sample = Sample(arguments.resume_size)
        hub.publish(sample).get()
        device.await_reference(sample)
        before = link.bytes(DOWN)
        fetch = device.fetch(sample)
        if kills:
            if not device.await_progress(fetch, sample.size // 2):
                raise RuntimeError(f"the fetch has ended before the kill: {fetch.exception() or 'use a larger file'}")
            device.jvm.kill()
            yield Figure("received until kill -9", megabytes(link.bytes(DOWN) - before))
            device = start_device()
            fetch = device.fetch(sample)
        seconds = fetch.get()
        link.await_quiet()
        received.append(link.bytes(DOWN) - before)
        sample.check(device.target(sample))
        yield Figure("fetch after the restart" if kills else f"undisturbed fetch of {megabytes(sample.size)}", f"{seconds:.1f} s")
    yield at_most("more bytes than the undisturbed fetch", (received[1] - received[0]) / MIB, 2, " MiB")


# Slow links.

class LinkCase(NamedTuple):
    profile: str
    direction: int
    uses_messages: bool = False
    has_large_replies: bool = True


LINK_CASES = {"dsl": LinkCase("dsl", DOWN), "satellite": LinkCase("satellite", DOWN),
              "mobile": LinkCase("mobile", DOWN, has_large_replies=False), "mobile-busy": LinkCase("mobile", DOWN),
              "dsl-up": LinkCase("dsl", UP), "dsl-messages": LinkCase("dsl", DOWN, uses_messages=True)}
# One is no fetch. In the other, the replies take a sixth of what the plain socket has to itself.
UNJUDGED_CASES = (LINK_CASES["dsl-messages"], LINK_CASES["mobile-busy"])
IDLE_SECONDS = 4
LARGE_REPLY_BYTES = 20_000


def links(arguments):
    """All cases run at once, each with its own hub, device and two links. One JVM has the hubs, and one the devices."""
    internet = Internet(arguments.emulator)
    cases = {name: LINK_CASES[name] for name in arguments.links}
    pairs = [(internet.link(case.profile), internet.link(case.profile)) for case in cases.values()]
    hubs = Jvm(internet.public_host(len(cases)), arguments.class_path)
    homes = Jvm(internet.home_host(*(link for pair in pairs for link in pair)), arguments.class_path)
    warm_up(hubs, homes, arguments)
    runs = []
    for (name, case), (link, plain), ip in zip(cases.items(), pairs, hubs.host.addresses):
        hub = Node(hubs, f"hub-{name}", ip)
        hub.started.get()
        homes.host.reach_from(link.address, ip)
        device = Node(homes, f"device-{name}", link.address, gossip=EDGE, peers={"bootstrap": [hub.address]})
        size = int(Profile.named(case.profile).usable_bytes_per_second(case.direction) * arguments.link_seconds)
        runs.append(link_case(case, hub, device, link, (ip, plain.address), Sample(size)))
    with ThreadPoolExecutor(len(runs)) as pool:
        for name, figures in zip(cases, pool.map(collect, runs)):
            yield from (figure._replace(what=f"{name}: {figure.what}") for figure in figures)


def warm_up(hubs, homes, arguments):
    """A cold JVM loads classes and encrypts slowly, which would show as latency."""
    for jvm in (hubs, homes):
        first = Node(jvm, f"warm1-{jvm.process.pid}", "127.0.0.1")
        first.started.get()
        second = Node(jvm, f"warm2-{jvm.process.pid}", "127.0.0.2", gossip=EDGE, peers={"bootstrap": [first.address]})
        copy(first, second, Sample(arguments.warm_size))


def collect(figures):
    """The figures up to a failure, and then that failure."""
    collected = []
    try:
        collected.extend(figures)
    except (OSError, RuntimeError, ValueError) as problem:
        collected.append(Figure("runs to its end", repr(problem), "yes", False))
    return collected


def link_case(case, hub, device, link, plain_ips, sample):
    device.await_peer(hub)
    hub.await_peer(device)
    if case.uses_messages:
        transfer = device.ask("receive", path=device.target(sample), bytes=sample.size)
    elif case.direction == DOWN:
        hub.publish(sample).get()
        device.await_reference(sample)
    time.sleep(2)  # both must know the other's topics
    start_probes(case, hub, device)
    time.sleep(IDLE_SECONDS)
    idle = stop_probes(hub, device)

    sender, receiver = (hub, device) if case.direction == DOWN else (device, hub)
    source, sink = plain_ips if case.direction == DOWN else reversed(plain_ips)
    port = sender.jvm.ask("serve", host=source, bytes=sample.size).get()
    before = link.bytes(case.direction)
    start_probes(case, hub, device)
    plain = receiver.jvm.ask("download", host=sink, server=source, port=port)
    start = time.monotonic()
    if case.uses_messages:
        hub.ask("send", path=sample.path).get()
    else:
        transfer = device.fetch(sample) if case.direction == DOWN else device.publish(sample, replica=hub)
    transfer.get()
    seconds = time.monotonic() - start
    wire_bytes = link.bytes(case.direction) - before
    busy = stop_probes(hub, device)
    if case.direction == UP:
        hub.fetch(sample).get()
    sample.check(receiver.target(sample))
    if wire_bytes < sample.size:
        raise RuntimeError(f"only {wire_bytes} bytes have passed the device's link")

    ratio = sample.size / seconds / plain.get()
    yield Figure(f"{megabytes(sample.size)}; plain socket", f"{speed(sample.size, seconds)}; {plain.get() / 1e6:.3g} MB/s")
    what = "speed / plain socket's"
    yield Figure(what, f"{ratio:.2f}") if case in UNJUDGED_CASES else at_least(what, ratio, 0.8)
    if case.direction == DOWN and case.has_large_replies:
        replies = LARGE_REPLY_BYTES * len(busy["20 kB reply"].millis)
        yield Figure("the same, counting the 20 kB replies", f"{ratio * (1 + replies / sample.size):.2f}")
    yield Figure("link bytes / file size", f"{wire_bytes / sample.size:.2f}")
    for kind, calls in busy.items():
        yield Figure(f"{kind}: median, worst", f"{calls} (idle {idle[kind]})")
    errors = [error for calls in (*idle.values(), *busy.values()) for error in calls.errors]
    count = len(errors) + sum(len(calls.millis) for calls in (*idle.values(), *busy.values()))
    yield at_most(f"failures among {count} requests and messages", len(errors), 0)
    if errors:
        yield Figure("the first failure", errors[0])


class Calls(NamedTuple):
    millis: list
    errors: list

    def __str__(self):
        times = f"{statistics.median(self.millis):.0f}, {max(self.millis):.0f} ms" if self.millis else "none"
        return times + (f", {len(self.errors)} failed" if self.errors else "")


def start_probes(case, hub, device):
    hub.ask("probe", peer=device.identity, large=False).get()
    device.ask("probe", peer=hub.identity, large=case.has_large_replies).get()


def stop_probes(hub, device):
    """Returns the calls by kind. A message has failed if it is missing 5 s after the last request has ended."""
    stops = {hub: device.ask("stop"), device: hub.ask("stop")}
    due = {node: published.get() for node, published in stops.items()}
    samples = {hub: [], device: []}

    def calls(node, kind):
        own = [one for one in samples[node] if one["kind"] == kind]
        millis = [one["millis"] for one in own if "millis" in one]
        lost = ["a message has not arrived"] * (due[node] - len(millis)) if kind == "message" else []
        return Calls(millis, [one["error"] for one in own if "error" in one] + lost)

    for _ in range(50):
        for node, taken in samples.items():
            taken += node.ask("latencies").get()
        if not any(calls(node, "message").errors for node in samples):
            break
        time.sleep(0.1)
    return {"request to the hub": calls(device, "small"), "request to the device": calls(hub, "small"),
            "20 kB reply": calls(device, "large"),
            "message to the hub": calls(hub, "message"), "message to the device": calls(device, "message")}


ROWS = {"site": site, "site-kill": site_kill, "gateway": gateway, "lan": lan_speed, "resume": resume, "heap": heap, "links": links}
