"""A private network's hub under Wine: start, publish, kill, check, restart and read. `run` calls it."""

import json
import os
import re
import signal
import socket
import subprocess
import sys
import tarfile
from pathlib import Path

TEXT = "Grüße € 😀"
LAUNCHER = ["wine", "cmd", "/c", r"fencewire\bin\fencewire.cmd"]


def run(line: str, text: str = "") -> bytes:
    Path("input").write_bytes(text.encode())
    with open("input", "rb") as source:  # Wine can't peek into a pipe of Linux
        done = subprocess.run(LAUNCHER + line.split(), stdin=source, capture_output=True, check=False)
    print(f"fencewire {line}: {done.returncode} {done.stderr!r}", flush=True)
    assert done.returncode == 0, done.stdout
    return done.stdout


def start(line: str, awaited: str) -> str:
    """Leaves a command running until the namespace ends, and returns the first match in its output."""
    process = subprocess.Popen(
        LAUNCHER + line.split(), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT
    )
    assert process.stdout
    for printed in process.stdout:
        print(printed, flush=True)
        assert b"can be read by" not in printed
        if found := re.search(awaited, printed.decode()):
            return found[1]
    raise AssertionError(f"fencewire {line} has ended")


def main(archive: str, work: str) -> None:
    signal.alarm(600)
    home = Path(work, "Program Files (x86)")
    with tarfile.open(archive) as files:
        files.extractall(home, [one for one in files if "/runtime" not in one.name])
    os.chdir(home)
    os.environ["JAVA_OPTS"] = "-XX:TieredStopAtLevel=1"
    with socket.create_server(("127.0.0.1", 0)) as free:
        address = f"127.0.0.1:{free.getsockname()[1]}"
    hub, admin = f"run --listen {address} --data hub --admin 127.0.0.1:0", r"^admin +http://([\d.:]+)"

    Path("hub.txt").write_bytes(run(f"network create fleet --bootstrap {address}"))
    start(hub + " --invitation hub.txt", admin)
    key = next(Path("hub").glob("*.key"))
    identity = re.findall("(?m)^#.*([0-9a-f]{64})", key.read_text())[0]
    run(f"publish news --invitation hub.txt --replica {identity} --timeout 60s", TEXT)

    # The lock file ends with the hub's Windows process id.
    process = Path(f"{key}.lock").read_text().split()[-1]
    subprocess.run(["wine", "taskkill", "/f", "/pid", process], check=True, capture_output=True)
    run("check hub")
    port = start(hub, admin)
    message = start(f"subscribe news --from-start --json --admin {port} --token-file hub/admin.token", r"^(\{.*\})")
    assert TEXT in json.loads(message).values(), message

    # Wine stores an ACL as a POSIX mode: the user as owner and group, and everyone else as others.
    for secret in [key, Path("hub/admin.token"), Path("hub/messages"), Path("fleet")]:
        assert secret.stat().st_mode & 0o007 == 0, f"others can use {secret}"


main(*sys.argv[1:])
