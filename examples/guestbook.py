#!/usr/bin/env python3
"""A guestbook that gossips. docs/tutorial.md finds its bug, and fixes it.

    guestbook.py ADDRESS SEED

Each node has a JSON API on port 8000: POST /entries, GET /entries and GET /members. Twice a second, it sends its
entries and the addresses of its members to its peers, over UDP. A new node learns the others from the seed.
"""
import contextlib
import json
import socket
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, HTTPServer

PORT = 8000
TIMEOUT = 10  # A peer counts as dead after so many seconds of silence.
ADDRESS, SEED = sys.argv[1:]

lock = threading.Lock()
entries: set[str] = set()
last_heard: dict[str, float] = {}
to_greet = {SEED} - {ADDRESS}  # This node has heard of these peers, but not from them.
udp = socket.socket(type=socket.SOCK_DGRAM)


def alive() -> list[str]:
    return sorted(peer for peer, at in last_heard.items() if time.monotonic() - at < TIMEOUT)


def gossip() -> None:
    while True:
        time.sleep(0.5)
        with lock:
            peers = alive()
            packet = json.dumps({"entries": sorted(entries), "members": alive()}).encode()
            for peer in peers + sorted(to_greet):
                with contextlib.suppress(OSError):
                    udp.sendto(packet, (peer, PORT))


def listen() -> None:
    while True:
        packet, (peer, _) = udp.recvfrom(65536)
        try:
            news = json.loads(packet)
            theirs, members = set(news["entries"]), set(news["members"])
        except (ValueError, KeyError):
            continue
        with lock:
            entries.update(theirs)
            last_heard[peer] = time.monotonic()
            to_greet.update(members)
            to_greet.difference_update([*last_heard, ADDRESS])


class Api(BaseHTTPRequestHandler):
    def answer(self, status: int, body: object) -> None:
        self.send_response_only(status)
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    def do_GET(self) -> None:
        with lock:
            if self.path == "/entries":
                self.answer(200, {"entries": [{"text": text} for text in sorted(entries)]})
            elif self.path == "/members":
                states = {peer: "alive" if peer in alive() else "dead" for peer in last_heard}
                self.answer(200, [{"address": peer, "state": state} for peer, state in states.items()])
            else:
                self.answer(404, {"error": "no such path"})

    def do_POST(self) -> None:
        if self.path != "/entries":
            return self.answer(404, {"error": "no such path"})
        try:
            text = str(json.loads(self.rfile.read(int(self.headers["Content-Length"])))["text"])
        except (ValueError, KeyError, TypeError):
            return self.answer(400, {"error": 'the body must be like {"text": "hello"}'})
        with lock:
            entries.add(text)
        self.answer(201, {})


udp.bind((ADDRESS, PORT))
for work in (gossip, listen):
    threading.Thread(target=work, daemon=True).start()
HTTPServer((ADDRESS, PORT), Api).serve_forever()
