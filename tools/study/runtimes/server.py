"""server.py ADDRESS PEER...: the gossip server that server.toml describes."""
import contextlib
import socket
import sys
import threading
import time

PORT, INTERVAL, TIMEOUT = 7000, 0.5, 5
address, *peers = sys.argv[1:]
udp = socket.socket(type=socket.SOCK_DGRAM)
udp.bind((address, PORT))
lock = threading.Lock()
writes = bytearray(b".")
alive_until: dict[str, float] = {}


def learn(version: int) -> None:
    writes.extend(b"." * (version + 1 - len(writes)))
    if writes[version] != ord("x"):
        writes[version] = ord("x")
        print(f"has {version}", flush=True)


def take_writes() -> None:
    for line in sys.stdin:
        with lock:
            learn(int(line))


def listen() -> None:
    while True:
        message, (sender, _) = udp.recvfrom(65536)
        with lock:
            alive_until[sender] = time.monotonic() + TIMEOUT
            for version, mark in enumerate(message):
                if mark == ord("x"):
                    learn(version)


threading.Thread(target=take_writes, daemon=True).start()
threading.Thread(target=listen, daemon=True).start()
shown = ""
while True:
    with lock:
        members = " ".join([address, *(peer for peer in peers if alive_until.get(peer, 0) > time.monotonic())])
        if members != shown:
            shown = members
            print(f"members {members}", flush=True)
        for peer in peers:
            with contextlib.suppress(OSError):  # The next round tries again.
                udp.sendto(writes, (peer, PORT))
    time.sleep(INTERVAL)
