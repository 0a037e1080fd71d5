#!/usr/bin/env python3
"""A counter for Maelstrom's g-counter workload, which keeps each node's sum in the service seq-kv."""
import json
import sys
import threading
import time

me, nodes, last_id = "", [], 0
sums = {}  # by node
asked = {}  # whose sum a request is about
lock = threading.RLock()


def send(to, body):
    print(json.dumps({"src": me, "dest": to, "body": body}), flush=True)


def ask_for_sums():
    global last_id
    while True:
        time.sleep(0.5)
        with lock:
            for node in nodes:
                last_id += 1
                asked[last_id] = node
                send("seq-kv", {"type": "read", "key": node, "msg_id": last_id})


def hear(source, body):
    global me, nodes
    kind = body["type"]
    answer = {"type": kind + "_ok", "in_reply_to": body.get("msg_id")}
    if kind == "init":
        me, nodes = body["node_id"], [node for node in body["node_ids"] if node != body["node_id"]]
    elif kind == "add":
        sums[me] = sums.get(me, 0) + body["delta"]
        send("seq-kv", {"type": "write", "key": me, "value": sums[me]})
    elif kind == "read":
        answer["value"] = sum(sums.values())
    else:
        if kind == "read_ok":
            sums[asked[body["in_reply_to"]]] = body["value"]
        return
    send(source, answer)


threading.Thread(target=ask_for_sums, daemon=True).start()
for line in sys.stdin:
    message = json.loads(line)
    with lock:
        if message["body"]["type"] != "topology":
            hear(message["src"], message["body"])
