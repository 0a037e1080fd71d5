#!/usr/bin/env python3
"""A registry in which each node owns its keys: hearsay try examples/registry.toml

Usage: registry.py ADDRESS PORT PEER... [--careless]

Clients send "set KEY VALUE", "del KEY" or "all" over TCP. An owner numbers its writes, and a delete leaves a
tombstone. Each second, a node asks each peer for the writes after the last one that it has. The keys of a silent
peer vanish. An owner drops its tombstones once it has a hundred. A node that has missed one of them then gets all
keys anew. With --careless, it gets only the newer writes. That is a bug.
"""
import argparse
import contextlib
import json
import random
import select
import socket
import time
import zlib
from dataclasses import dataclass, field

MOST_TOMBSTONES = 100
TIMEOUT = 5


@dataclass
class Keys:
    """The keys of one owner. Each has the number of its last write, and its value; "" in a tombstone."""
    life: int = 0
    number: int = 0
    entries: dict[str, tuple[int, str]] = field(default_factory=dict)
    heard: float = float("-inf")


parser = argparse.ArgumentParser()
parser.add_argument("address")
parser.add_argument("port", type=int)
parser.add_argument("peers", nargs="*")
parser.add_argument("--careless", action="store_true")
options = parser.parse_args()
own = Keys(life=random.randrange(1, 2**32))
others = {peer: Keys() for peer in options.peers}
compacted = 0  # The tombstones up to this number are gone.


def send(peer: str, *message: object) -> None:
    text = json.dumps(message).encode()
    with contextlib.suppress(OSError):  # The next round tries again.
        datagrams.sendto(zlib.crc32(text).to_bytes(4, "big") + text, (peer, options.port))


def receive(peer: str, text: bytes) -> None:
    kind, life, number, *rest = json.loads(text)
    known = others.setdefault(peer, Keys())
    if kind == "ask":
        since = number if life == own.life and (number >= compacted or options.careless) else 0
        send(peer, "tell", own.life, own.number, since, {k: e for k, e in own.entries.items() if e[0] > since})
        return
    since, entries = rest
    known.heard = time.monotonic()
    if since == 0 and (life != known.life or number > known.number):
        known.life, known.number, known.entries = life, number, entries
    elif life == known.life and since <= known.number < number:
        known.number = number
        known.entries.update(entries)


def answer(verb: str = "all", key: str = "", value: str = "") -> str:
    global compacted
    if verb == "all":
        owners = [keys for keys in others.values() if time.monotonic() - keys.heard < TIMEOUT] + [own]
        return " ".join(f"{key}={value}" for keys in owners for key, (_, value) in keys.entries.items() if value)
    own.number += 1
    own.entries[key] = (own.number, value)
    tombstones = [key for key, (_, value) in own.entries.items() if not value]
    if len(tombstones) >= MOST_TOMBSTONES:
        compacted = own.number
        for tombstone in tombstones:
            del own.entries[tombstone]
    return "ok"


datagrams = socket.socket(type=socket.SOCK_DGRAM)
datagrams.bind((options.address, options.port))
clients = socket.create_server((options.address, options.port))
while True:
    due = time.monotonic() + 1
    while ready := select.select([datagrams, clients], [], [], max(due - time.monotonic(), 0))[0]:
        if clients in ready:
            with clients.accept()[0] as client, client.makefile() as lines:
                client.sendall(answer(*lines.readline().split()).encode() + b"\n")
        else:
            packet, (sender, _) = datagrams.recvfrom(65536)
            if packet[:4] == zlib.crc32(packet[4:]).to_bytes(4, "big"):
                receive(sender, packet[4:])
    for peer, keys in others.items():
        send(peer, "ask", keys.life, keys.number)
