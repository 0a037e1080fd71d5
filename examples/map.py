#!/usr/bin/env python3
"""A replicated map: hearsay try examples/map.toml

Usage: map.py ADDRESS PORT PEER... [--forget SECONDS]

Clients send "set KEY VALUE", "del KEY" or "all" over TCP. The write with the greater stamp wins, and a stamp is
never less than one that its node has seen. A delete leaves a tombstone. Each second, a node tells one peer all its
entries over UDP, so the map must fit into one datagram. With --forget, it drops old tombstones. That is a bug.
"""
import argparse
import itertools
import json
import os
import select
import socket
import time
import zlib

Entry = tuple[int, str, str]  # the stamp in milliseconds, the writer, and the value; "" in a tombstone

parser = argparse.ArgumentParser()
parser.add_argument("address")
parser.add_argument("port", type=int)
parser.add_argument("peers", nargs="*")
parser.add_argument("--forget", type=float, default=float("inf"))
options = parser.parse_args()
FILE = os.path.join(os.environ.get("NODE_DIR", "."), "map.json")
entries: dict[str, Entry] = {}


def save() -> None:
    with open(FILE + ".new", "w") as file:
        json.dump(entries, file)
        file.flush()
        os.fsync(file.fileno())
    os.replace(FILE + ".new", FILE)
    folder = os.open(os.path.dirname(FILE), os.O_RDONLY)
    os.fsync(folder)
    os.close(folder)


def merge(text: bytes) -> None:
    others = {key: (stamp, writer, value) for key, (stamp, writer, value) in json.loads(text).items()}
    if news := {key: entry for key, entry in others.items() if entry > entries.get(key, (0, "", ""))}:
        entries.update(news)
        save()


def answer(verb: str = "all", key: str = "", value: str = "") -> str:
    if verb == "all":
        return " ".join(f"{key}={value}" for key, (_, _, value) in entries.items() if value)
    stamp = max([int(time.time() * 1000), *(entry[0] + 1 for entry in entries.values())])
    entries[key] = (stamp, options.address, value)
    save()
    return "ok"


def forget() -> None:
    for key, (stamp, _, value) in list(entries.items()):
        if not value and time.time() - stamp / 1000 > options.forget:
            del entries[key]


def checksum(text: bytes) -> bytes:
    return zlib.crc32(text).to_bytes(4, "big")


if os.path.exists(FILE):
    with open(FILE, "rb") as stored:
        merge(stored.read())
datagrams = socket.socket(type=socket.SOCK_DGRAM)
datagrams.bind((options.address, options.port))
clients = socket.create_server((options.address, options.port))
for peer in itertools.cycle(options.peers or [options.address]):
    due = time.monotonic() + 1
    while ready := select.select([datagrams, clients], [], [], max(due - time.monotonic(), 0))[0]:
        if clients in ready:
            with clients.accept()[0] as client, client.makefile() as lines:
                client.sendall(answer(*lines.readline().split()).encode() + b"\n")
        elif (packet := datagrams.recv(65536))[:4] == checksum(packet[4:]):
            merge(packet[4:])
    forget()
    state = json.dumps(entries).encode()
    try:
        datagrams.sendto(checksum(state) + state, (peer, options.port))
    except OSError:  # the next round tries again
        pass
