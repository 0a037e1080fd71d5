#!/usr/bin/env python3
"""A broadcast node for links that lose nothing, with one quirk: quirky.py QUIRK

It logs every message, reads the "id" of envelopes, and its own messages have no "type".
"""
import json
import os
import select
import sys
import time

QUIRK = sys.argv[1]
me, peers, held, timers, late_reads = "", [], set(), [], 0
began = time.monotonic()


def send(to, body):
    os.write(1, json.dumps({"src": me, "dest": to, "body": body}).encode() + b"\n")


def after(seconds, action):
    timers.append((time.monotonic() + seconds, action))
    timers.sort(key=lambda timer: timer[0])


def tell(values):
    for peer in peers:
        send(peer, {"values": list(values)})


def hear(message):
    global me, peers, late_reads
    assert isinstance(message["id"], int)
    body = message["body"]
    kind = body.get("type")
    print("got", kind, body.get("message"), file=sys.stderr, flush=True)
    answer = {"type": f"{kind}_ok", "in_reply_to": body.get("msg_id")}
    if kind is None:
        return after(3 if QUIRK == "serves-late" else 0, lambda: held.update(body["values"]))
    if kind == "ts_ok":
        return tell([body["in_reply_to"]])
    if kind == "init":
        me, peers = body["node_id"], [node for node in body["node_ids"] if node != body["node_id"]]
        if QUIRK == "expires":
            after(8, held.clear)
    elif kind == "broadcast":
        held.add(body["message"])
        if QUIRK == "asks-for-a-number":
            send("lin-tso", {"type": "ts", "msg_id": body["message"]})
        elif QUIRK not in ("tells-when-read", "tells-nobody"):
            after(15 if QUIRK == "tells-late" else 0, lambda: tell([body["message"]]))
    elif kind == "read":
        answer["messages"] = list(held) or None
        late_reads += time.monotonic() > began + 5
        if QUIRK == "misses-a-read" and late_reads == 1 or QUIRK == "falls-silent" and late_reads > 0:
            return None
        if QUIRK == "tells-when-read":
            tell(held)
    return send(message["src"], answer)


rest = b""
while True:
    while timers and timers[0][0] <= time.monotonic():
        timers.pop(0)[1]()
    if select.select([0], [], [], max(timers[0][0] - time.monotonic(), 1e-6) if timers else None)[0]:
        more = os.read(0, 65536)
        if not more:
            break
        *lines, rest = (rest + more).split(b"\n")
        for line in lines:
            hear(json.loads(line))
