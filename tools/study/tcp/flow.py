#!/usr/bin/env python3
"""flow.py ID SERVER: fills connections of TCP. The same program runs on Linux and in Hearsay.

Node 0 reads a little or nothing, and node 1 writes until its socket takes no more. Node 1 then prints "TEST KILOBYTES"
for what waits at the peer, and for what waits at both ends. It also times a long transfer, and then prints "done".
"""
import array
import dataclasses
import fcntl
import select
import socket
import sys
import termios
import threading
import time

PORT = 7000
ROUNDS = 3
PIECE = 65_536  # of a write
PATIENCE = 0.7


@dataclasses.dataclass
class Test:
    name: str
    send_buffer: int = 0  # 0 leaves it to the kernel.
    receive_buffer: int = 0
    reads: int = 0  # bytes in all
    pause: float = 0  # after each read of 16 KiB


TESTS = [
    Test("deaf"),
    *(Test(f"deaf-sndbuf-{size}k", send_buffer=size * 1024) for size in (4, 32, 128)),
    *(Test(f"deaf-rcvbuf-{size}k", receive_buffer=size * 1024) for size in (4, 16, 64, 200)),
    Test("slow", reads=1_000_000, pause=0.02),
    Test("slow-sndbuf-32k", send_buffer=32_768, reads=1_000_000, pause=0.02),
    Test("slow-rcvbuf-16k", receive_buffer=16_384, reads=1_000_000, pause=0.02),
    Test("fast", reads=2_000_000),
    Test("fast-sndbuf-32k", send_buffer=32_768, reads=2_000_000),
    Test("fast-rcvbuf-16k", receive_buffer=16_384, reads=2_000_000),
]


def serve(door: socket.socket, test: Test) -> None:
    """It answers with one byte when it has stopped reading."""
    kept = []
    while True:
        kept.append(link := door.accept()[0])
        left = test.reads
        while left > 0:
            left -= len(link.recv(min(left, 16_384 if test.pause else 1 << 20)))
            if test.pause:
                time.sleep(test.pause)
        link.send(b"!")


def fill(test: Test, address: tuple[str, int]) -> None:
    with socket.socket() as link:
        if test.send_buffer:
            link.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, test.send_buffer)
        link.connect(address)
        link.setblocking(False)
        began, taken, has_stopped = time.monotonic(), 0, False
        while any(ready := select.select([link], [link], [], PATIENCE)) or not has_stopped:
            if ready[0]:
                has_stopped = link.recv(1) == b"!"
                if test.reads and not test.pause:
                    print(f"{test.name}:ms", round(1000 * (time.monotonic() - began), 2))
            if ready[1]:
                try:
                    while True:
                        taken += link.send(bytes(PIECE))
                except BlockingIOError:
                    pass
        unacknowledged = array.array("i", [0])
        fcntl.ioctl(link, termios.TIOCOUTQ, unacknowledged)
        print(f"{test.name}:kB-at-the-peer", (taken - test.reads - unacknowledged[0]) / 1000)
        print(f"{test.name}:kB-in-all", (taken - test.reads) / 1000)


def main(node: int, server: str) -> None:
    for port, test in enumerate(TESTS, PORT):
        door = socket.socket()
        if test.receive_buffer:
            door.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, test.receive_buffer)
        door.bind(("", port))
        door.listen()
        threading.Thread(target=serve, args=(door, test), daemon=True).start()
    print("up n0\nup n1", flush=True)
    if node == 1:
        time.sleep(6)
        for _ in range(ROUNDS):
            for port, test in enumerate(TESTS, PORT):
                fill(test, (server, port))
        print("done", flush=True)
    threading.Event().wait()


if __name__ == "__main__":
    main(int(sys.argv[1]), sys.argv[2])
