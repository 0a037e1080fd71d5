"""A node with a role and a state that an operator can spoil: leader.py ADDRESS LEADER GREETING PEER...

It opens a connection to each peer, and both ends beat on it.
"""
import os
import select
import socket
import sys
import time

address, leader, greeting, *peers = sys.argv[1:]
listener = socket.create_server((address, 7000))
beats = socket.create_server((address, 7001))
links = {}  # who opened each, and when it was last heard
spoiled = False
print("says", greeting)


def obey(verb, *words):
    global leader, spoiled
    if verb == "role":
        return "leads" if leader == address else f"follows {leader}"
    if verb == "health":
        return "its data is spoiled" if spoiled else "sound"
    if verb == "follow":
        leader = words[0]
        print("now follows", leader)
    if verb in ("spoil", "mend"):
        spoiled = verb == "spoil"
        print(verb + "ed")
    if verb == "crash":
        os.abort()
    while verb == "spin":
        pass
    while verb == "complain":
        os.write(2, b"it failed again\n" * 1000)
    return "ok"


def beat():
    print("beat")
    for peer in list(peers):
        try:
            links[socket.create_connection((peer, 7001), 0.1)] = [address, time.monotonic()]
            peers.remove(peer)
        except OSError:
            pass
    for link in list(links):
        try:
            link.send(b".")
        except OSError:
            del links[link]


def hear(link):
    try:
        if not link.recv(100):
            raise ConnectionError
    except OSError:
        del links[link]
        return
    if time.monotonic() - links[link][1] > 2:
        print("silence on the connection that", links[link][0], "opened")
    links[link][1] = time.monotonic()


due = 0
while True:
    for ready in select.select([listener, beats, *links], [], [], max(due - time.monotonic(), 0))[0]:
        if ready is listener:
            with listener.accept()[0] as client:
                client.send(obey(*client.recv(100).decode().split()).encode() + b"\n")
        elif ready is beats:
            connection, (opener, _) = beats.accept()
            links[connection] = [opener, time.monotonic()]
        else:
            hear(ready)
    if time.monotonic() >= due:
        due = time.monotonic() + 0.5
        beat()
