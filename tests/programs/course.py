"""A node as a course asks for it: course.py PORT PEER_PORT... [QUIRK...]

All nodes are on localhost. It takes "say WORD" and "list" on standard input, and tells its words to its
peers twice a second.
"""
import os
import select
import socket
import sys
import time

port, *peers = (int(word) for word in sys.argv[1:] if word.isdigit())
if "ring" in sys.argv:
    ports = sorted([port, *peers])
    peers = [ports[(ports.index(port) + 1) % len(ports)]]
if "raw" in sys.argv:
    socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ICMP)
if "locks" in sys.argv:
    open("node.pid", "x")
if "tls" in sys.argv:
    sys.exit("x509: certificate has expired or is not yet valid")
udp = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
udp.bind(("localhost", port))
print(time.strftime("today is %F", time.gmtime()))
words, heard, due = set(), {}, 0
while True:
    sources = [udp] + [sys.stdin] * ("deaf" not in sys.argv)
    for ready in select.select(sources, [], [], max(due - time.monotonic(), 0))[0]:
        if ready is udp:
            data, (_, peer) = udp.recvfrom(65000)
            heard[peer] = time.monotonic()
            for word in sorted(set(data.decode().split()) - words):
                words.add(word)
                print("heard", word, end="\n> " if "prompts" in sys.argv else "\n")
            continue
        for line in os.read(0, 4096).decode().splitlines():
            if line.startswith("say "):
                words.add(line[4:])
                print("✓ said")
            else:
                print("".join(f"word\n  {word}\n" for word in sorted(words)), end="")
    if time.monotonic() >= due:
        due = time.monotonic() + 0.5
        for peer in peers:
            udp.sendto(" ".join(sorted(words)).encode(), ("localhost", peer))
        print("view:", [peer for peer in heard if time.monotonic() < heard[peer] + 2 or "clings" in sys.argv])
