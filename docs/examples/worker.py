"""A worker for the topic "upper". usage: python3 worker.py [ws://HOST:4180/bus/text#NODE]...

TOKEN is from: fencewire token create worker --handle upper
"""
from bus import Json, serve

HANDLE = {"do": "handle", "topic": "upper", "atOnce": 1}


def work(job: Json) -> Json:
    return {"error": "the job is not text"} if job["text"] is None else {"text": job["text"].upper()}


serve(start=HANDLE, probe=HANDLE, handle=work, suffix="handle.upper")
