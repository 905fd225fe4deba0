"""Keeps worker.py and consumer.py connected to one of the nodes on their command line.

An argument is the URL of a node's WebSocket. If the node has a name, add that after '#': ws://hub1:4180/bus/text#hub-1
"""
import json
import os
import sys
import time
from collections.abc import Callable
from http import HTTPStatus
from typing import Any, NoReturn
from urllib.parse import urldefrag

import websockets  # pip install websockets
from websockets.sync.client import connect

type Json = dict[str, Any]

# After so long without a message the client sends its probe, and the node has as long again to reply.
QUIET_SECONDS = 15


def serve(start: Json, probe: Json, handle: Callable[[Json], Json], suffix: str | None = None) -> NoReturn:
    """Sends the command `start`, and replies to each message with the result of `handle`. It exits if the token is refused.

    `probe` is a command that changes nothing. `suffix` ends the address to register at, if `start` needs one.
    """
    nodes = sys.argv[1:] or ["ws://127.0.0.1:4180/bus/text"]
    while True:
        url, name = urldefrag(nodes[0])
        label = url.partition("?")[0]  # a query may have the token
        try:
            serve_at(url, f"fencewire.{name or 'node'}.json", start, probe, handle, suffix)
        except websockets.InvalidURI as problem:
            sys.exit(f"{label} is not the URL of a WebSocket: {problem.msg}")
        except (OSError, websockets.WebSocketException) as problem:
            if isinstance(problem, websockets.InvalidStatus) and problem.response.status_code == HTTPStatus.UNAUTHORIZED:
                sys.exit(f"{label} refuses the token in TOKEN: it is missing, revoked, expired, or that of another node")
            print(f"lost {label}: {problem}", file=sys.stderr, flush=True)
            # A revocation closes with this code. The same node tells whether it was one; the next may not know yet.
            close = problem.rcvd if isinstance(problem, websockets.ConnectionClosed) else None
            if not close or close.code != websockets.CloseCode.POLICY_VIOLATION:
                nodes.append(nodes.pop(0))
        time.sleep(1)


def serve_at(url: str, commands: str, start: Json, probe: Json, handle: Callable[[Json], Json], suffix: str | None) -> NoReturn:
    token = os.environ.get("TOKEN", "").strip()
    headers = {"Authorization": f"Bearer {token}"} if token else {}
    # No ping timeout: a pong waits behind unread messages.
    with connect(url, additional_headers=headers, ping_timeout=None, close_timeout=1) as bus:

        def send(address: str, body: Json, reply_address: str | None = None) -> None:
            bus.send(json.dumps({"type": "send", "address": address, "body": body, "replyAddress": reply_address}))

        if suffix:
            bus.send(json.dumps({"type": "register", "address": f"{commands}.{suffix}"}))
        send(commands, start, "start")
        while True:
            try:
                message = bus.recv(QUIET_SECONDS)
            except TimeoutError:
                send(commands, probe, "probe")
                message = bus.recv(QUIET_SECONDS)
            frame = json.loads(message)
            if frame.get("body") == "access_denied":
                raise ConnectionError(frame.get("message", f"it has no address {commands}; put its name after '#' in the URL"))
            if frame["type"] == "err" or "error" in frame["body"]:
                raise ConnectionError(message)
            if frame["address"] == "start":
                print(f"started at {commands}", flush=True)
            elif frame["address"] == "probe":
                print(f"idle at {commands}", flush=True)
            elif "replyAddress" in frame:
                try:
                    reply = handle(frame["body"])
                except Exception as problem:  # noqa: BLE001 - a group retries the message, and a request's caller gets this text
                    reply = {"error": repr(problem)}
                send(frame["replyAddress"], reply)
