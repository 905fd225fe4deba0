"""The programs that a row starts on its hosts, Fencewire and Syncthing, and the files that they move."""
import hashlib
import http.client
import itertools
import json
import os
import re
import socket
import subprocess
import threading
import time
from concurrent.futures import Future
from datetime import datetime
from pathlib import Path
from xml.etree import ElementTree

from network import BENCH, until

TIMEOUT_SECONDS = 600
PORT = 4130


class Sample:
    """A file of random bytes."""

    numbers = itertools.count(1)

    def __init__(self, size):
        self.size = size
        self.name = f"sample{next(self.numbers)}"
        self.path = Path(self.name).resolve()
        digest = hashlib.sha256()
        with self.path.open("wb") as out:
            for offset in range(0, size, 1 << 20):
                part = os.urandom(min(1 << 20, size - offset))
                digest.update(part)
                out.write(part)
            os.fsync(out.fileno())  # or the writeback would slow the transfer
        self.sha256 = digest.digest()

    def check(self, copy):
        """Compares the SHA-256 of a copy, and deletes it."""
        digest = hashlib.sha256()
        with copy.open("rb") as content:
            while part := content.read(1 << 20):
                digest.update(part)
        if digest.digest() != self.sha256:
            raise ValueError(f"{copy.name} does not have the SHA-256 of its source")
        copy.unlink()


class Reply(Future):
    def get(self):
        return self.result(TIMEOUT_SECONDS)


class Jvm:
    """A FileAgent on a host."""

    def __init__(self, host, class_path, heap="512m"):
        self.host = host
        self.replies = {}
        self.ids = itertools.count()
        self.lock = threading.Lock()
        # Without the dead ratio of 0, a full collection leaves garbage that would count as live heap.
        self.process = subprocess.Popen(
            [*host.enter, "java", f"-Xmx{heap}", "-XX:+UseSerialGC", "-XX:MarkSweepDeadRatio=0",
             "-XX:-UsePerfData", "-XX:+ExitOnOutOfMemoryError",
             f"-Dlogback.configurationFile={BENCH}/files/logback.xml", *os.environ.get("JAVA_OPTS", "").split(),
             "-cp", class_path, "io.fencewire.bench.files.FileAgent"],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, bufsize=1)
        threading.Thread(target=self.read, daemon=True).start()

    def read(self):
        for line in self.process.stdout:
            if line.startswith("= "):
                answer = json.loads(line[2:])
                reply = self.replies.pop(answer["id"])
                if "error" in answer:
                    reply.set_exception(RuntimeError(answer["error"]))
                else:
                    reply.set_result(answer["result"])
            elif not re.search("this node is open|no peer yet", line):
                print(f"  {self.host.addresses[0]}| {line[:300].rstrip()}", flush=True)
        for reply in list(self.replies.values()):
            reply.set_exception(RuntimeError(f"the JVM at {self.host.addresses[0]} has ended"))

    def ask(self, op, **arguments):
        with self.lock:
            number = next(self.ids)
            reply = self.replies[number] = Reply()
            self.process.stdin.write(json.dumps({"id": number, "op": op, **arguments}, default=str) + "\n")
        return reply

    def kill(self):
        self.process.kill()
        self.process.wait()


class Node:
    """A node with a key and a directory, in the background. Under the same name it starts again with both."""

    def __init__(self, jvm, name, ip=None, **groups):
        self.jvm = jvm
        self.name = name
        ip = ip or jvm.host.addresses[0]
        self.address = f"{ip}:{PORT}"
        self.started = jvm.ask("start", options={
            "node": name, "network": {"name": "bench"}, "listen": {"host": ip, "port": PORT},
            "key": f"{name}.key", "storage": {"directory": name}, **groups})

    @property
    def identity(self):
        return self.started.get()

    def ask(self, op, **arguments):
        self.started.get()
        return self.jvm.ask(op, node=self.name, **arguments)

    def await_peer(self, other):
        until(f"{self.name} to reach {other.name}", lambda: other.identity in self.ask("peers").get())

    def publish(self, sample, replica=None):
        return self.ask("publish", path=sample.path, replica=replica and replica.identity)

    def await_reference(self, sample):
        self.ask("await", file=sample.name).result(90)

    def target(self, sample):
        return Path(f"{self.name}.{sample.name}").resolve()

    def fetch(self, sample):
        return self.ask("fetch", file=sample.name, path=self.target(sample))

    def await_progress(self, transfer, size):
        """Returns whether the transfer still runs when it has passed so many bytes."""
        until(f"{size} bytes at {self.name}", lambda: self.ask("progress").get() >= size or transfer.done(), TIMEOUT_SECONDS)
        return not transfer.done()


