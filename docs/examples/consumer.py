"""An instance of the group "shipping"; start several. usage: python3 consumer.py [ws://127.0.0.1:4180/bus/text]"""
import json
import os
import sys
import time

from websockets.exceptions import WebSocketException  # pip install websockets
from websockets.sync.client import connect

URL = sys.argv[1] if len(sys.argv) > 1 else "ws://127.0.0.1:4180/bus/text"
TOKEN = os.environ.get("TOKEN")  # from: fencewire token create shipping --read orders --group shipping
HEADERS = {"Authorization": f"Bearer {TOKEN}"} if TOKEN else {}
CONSUME = {"do": "consume", "topic": "orders", "group": "shipping", "maxBatchSize": 100}


def ship(orders: list[dict]) -> None:
    for order in orders:  # one may come twice: make its "id" a unique key in your database
        print("shipped", order["text"], flush=True)


def serve() -> None:
    # No ping timeout: a pong waits behind unread messages.
    with connect(URL, additional_headers=HEADERS, ping_timeout=None) as bus:
        bus.send(json.dumps({"type": "send", "address": "fencewire.node.json", "body": CONSUME, "replyAddress": "consume"}))
        for message in bus:
            frame = json.loads(message)
            if frame["type"] == "err" or "error" in frame["body"]:
                raise ConnectionError(message)
            if frame["address"] == "consume":
                print("consuming", flush=True)
                continue
            try:
                ship(frame["body"]["messages"])
                reply = {}
            except Exception as problem:  # the hub retries; {"reject": "why"} would make a dead letter
                reply = {"error": repr(problem)}
            bus.send(json.dumps({"type": "send", "address": frame["replyAddress"], "body": reply}))


while True:
    try:
        serve()
    except (OSError, WebSocketException) as problem:
        print(f"reconnecting: {problem}", file=sys.stderr)
    time.sleep(1)
