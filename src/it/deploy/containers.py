"""Runs the containers' commands with an invitation, as user 10001 on a read-only root. Each runs alone."""
import concurrent.futures
import glob
import json
import os
import pathlib
import re
import shutil
import signal

import yaml

from processes import DEPLOY, FENCEWIRE, JAR, WORK, Skipped, need, run, server, write

USER = 10001
STATE = "/var/lib/fencewire"
INVITATION = "FENCEWIRE_NETWORK_INVITATION"
ENTRYPOINT = json.loads(re.search(r"^ENTRYPOINT (.*)", (DEPLOY / "Dockerfile").read_text(), re.M)[1])


def volume(path):
    folder = WORK / path
    folder.mkdir(parents=True, exist_ok=True)
    os.chown(folder, USER, USER)
    return folder


def sandbox(mounts, environment, command, *options):
    java = pathlib.Path(shutil.which("java")).resolve().parents[1]
    system = ["/usr", "/bin", *glob.glob("/lib*"), *glob.glob("/etc/java*"), *glob.glob("/etc/ssl/certs"), java]
    read_only = [*zip(system, system), (WORK / "hosts", "/etc/hosts"), (JAR, "/opt/fencewire/fencewire.jar")]
    words = ["bwrap", *options, "--unshare-net", "--unshare-uts", "--hostname", "one", "--die-with-parent",
             "--cap-add", "CAP_SETUID", "--cap-add", "CAP_SETGID", "--proc", "/proc", "--dev", "/dev", "--dir", STATE]
    for source, target, is_read_only in [(*pair, True) for pair in read_only] + mounts:
        words += ["--dir", os.path.dirname(target), "--ro-bind" if is_read_only else "--bind", source, target]
    variables = environment | {"PATH": f"{java}/bin:/usr/bin:/bin", "JAVA_TOOL_OPTIONS": "-XX:TieredStopAtLevel=1"}
    return [*words, "--remount-ro", "/", "--chdir", STATE,
            "setpriv", f"--reuid={USER}", f"--regid={USER}", "--clear-groups", "--inh-caps=-all", "--no-new-privs",
            "env", "-i", *(f"{name}={value}" for name, value in variables.items()), *command]


def start_and_stop(name, mounts, environment, command):
    assert "-XX:+ExitOnOutOfMemoryError" in command, f"{name} would not restart when its heap is full"
    info = WORK / f"{name}.json"
    with info.open("w") as out:
        words = sandbox(mounts, environment, command, "--info-fd", str(out.fileno()))
        with server(name, words, lambda log: " is up" in log, pass_fds=[out.fileno()]) as process:
            os.kill(json.loads(info.read_text())["child-pid"], signal.SIGTERM)
            assert process.wait(60) == 143, f"{name} ended with {process.returncode}"
    log = (WORK / f"{name}.log").read_text()
    assert "network 'shops'" in log and not re.search(" ERROR |Read-only file system", log), f"{name}:\n{log}"


def service(folder, name, invitation):
    model = json.loads(run("docker-compose", "-f", DEPLOY / folder / "compose.yaml", "config", "--format=json",
                           env=os.environ | {INVITATION: invitation}))["services"][name]
    mounts = [(volume(f"compose-{name}{path}"), path, False) for path in model["tmpfs"]]
    for mount in model["volumes"]:
        source = pathlib.Path(mount["source"])
        if mount["type"] == "volume":
            source = volume(f"compose-{name}/{source}")
        elif source.name in ("node.key", "bus.p12"):
            source = WORK / source.name
        mounts.append((source, mount["target"], mount.get("read_only")))
    command = (model.get("entrypoint") or ENTRYPOINT) + (model.get("command") or [])
    start_and_stop(f"compose-{name}", mounts, model["environment"], command)


def pod(manifest, name, invitation):
    objects = {one["kind"]: one for one in yaml.safe_load_all((DEPLOY / manifest).read_text())}
    spec = objects["StatefulSet"]["spec"]["template"]["spec"]
    files = objects["ConfigMap"]["data"] if "ConfigMap" in objects else {"hub.json": (DEPLOY / "hub/hub.json").read_text()}
    for file, text in files.items():
        write(f"{name}/etc/{file}", text)
    for file, folder in ("bus.p12", "etc"), ("node.key", "secret"):
        secret = shutil.copy(WORK / file, volume(f"{name}/{folder}"))
        os.chown(secret, 0, USER)  # as fsGroup does
        os.chmod(secret, 0o440)
    values = {INVITATION: invitation, "POD_IP": "127.0.0.1"}

    def parts(container):
        return ([(volume(f"{name}/{one['name']}"), one["mountPath"], one.get("readOnly")) for one in container["volumeMounts"]],
                {one["name"]: values[one["name"]] for one in container.get("env", [])},
                [word.replace("$(POD_IP)", values["POD_IP"])
                 for word in container.get("command", ENTRYPOINT) + container.get("args", [])])

    for container in spec.get("initContainers", []):
        run(*sandbox(*parts(container)))
    start_and_stop(name, *parts(spec["containers"][0]))


def containers():
    need("bwrap", "setpriv", "docker-compose", "keytool")
    if os.geteuid() != 0:
        raise Skipped(f"only root can become user {USER}")
    write("hosts", "127.0.0.1 localhost one fencewire-cluster\n127.0.0.2 two\n127.0.0.3 three\n")
    created = run(*FENCEWIRE, *"network create shops --format 2 --bootstrap 127.0.0.1:4130".split())
    invitation = re.search(r"fwinv1\S+", created)[0]
    run(*FENCEWIRE, "keygen", "--out", "node.key")
    os.chown(WORK / "node.key", USER, USER)
    run(*"keytool -genkeypair -alias bus -keyalg EC -dname CN=fencewire-bus -keystore bus.p12 -storepass fencewire".split())
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        for started in [pool.submit(*case, invitation) for case in [
                (service, "compose", "one"), (pod, "kubernetes/fencewire.yaml", "pod-cluster"),
                (service, "hub", "hub"), (pod, "hub/kubernetes.yaml", "pod-hub")]]:
            started.result()
