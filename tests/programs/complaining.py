#!/usr/bin/env python3
"""A server that pushes its writes over UDP once a second, and has one flaw.

Usage: complaining.py FLAW ADDRESS PORT PEER...
"""
import json
import os
import select
import socket
import sys
import threading
import time
import traceback

flaw, address, port, peers = sys.argv[1], sys.argv[2], int(sys.argv[3]), sys.argv[4:]
node = int(address.split(".")[-1]) - 1
items = set()
started = time.monotonic()
udp = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
udp.bind((address, port))
door = socket.create_server((address, port))


def store(new):
    for item in sorted(set(new) - items):
        items.add(item)
        if flaw != "dumps":
            print("has", item, flush=True)


def push(some):
    for peer in peers:
        udp.sendto(json.dumps(sorted(some)).encode(), (peer, port))


def listen():
    while True:
        new = json.loads(udp.recv(9999))
        if flaw == "thread" and node == 1:
            new += None
        if flaw == "deaf":
            print("stats: failed=0 errors=0\nstats: failed=0 errors=0", flush=True)
        if flaw == "deaf" and node == 0:
            try:
                new[len(new)]
            except IndexError:
                traceback.print_exc()
        if flaw == "stack" and node == 1:
            print("TypeError: no meta\n    at merge (/app/n.js:3:9)\nstill here", flush=True)
        elif flaw == "deaf" and node == 1:
            print(f"ERROR cannot decode packet {len(new)}\nskipped", flush=True)
        elif flaw != "shy" or time.monotonic() > started + 300:
            store(new)


print("config: on panic restart\nlistening", flush=True)
threading.Thread(target=listen, daemon=True).start()
kept = []
next_round = started + 1
while True:
    is_busy = flaw == "busy" and node == 1 and 2 < time.monotonic() - started < 4
    if select.select([door], [], [], 0 if is_busy else max(next_round - time.monotonic(), 0))[0]:
        client = door.accept()[0]
        words = client.recv(99).split()
        if words and words[0].isdigit():
            if flaw == "gateway":
                push([int(words[0])])
            elif flaw == "shy":
                items.add(int(words[0]))
            else:
                store([int(words[0])])
        if flaw == "silent":
            kept.append(client)
        else:
            if words:
                client.sendall(f"ok {len(items)} of {len(peers) + 1}\n".encode())
            client.close()
    if time.monotonic() >= next_round:
        next_round += 1
        if flaw == "aborts" and items:
            os.abort()
        if flaw == "dumps":
            print("\n".join(f"has {item}" for item in sorted(items)), flush=True)
        if items and flaw != "gateway":
            push(items)
