"""A set in memory that logs each new version. Usage: forgetful.py MODE ADDRESS PEER...

A version from standard input goes to all peers at once. Heartbeats tell who is alive. The modes differ in repairs:

prompt    A node asks for all versions when it starts, and again every 5 s.
late      It asks only every 15 s.
never     It never asks.
quarrels  Like prompt, but a dead peer stays dead. Each datagram of it gets an answer, without end.
"""
import select
import socket
import sys
import time

TIMEOUT = 8

mode, address, *peers = sys.argv[1:]
datagrams = socket.socket(type=socket.SOCK_DGRAM)
datagrams.bind((address, 7000))
versions: set[str] = set()
heard: dict[str, float] = {}
dead: set[str] = set()


def tell_all(text: str) -> None:
    for peer in peers:
        datagrams.sendto(text.encode(), (peer, 7000))


def learn(news: list[str]) -> None:
    for version in sorted(set(news) - versions):
        versions.add(version)
        print("got version", version, flush=True)


def receive() -> None:
    packet, (peer, _) = datagrams.recvfrom(65536)
    if mode == "quarrels" and peer in dead:
        datagrams.sendto(b"beat", (peer, 7000))
        return
    if peer not in heard:
        print(peer, "is alive", flush=True)
    heard[peer] = time.monotonic()
    kind, *news = packet.decode().split()
    learn(news)
    if kind == "ask":
        datagrams.sendto(" ".join(["news", *sorted(versions)]).encode(), (peer, 7000))


print("ready", flush=True)
for second in range(sys.maxsize):
    asks = mode != "never" and (second % 15 == 14 if mode == "late" else second % 5 == 0)
    tell_all("ask" if asks else "beat")
    due = time.monotonic() + 1
    while time.monotonic() < due:
        ready = select.select([datagrams, sys.stdin], [], [], max(due - time.monotonic(), 0))[0]
        if datagrams in ready:
            receive()
        if sys.stdin in ready:
            written = sys.stdin.buffer.raw.read(4096).decode().split()  # type: ignore[attr-defined]
            learn(written)
            tell_all(" ".join(["news", *written]))
    for silent in [peer for peer, last in heard.items() if time.monotonic() - last > TIMEOUT]:
        del heard[silent]
        dead.add(silent)
        print(silent, "is dead", flush=True)
