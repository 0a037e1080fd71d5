#!/usr/bin/env python3
"""A chat over UDP on localhost: chat.py PORT PEER_PORT...

Each line that you type reaches all peers. Once a second, a node tells a random peer all that it has heard.
"""
import random
import select
import socket
import sys
import threading
import time

port, *peers = map(int, sys.argv[1:])
link = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
link.bind(("127.0.0.1", port))
heard: list[str] = []
lock = threading.Lock()


def hear(line: str) -> None:
    with lock:
        if line not in heard:
            heard.append(line)
            print("heard", line, flush=True)


def read_keyboard() -> None:
    for line in sys.stdin:
        hear(line.strip())


threading.Thread(target=read_keyboard, daemon=True).start()
due = time.monotonic()
while True:
    if select.select([link], [], [], max(0.0, due - time.monotonic()))[0]:
        hear(link.recv(65535).decode(errors="replace"))
    if time.monotonic() >= due:
        due += 1
        peer = random.choice(peers)
        for known in list(heard):
            link.sendto(known.encode(), ("127.0.0.1", peer))
