"""A server that sends all its values to each peer, again and again. Usage: sharing.py ADDRESS PEER...

A client sends a line with a value, or an empty line, to TCP port 7000. The answer has all values. The node logs each
new value, and each peer that it marks as alive or dead. These variables change it:

INTERVAL  The seconds between two datagrams to a peer; 1 by default.
TIMEOUT   The seconds of silence after which a peer counts as dead; 5 by default.
UDP_PORT  The port of the datagrams; 7000 by default.
QUIRK     never-saves: It writes nothing to disk.
          catches-up-silently: It does not log the values in the first datagram of a peer.
          holds-a-grudge: It ignores a peer that it has marked as dead.
"""
import os
import select
import socket
import sys
import time

INTERVAL = float(os.environ.get("INTERVAL", 1))
TIMEOUT = float(os.environ.get("TIMEOUT", 5))
UDP_PORT = int(os.environ.get("UDP_PORT", 7000))
QUIRK = os.environ.get("QUIRK")
me, *peers = sys.argv[1:]
udp = socket.socket(type=socket.SOCK_DGRAM)
udp.bind((me, UDP_PORT))
tcp = socket.create_server((me, 7000))
disk = open(os.environ["NODE_DIR"] + "/values", "ab+", buffering=0)
disk.seek(0)
values = set(disk.read().split())
heard = {}  # by live peer: when its last datagram came
ignored = set()


def learn(text, logs=True):
    for value in sorted(set(text.split()) - values):
        values.add(value)
        if QUIRK != "never-saves":
            disk.write(value + b"\n")
            os.fsync(disk)
        if logs:
            print("has", value.decode())


def hear_peer():
    text, (peer, _) = udp.recvfrom(65536)
    if peer in ignored:
        return
    learn(text, logs=QUIRK != "catches-up-silently" or peer in heard)
    if peer not in heard:
        print("alive", peer)
    heard[peer] = time.monotonic()


def hear_client():
    with tcp.accept()[0] as client:
        learn(client.recv(100))
        client.sendall(b" ".join([b"ok", *sorted(values)]) + b"\n")


def gossip():
    for peer in peers:
        udp.sendto(b" ".join(sorted(values)), (peer, UDP_PORT))
        if peer in heard and time.monotonic() - heard[peer] > TIMEOUT:
            del heard[peer]
            print("dead", peer)
            if QUIRK == "holds-a-grudge":
                ignored.add(peer)


print("alive", me)
due = 0
while True:
    ready = select.select([udp, tcp], [], [], max(due - time.monotonic(), 0))[0]
    if udp in ready:
        hear_peer()
    if tcp in ready:
        hear_client()
    if time.monotonic() >= due:
        due = time.monotonic() + INTERVAL
        gossip()
