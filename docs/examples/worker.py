"""A worker for the topic "upper". usage: python3 worker.py [ws://127.0.0.1:4180/bus/text]"""
import json
import os
import sys
import time

from websockets.exceptions import WebSocketException  # pip install websockets
from websockets.sync.client import connect

URL = sys.argv[1] if len(sys.argv) > 1 else "ws://127.0.0.1:4180/bus/text"
TOKEN = os.environ.get("TOKEN")  # from: fencewire token create worker --handle upper
HEADERS = {"Authorization": f"Bearer {TOKEN}"} if TOKEN else {}
COMMANDS = "fencewire.node.json"
JOBS = COMMANDS + ".handle.upper"


def work(text: str | None) -> dict[str, str]:
    return {"error": "the job is not text"} if text is None else {"text": text.upper()}


def serve() -> None:
    # No ping timeout: a pong waits behind unread messages.
    with connect(URL, additional_headers=HEADERS, ping_timeout=None) as bus:
        bus.send(json.dumps({"type": "register", "address": JOBS}))
        handle = {"do": "handle", "topic": "upper", "atOnce": 1}
        bus.send(json.dumps({"type": "send", "address": COMMANDS, "body": handle, "replyAddress": "handle"}))
        for message in bus:
            frame = json.loads(message)
            if frame["type"] == "err" or "error" in frame["body"]:
                raise ConnectionError(message)
            if frame["address"] == JOBS:
                reply = work(frame["body"]["text"])
                bus.send(json.dumps({"type": "send", "address": frame["replyAddress"], "body": reply}))
            else:
                print("working", flush=True)


while True:
    try:
        serve()
    except (OSError, WebSocketException) as problem:
        print(f"reconnecting: {problem}", file=sys.stderr)
    time.sleep(1)
