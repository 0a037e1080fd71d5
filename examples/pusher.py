#!/usr/bin/env python3
"""A small gossip service over HTTP, for the page "Test your server".

LISTEN=HOST:PORT PEERS=HOST:PORT,HOST:PORT pusher.py

PUT /items takes a JSON list of numbers. A node saves the new ones in $NODE_DIR, logs them, and pushes them to
each peer. If a push fails, it tries again after $RETRY seconds.
"""
import contextlib
import json
import os
import socket
import socketserver
import threading
import time

FILE = os.path.join(os.environ.get("NODE_DIR", "."), "items")
RETRY = float(os.environ.get("RETRY", "0.2"))
items: set[int] = set()
changed = threading.Condition()


def address_of(text: str) -> tuple[str, int]:
    host, port = text.rsplit(":", 1)
    return host, int(port)


def store(numbers: list[int]) -> None:
    with changed, open(FILE, "a") as file:
        for number in sorted(set(numbers) - items):
            print(number, file=file, flush=True)
            os.fsync(file.fileno())
            items.add(number)
            print("stored", number, flush=True)
            changed.notify_all()


class Handler(socketserver.StreamRequestHandler):
    timeout = 10

    def handle(self) -> None:
        length = 0
        with contextlib.suppress(OSError, ValueError):  # The sender may vanish in the middle of a request.
            while line := self.rfile.readline().strip().lower():
                if line.startswith(b"content-length:"):
                    length = int(line.split(b":")[1])
            store(json.loads(self.rfile.read(length)))
            self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")


def push(peer: str, numbers: set[int]) -> bool:
    body = json.dumps(sorted(numbers))
    try:
        with socket.create_connection(address_of(peer), timeout=2) as connection:
            head = f"PUT /items HTTP/1.1\r\nHost: {peer}\r\nContent-Length: {len(body)}\r\n\r\n"
            connection.sendall((head + body).encode())
            return connection.recv(1000).startswith(b"HTTP/1.1 200")
    except OSError:
        return False


def keep_up_to_date(peer: str) -> None:
    pushed: set[int] = set()
    while True:
        with changed:
            changed.wait_for(lambda: items - pushed)
            news = items - pushed
        if push(peer, news):
            pushed |= news
        else:
            time.sleep(RETRY)


if os.path.exists(FILE):
    with open(FILE) as saved:
        items.update(int(line) for line in saved if line.endswith("\n"))
for item in sorted(items):
    print("stored", item, flush=True)
socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer.request_queue_size = 128
server = socketserver.ThreadingTCPServer(address_of(os.environ["LISTEN"]), Handler)
for each in filter(None, os.environ.get("PEERS", "").split(",")):
    threading.Thread(target=keep_up_to_date, args=(each,), daemon=True).start()
server.serve_forever(poll_interval=3600)
