#!/usr/bin/env python3
"""The next release of durable.py. It tells a peer all its news in one message.

Each release passes alone, and this one understands the old one. But the old one does not understand this one:
hearsay try examples/batched.py --from examples/durable.py
"""
import json
import os
import sys
import threading
import time
from typing import Any

FILE = os.path.join(os.environ.get("NODE_DIR", "."), "versions")
me = ""
seen: set[int] = set()
unheard: dict[str, set[int]] = {}  # by peer: not acknowledged yet
lock = threading.RLock()


def send(to: str, body: dict[str, Any]) -> None:
    print(json.dumps({"src": me, "dest": to, "body": body}), flush=True)


def take_in(versions: list[int]) -> None:
    news = set(versions) - seen
    with open(FILE, "a") as file:
        file.writelines(f"{version}\n" for version in sorted(news))
        file.flush()
        os.fsync(file.fileno())
    seen.update(news)
    for waiting in unheard.values():
        waiting.update(news)


def gossip() -> None:
    while True:
        with lock:
            for peer, waiting in unheard.items():
                if waiting:
                    send(peer, {"type": "tell_all", "versions": sorted(waiting)})
        time.sleep(0.2)


def hear(source: str, body: dict[str, Any]) -> None:
    global me
    kind = body["type"]
    answer = {"type": kind + "_ok", "in_reply_to": body.get("msg_id")}
    if kind == "init":
        me = body["node_id"]
    elif kind == "topology":
        unheard.update((peer, set(seen)) for peer in body["topology"][me])
    elif kind == "broadcast":
        take_in([body["message"]])
    elif kind == "read":
        answer["messages"] = sorted(seen)
    elif kind == "tell":
        take_in([body["version"]])
        answer = {"type": "heard", "version": body["version"]}
    elif kind == "tell_all":
        take_in(body["versions"])
        answer = {"type": "heard_all", "versions": body["versions"]}
    else:
        if kind == "heard_all" and source in unheard:
            unheard[source].difference_update(body["versions"])
        return
    send(source, answer)


if os.path.exists(FILE):
    with open(FILE) as stored:
        seen.update(int(line) for line in stored if line.endswith("\n"))
threading.Thread(target=gossip, daemon=True).start()
for line in sys.stdin:
    message = json.loads(line)
    with lock:
        hear(message["src"], message["body"])
