"""Checks of a live node's admin port. The ports are fixed, because the network namespace is ours."""
import contextlib
import http.client
import json
import os
import secrets
import socket
import ssl

from websockets.sync.client import connect

from processes import DEPLOY, FENCEWIRE, OPENAPI, ROOT, WORK, attempt, certificate, need, nginx_server, run, server, write

TOKEN = secrets.token_hex()
AUTHORIZATION = {"Authorization": f"Bearer {TOKEN}"}
PROXY = "https://localhost:8443"


def direct():
    return http.client.HTTPConnection("127.0.0.1", 4180, timeout=20)


def call(connection, method, path, body=None, status=200, **headers):
    if body:
        headers["Content-Type"] = "application/json"
    connection.request(method, path, body and json.dumps(body), AUTHORIZATION | headers)
    response = connection.getresponse()
    assert response.status == status, f"{method} {path}: {response.status} {response.read()}"
    return response


@contextlib.contextmanager
def node(name):
    """The shipped hub with one message, in an open network on loopback."""
    write("admin.token", TOKEN).chmod(0o600)
    conf = json.loads((DEPLOY / "hub/hub.json").read_text())
    del conf["network"]
    with server(f"node-{name}", [*FENCEWIRE, "-conf", write("hub.json", json.dumps(conf))], lambda log: " is up" in log):
        call(direct(), "POST", "/api/v1/publish", {"topic": "prices", "text": '{"sku": "tea"}'})
        yield


def metrics():
    need("promtool")
    with node("metrics"):
        text = call(direct(), "GET", "/metrics").read().decode()
        for path, status in ("/health/live", b"200"), ("/health/ready", b"200"), ("/metrics", b"421"):
            with socket.create_connection(("127.0.0.1", 4180), 20) as probe:
                probe.sendall(f"GET {path} HTTP/1.0\r\n\r\n".encode())
                assert probe.makefile("rb").readline().split()[1] == status, f"{path} without a Host header"
    assert "fencewire_server_held" in text, text
    run("promtool", "check", "metrics", input=text)
    assert attempt("promtool", "check", "metrics", input=text.replace("_total", "_all")).returncode != 0


def nginx():
    need("nginx")
    pem, _ = certificate()
    tls = ssl.create_default_context(cafile=pem)
    site = (DEPLOY / "nginx.conf").read_text().replace("/etc/fencewire", str(WORK))

    def proxy():
        return http.client.HTTPSConnection("localhost", 8443, context=tls, timeout=20)

    with node("nginx"), nginx_server("nginx", site):
        assert b"<title>Fencewire" in call(proxy(), "GET", "/").read()
        call(proxy(), "GET", "/", status=401, Authorization="")
        message = {"topic": "a/b", "text": "through nginx"}
        call(proxy(), "POST", "/api/v1/publish", message, 403, Origin="https://localhost:1")
        call(proxy(), "POST", "/api/v1/publish", message, Origin=PROXY)
        for path in "messages?topic=a%2Fb&last=1", "topics/a%2Fb/messages?last=1":
            with call(proxy(), "GET", f"/api/v1/{path}") as stream:
                assert any(b"through nginx" in stream.readline() for _ in range(12)), path
        with connect("wss://localhost:8443/bus/text", ssl=tls, origin=PROXY, additional_headers=AUTHORIZATION, proxy=None) as bus:
            bus.send(json.dumps({"type": "send", "address": "fencewire.hub.json", "replyAddress": "r", "body": {"do": "peers"}}))
            assert json.loads(bus.recv(20))["body"]["peers"] == []
        assert "a/b" in run(*FENCEWIRE, "topic", "list", "--admin", PROXY, "--ca-file", pem, "--token-file", "admin.token")
        through = "--admin", PROXY, "--ca-file", pem, "--token-file", "admin.token"
        large = write("large.txt", "0123456789" * 300_000)
        run(*FENCEWIRE, "file", "get", "firmware", run(*FENCEWIRE, "file", "put", "firmware", large, *through).strip(), "copy.txt", *through)
        assert (WORK / "copy.txt").read_text() == large.read_text()
        assert json.load(call(proxy(), "DELETE", "/api/v1/topics/a%2Fb", Origin=PROXY))["topic"] == "a/b"


def schemathesis():
    """Streams never end, and peers/connect would dial generated addresses."""
    need("schemathesis")
    with node("schemathesis"):
        write("schemathesis.log", run(
            "schemathesis", "run", OPENAPI, "--url=http://127.0.0.1:4180", f"--header=Authorization: Bearer {TOKEN}",
            "--exclude-path-regex=/(messages|events|websocket|bus/text|peers/connect)$", "--max-redirects=0",
            "--checks=status_code_conformance,content_type_conformance,response_schema_conformance",
            "--phases=fuzzing", "--max-examples=8", "--seed=1", "--no-shrink", "--suppress-health-check=all",
            "--request-timeout=30", "--no-color",
            env=os.environ | {"PYTHONPATH": str(ROOT / "src/it/deploy"), "SCHEMATHESIS_HOOKS": "fuzz_hooks", "no_proxy": "*"}))