class Syncthing:
    """A device with one folder. It has local discovery, and nothing that would call the Internet."""

    OPTIONS = {"listenAddress": "tcp://0.0.0.0:22000", "globalAnnounceEnabled": "false", "relaysEnabled": "false",
               "natEnabled": "false", "crashReportingEnabled": "false", "urAccepted": "-1", "autoUpgradeIntervalH": "0",
               "setLowPriority": "false", "reconnectionIntervalS": "5"}

    def __init__(self, host):
        self.host = host
        self.home = Path(f"syncthing-{host.addresses[0]}").resolve()
        self.folder = self.home / "folder"
        self.command = [*host.enter, "env", f"HOME={self.home}", "STMONITORED=1", "syncthing"]
        subprocess.run([*self.command, "generate", "--no-default-folder", "--home", self.home], check=True, capture_output=True)
        self.tree = ElementTree.parse(self.home / "config.xml")
        self.id = self.tree.find("device").get("id")
        self.process = None

    @staticmethod
    def connect(hosts):
        """Starts a full mesh. The first device has a known address, and the others are discovered."""
        devices = [Syncthing(host) for host in hosts]
        for device in devices:
            device.start(devices)
        for device in devices:
            until("Syncthing's connections", lambda one=device: one.connections() == len(devices) - 1, 150)
            device.item_events()  # this starts their recording
        return devices

    def start(self, devices):
        root = self.tree.getroot()
        (self.folder / ".stfolder").mkdir(parents=True)
        folder = ElementTree.SubElement(root, "folder", id="files", path=str(self.folder), fsWatcherEnabled="false")
        for device in devices:
            ElementTree.SubElement(folder, "device", id=device.id)
            if device is not self:
                address = ElementTree.SubElement(ElementTree.SubElement(root, "device", id=device.id), "address")
                address.text = f"tcp://{device.host.addresses[0]}:22000" if device is devices[0] else "dynamic"
        for option, value in self.OPTIONS.items():
            root.find(f"options/{option}").text = value
        root.find("gui/address").text = str(self.home / "api")
        self.tree.write(self.home / "config.xml")
        self.process = subprocess.Popen([*self.command, "serve", "--no-browser", "--home", self.home],
                                        stdout=None if os.environ.get("LOG") else subprocess.DEVNULL)

    def rest(self, path, method="GET"):
        connection = http.client.HTTPConnection("localhost")
        with socket.socket(socket.AF_UNIX) as connection.sock:
            connection.sock.settimeout(TIMEOUT_SECONDS)
            connection.sock.connect(str(self.home / "api"))
            connection.request(method, f"/rest/{path}", headers={"X-API-Key": self.tree.find("gui/apikey").text})
            response = connection.getresponse()
            if response.status != 200:
                raise RuntimeError(f"Syncthing answers {path} with {response.status} {response.read()}")
            return json.loads(response.read() or "null")

    def connections(self):
        try:
            return sum(one["connected"] for one in self.rest("system/connections")["connections"].values())
        except (FileNotFoundError, ConnectionRefusedError):  # it does not listen yet
            return 0

    def item_events(self, since=0, seconds=0):
        return self.rest(f"events?events=ItemStarted,ItemFinished&since={since}&timeout={seconds}")

    def publish(self, sample):
        """Returns the seconds of the scan."""
        os.link(sample.path, self.folder / sample.name)
        start = time.monotonic()
        self.rest("db/scan?folder=files", "POST")
        return time.monotonic() - start

    def await_pull(self, sample):
        """Returns when it began to pull the file, and when it had it, by its own events."""
        since, times, end = 0, {}, time.monotonic() + TIMEOUT_SECONDS
        while "ItemFinished" not in times:
            if time.monotonic() > end:
                raise TimeoutError(f"waited {TIMEOUT_SECONDS} s for Syncthing's pull")
            for event in self.item_events(since, 10):
                since = event["id"]
                if event["data"]["item"] == sample.name and not event["data"].get("error"):
                    times.setdefault(event["type"], datetime.fromisoformat(event["time"]).timestamp())
        return times["ItemStarted"], times["ItemFinished"]

    def kill(self):
        self.process.kill()
        self.process.wait()
