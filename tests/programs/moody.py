"""A server whose trouble begins when it first misses a peer: moody.py ADDRESS PEER,PEER [MOOD]

Twice a second it sends all its versions to each peer, by UDP. A peer that is silent for 3 s is dead.
From the first death on, it has a spell in the last 2 of every 7 seconds. These are the moods:

flaps    In a spell, it believes all peers dead.
wobbles  It does the same, but has only two spells.
revives  In a spell, it believes all peers alive.
blanks   In a spell, it serves no version.
drops    It serves no version for 30 s after the first death.
evicts   It no longer lists itself after the first death.
brittle  It has a segmentation fault at the first datagram.
"""
import ctypes
import select
import socket
import sys
import time

address, peers, mood = sys.argv[1], sys.argv[2].split(","), "".join(sys.argv[3:])
versions, heard, believed, first_death = set(), {}, set(), None


def age():
    return -1 if first_death is None else time.monotonic() - first_death


def has_spell(*moods):
    return mood in moods and age() > 0 and age() % 7 >= 5 and (mood != "wobbles" or age() < 14)


def answer(verb, version=0):
    if verb == "CRASH":
        ctypes.string_at(0)
    if verb == "SET":
        versions.add(int(version))
    if verb == "GET" and not has_spell("blanks") and not (mood == "drops" and 0 <= age() < 30):
        return " ".join(f"v{each}" for each in sorted(versions))
    if verb == "MEMBERS":
        return "\n".join(sorted(believed if mood == "evicts" and age() >= 0 else believed | {address}))
    return "ok"


def beat():
    global believed, first_death
    for peer in peers:
        udp.sendto(" ".join(map(str, sorted(versions))).encode(), (peer, 8000))
    alive = {peer for peer in heard if time.monotonic() - heard[peer] < 3}
    if first_death is None and alive != set(heard):
        first_death = time.monotonic()
    alive = set() if has_spell("flaps", "wobbles") else set(heard) if has_spell("revives") else alive
    for peer in sorted(alive ^ believed):
        print(peer, "is alive" if peer in alive else "is dead")
    believed = alive


udp = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
udp.bind((address, 8000))
listener = socket.create_server((address, 8000))
due = 0
while True:
    for ready in select.select([udp, listener], [], [], max(due - time.monotonic(), 0))[0]:
        if ready is listener:
            with listener.accept()[0] as client:
                client.sendall(answer(*client.recv(99).decode().split()).encode() + b"\n")
            continue
        data, (sender, _) = udp.recvfrom(9000)
        if mood == "brittle":
            answer("CRASH")
        heard[sender] = time.monotonic()
        versions.update(int(word) for word in data.split() if word.isdigit())
    if time.monotonic() >= due:
        due = time.monotonic() + 0.5
        beat()
