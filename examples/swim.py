#!/usr/bin/env python3
"""A small node of SWIM, which finds out who is alive: hearsay try examples/swim.toml

Usage: swim.py ADDRESS PORT PEER... [--never refutes|forgets|retries]

It follows A. Das, I. Gupta and A. Motivala, "SWIM: scalable weakly-consistent infection-style process group
membership protocol" (DSN 2002). Each datagram carries all that its sender believes. --never plants a bug:
hearsay try examples/swim.toml --never retries
"""
import argparse
import contextlib
import json
import random
import select
import socket
import time
import zlib
from typing import Any

ALIVE, SUSPECT, DEAD = 0, 1, 2
PERIOD = 1.0  # seconds between two probes
SUSPICION = 5.0  # seconds in which a suspect may refute
HELPERS = 3
RETRY = 5  # periods between two pings to the dead

parser = argparse.ArgumentParser()
parser.add_argument("address")
parser.add_argument("port", type=int)
parser.add_argument("peers", nargs="*")
parser.add_argument("--never", choices=["refutes", "forgets", "retries"])
options = parser.parse_args()
me = options.address

# By node: its incarnation and its state. The greater pair is the newer one. Only a node raises its incarnation.
UNKNOWN = (-1, DEAD)
beliefs = {peer: UNKNOWN for peer in options.peers} | {me: (0, ALIVE)}
suspected: dict[str, float] = {}  # since when
answered: set[str] = set()  # in this period


def send(to: str, kind: str, **more: str) -> None:
    text = json.dumps({"kind": kind, "beliefs": beliefs, **more}).encode()
    with contextlib.suppress(OSError):  # there may be no route to the peer
        udp.sendto(b"%08x" % zlib.crc32(text) + text, (to, options.port))


def believe(node: str, belief: tuple[int, int]) -> None:
    if (beliefs[node][1] == DEAD) != (belief[1] == DEAD):
        print("dead:" if belief[1] == DEAD else "alive:", node, flush=True)
    beliefs[node] = belief
    suspected.pop(node, None)
    if belief[1] == SUSPECT:
        suspected[node] = time.monotonic()


def hear_rumour(node: str, incarnation: int, state: int) -> None:
    if node == me:
        if (incarnation, state) > beliefs[me] and options.never != "refutes":
            beliefs[me] = (incarnation + 1, ALIVE)
        return
    beliefs.setdefault(node, UNKNOWN)
    if state == DEAD and beliefs[node][1] != DEAD:
        state = SUSPECT  # the sender may just come out of a partition
    if (incarnation, state) > beliefs[node]:
        believe(node, (incarnation, state))


def hear(sender: str, message: dict[str, Any]) -> None:
    for node, (incarnation, state) in message["beliefs"].items():
        hear_rumour(node, incarnation, state)
    if message["kind"] == "ping":
        send(sender, "ack", of=me, asker=message["asker"])
    elif message["kind"] == "ping-req":
        send(message["target"], "ping", asker=sender)
    elif message["asker"] == me:
        answered.add(message["of"])
    else:
        send(message["asker"], "ack", of=message["of"], asker=message["asker"])


def listen(seconds: float) -> None:
    end = time.monotonic() + seconds
    while select.select([udp], [], [], max(end - time.monotonic(), 0))[0]:
        text, (sender, _) = udp.recvfrom(65536)
        if text[:8] == b"%08x" % zlib.crc32(text[8:]):
            hear(sender, json.loads(text[8:]))


def probe(target: str, others: list[str]) -> None:
    answered.clear()
    send(target, "ping", asker=me)
    listen(PERIOD / 2)
    if target not in answered:
        for helper in random.sample(others, min(HELPERS, len(others))):
            send(helper, "ping-req", target=target)
    listen(PERIOD / 2)
    if target not in answered and beliefs[target][1] == ALIVE:
        believe(target, (beliefs[target][0], SUSPECT))


udp = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
udp.bind((me, options.port))
print("alive:", me, flush=True)
periods = 0
while True:
    periods += 1
    retries = periods % RETRY == 0 and options.never != "retries"
    peers = [peer for peer in beliefs if peer != me]
    for peer in peers:
        if beliefs[peer] == UNKNOWN or (beliefs[peer][1] == DEAD and retries):
            send(peer, "ping", asker=me)
    living = [peer for peer in peers if beliefs[peer][1] != DEAD]
    if living:
        probe(living.pop(random.randrange(len(living))), living)
    else:
        listen(PERIOD)
    for peer, since in list(suspected.items()):
        if time.monotonic() - since > SUSPICION and options.never != "forgets":
            believe(peer, (beliefs[peer][0], DEAD))
