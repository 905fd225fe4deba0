"""A private network whose only known address is nginx's port 443."""
import json
import os
import re
import time

from processes import DEPLOY, FENCEWIRE, WORK, certificate, need, nginx_server, run, server, write

URL = "wss://localhost/peers"


def is_up(log):
    return " is up" in log


def until(what, condition):
    deadline = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < deadline, f"not within 60 s: {what}"
        time.sleep(0.2)


def ingress():
    """INGRESS_IDLE is a number of seconds in which nothing is sent, and no connection may close."""
    need("nginx")
    pem, _ = certificate()
    shipped = (DEPLOY / "hub/nginx-peers.conf").read_text()
    site = shipped.replace("/etc/fencewire/ingress", str(WORK / "admin"))
    client = os.environ | {"FENCEWIRE_WEB_SOCKET_CA_FILE": str(pem)}

    def command(*arguments):
        return run(*FENCEWIRE, *arguments, env=client).strip()

    def on_hub(*arguments):
        return command(*arguments, "--token-file", "admin.token")

    def has_read(text):
        return lambda: text in (WORK / "ingress-reader.log").read_text()

    def connections():
        return [peer for peer in json.loads(on_hub("peer", "list", "--json"))["peers"] if "anna" in json.dumps(peer)]

    first = command("network", "create", "hives", "--format", "2", "--bootstrap", URL)
    conf = json.loads((DEPLOY / "hub/hub.json").read_text())
    conf["listen"] = {"host": "127.0.0.1", "port": 0}
    conf["storage"]["directory"] = "ingress-messages"
    conf["key"] = "ingress-hub.key"
    variables = dict(re.findall(r"(FENCEWIRE_\w+)=(\S+)", shipped)) | {"FENCEWIRE_NETWORK_INVITATION": first}
    hub = [*FENCEWIRE, "-conf", write("ingress-hub.json", json.dumps(conf))]
    member = [*FENCEWIRE, "-conf", write("ingress-member.json", json.dumps({
        "network": {"folder": "anna.network"}, "key": "anna.key", "listen": {"port": 0},
        "admin": {"enabled": True, "port": 4181, "tokenFile": "admin.token"}}))]
    reader = [*FENCEWIRE, "subscribe", "orders", "--from-start", "--admin", "127.0.0.1:4181", "--token-file", "admin.token"]

    with server("ingress-hub", hub, is_up, env=client | variables):
        with nginx_server("ingress-nginx", site) as proxy:
            invitation = command("member", "invite", "anna", "--owner", "hives")
            on_hub("publish", "orders", "before")
            with (server("ingress-member", member, is_up, env=client | {"FENCEWIRE_NETWORK_INVITATION": invitation}),
                  server("ingress-reader", reader, lambda log: "before" in log)):
                [before] = connections()
                assert re.search("web_?socket", json.dumps(before), re.IGNORECASE), before
                time.sleep(int(os.environ.get("INGRESS_IDLE", "0")))
                assert [peer["token"] for peer in connections()] == [before["token"]]

                proxy.kill()
                proxy.wait()
                on_hub("publish", "orders", "meanwhile")
                with nginx_server("ingress-nginx-again", site):
                    until("the reader is back", has_read("meanwhile"))
                    command("member", "remove", "anna", "--owner", "hives")
                    until("the removed member is gone", lambda: not connections())
    assert "share one limit" not in (WORK / "ingress-hub.log").read_text()
