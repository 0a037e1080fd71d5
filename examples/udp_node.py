#!/usr/bin/env python3
"""A server that gossips over UDP: hearsay try examples/udp_node.toml

Usage: udp_node.py ADDRESS PORT PEER...

A client sends a version to the TCP port. The node writes it to $NODE_DIR, logs it, and answers "ok". It tells
each peer in datagrams, again and again, until that peer has acknowledged it.
"""
import contextlib
import os
import select
import socket
import sys
import time

FILE = os.path.join(os.environ.get("NODE_DIR", "."), "versions")
ROUND = 0.5  # seconds
MOST = 200  # versions in one datagram
address, port = sys.argv[1], int(sys.argv[2])
seen: set[int] = set()
unheard: dict[str, set[int]] = {peer: set() for peer in sys.argv[3:]}


def learn(version: int) -> None:
    seen.add(version)
    print(f"has version {version}", flush=True)
    for waiting in unheard.values():
        waiting.add(version)


def take_in(versions: list[int]) -> None:
    for version in sorted(set(versions) - seen):
        with open(FILE, "a") as file:
            file.write(f"{version}\n")
            file.flush()
            os.fsync(file.fileno())
        learn(version)


def send(peer: str, kind: str, versions: list[int]) -> None:
    with contextlib.suppress(OSError):  # there may be no route to the peer
        datagrams.sendto(" ".join([kind, *map(str, versions)]).encode(), (peer, port))


def hear_peer() -> None:
    text, (peer, _) = datagrams.recvfrom(65536)
    words = text.split()
    if peer not in unheard or not words or not all(word.isdigit() for word in words[1:]):
        return
    versions = [int(word) for word in words[1:]]
    if words[0] == b"tell":
        take_in(versions)
        send(peer, "heard", versions)
    unheard[peer].difference_update(versions)


def hear_client() -> None:
    client, _ = clients.accept()
    with client:
        word = client.recv(100).strip()
        if word.isdigit():
            take_in([int(word)])
            client.sendall(b"ok\n")


if os.path.exists(FILE):
    with open(FILE) as stored:
        for line in stored:
            learn(int(line))
datagrams = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
datagrams.bind((address, port))
clients = socket.create_server((address, port))
next_round = 0.0
while True:
    wait = max(next_round - time.monotonic(), 0) if any(unheard.values()) else None
    for ready in select.select([datagrams, clients], [], [], wait)[0]:
        if ready is datagrams:
            hear_peer()
        else:
            hear_client()
    if time.monotonic() >= next_round:
        next_round = time.monotonic() + ROUND
        for each, news in unheard.items():
            if news:
                send(each, "tell", sorted(news)[:MOST])
