"""Runs tools and servers for the checks."""
import contextlib
import functools
import pathlib
import shutil
import subprocess
import time

ROOT = pathlib.Path(__file__).resolve().parents[3]
DEPLOY = ROOT / "deploy"
WORK = ROOT / "target/deploy"
JAR = ROOT / "target/fencewire.jar"
OPENAPI = ROOT / "src/main/resources/io/fencewire/app/admin/openapi.json"
FENCEWIRE = ["java", "-XX:TieredStopAtLevel=1", "-Xmx256m", "-jar", JAR]


class Skipped(Exception):
    """The check can't run on this machine."""


def need(*tools):
    missing = [tool for tool in tools if not shutil.which(tool)]
    if missing:
        raise Skipped("no " + ", ".join(missing))


def attempt(*command, **options):
    return subprocess.run(command, cwd=WORK, text=True, capture_output=True, timeout=300, **options)


def run(*command, **options):
    done = attempt(*command, **options)
    assert done.returncode == 0, f"{command[0]} ended with {done.returncode}:\n{done.stdout}{done.stderr}"
    return done.stdout


def write(path, text):
    file = WORK / path
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(text)
    return file


@contextlib.contextmanager
def server(name, command, is_ready, **options):
    """Starts it, and polls until is_ready(its log)."""
    log = WORK / f"{name}.log"
    with log.open("w") as out:
        process = subprocess.Popen(command, cwd=WORK, stdout=out, stderr=out, **options)
    try:
        deadline = time.monotonic() + 120
        while not is_ready(log.read_text()):
            assert process.poll() is None and time.monotonic() < deadline, f"{name} did not start:\n{log.read_text()[-2000:]}"
            time.sleep(0.2)
        yield process
    finally:
        process.kill()
        process.wait()


def nginx_server(name, site):
    """One nginx process with this site."""
    folders = "".join(f"{kind}_temp_path nginx-temp;" for kind in ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"])
    conf = write(f"{name}.conf", f"daemon off; master_process off; pid {name}.pid; events {{}} http {{ access_log off; {folders}\n{site}}}")
    return server(name, ["nginx", "-e", "stderr", "-p", WORK, "-c", conf], lambda _: (WORK / f"{name}.pid").exists())


@functools.cache
def certificate():
    """A certificate for localhost, and its key."""
    need("openssl")
    run(*"openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -addext subjectAltName=DNS:localhost".split(),
        "-out", "admin.pem", "-keyout", "admin.key")
    return WORK / "admin.pem", WORK / "admin.key"
