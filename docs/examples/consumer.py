"""An instance of the group "shipping"; start several. usage: python3 consumer.py [ws://HOST:4180/bus/text#NODE]...

TOKEN is from: fencewire token create shipping --read orders --group shipping
"""
from bus import Json, serve


def ship(batch: Json) -> Json:
    for order in batch["messages"]:  # one may come twice: make its "id" a unique key in your database
        print("shipped", order["text"], flush=True)
    return {}  # acknowledges the batch; {"reject": "why"} would make a dead letter


serve(
    start={"do": "consume", "topic": "orders", "group": "shipping", "maxBatchSize": 100},
    probe={"do": "unsubscribe", "topic": "orders"},
    handle=ship,
)
