#!/usr/bin/env python3
"""A server that gossips over HTTP: hearsay try scenarios/servers/http.toml

Usage: http_node.py ADDRESS:PORT PEER:PORT...

PUT /gossip takes versions, and GET /versions lists them. A node sends each peer what that peer has not
acknowledged. It answers only after it has written the versions to $NODE_DIR.
"""
import http.client
import http.server
import os
import socketserver
import sys
import threading
import time

FILE = os.path.join(os.environ.get("NODE_DIR", "."), "versions")
seen: set[int] = set()
changed = threading.Condition()


def text_of(versions: set[int]) -> bytes:
    return "".join(f"{version}\n" for version in sorted(versions)).encode()


class Handler(http.server.BaseHTTPRequestHandler):
    timeout = 30  # a sender may vanish in mid-request

    def do_PUT(self) -> None:
        length = int(self.headers.get("Content-Length", "0"))
        body = self.rfile.read(length)
        if len(body) < length or not all(word.isdigit() for word in body.split()):
            return self.send_error(400)
        with changed, open(FILE, "ab") as file:
            news = set(map(int, body.split())) - seen
            file.write(text_of(news))
            file.flush()
            os.fsync(file.fileno())
            seen.update(news)
            if news:
                changed.notify_all()
        self.answer(b"")

    def do_GET(self) -> None:
        with changed:
            text = text_of(seen)
        self.answer(text)

    def answer(self, body: bytes) -> None:
        self.wfile.write(b"HTTP/1.0 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    daemon_threads = True
    request_queue_size = 128


def gossip(peer: str) -> None:
    heard: set[int] = set()
    while True:
        with changed:
            changed.wait_for(lambda: len(seen) > len(heard))
            news = seen - heard
        connection = http.client.HTTPConnection(peer, timeout=3)
        try:
            connection.request("PUT", "/gossip", text_of(news))
            if connection.getresponse().status == 200:
                heard |= news
        except (OSError, http.client.HTTPException):
            pass
        connection.close()
        time.sleep(1)  # gathers the next versions, and spares a peer that is down


if os.path.exists(FILE):
    with open(FILE) as stored:
        seen.update(int(line) for line in stored if line.endswith("\n"))
address, port = sys.argv[1].rsplit(":", 1)
server = Server((address, int(port)), Handler)
for each in sys.argv[2:]:
    threading.Thread(target=gossip, args=(each,), daemon=True).start()
server.serve_forever()
