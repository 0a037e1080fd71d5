#!/usr/bin/env python3
"""probe.py ID SERVER: times requests over TCP. The same program runs on Linux and in Hearsay.

Node 0 sends each line back. Node 1 prints "TEST MILLISECONDS" for each request, and then "done".
"""
import asyncio
import dataclasses
import socket
import sys
import time

PORT = 7000
CLIENTS = 30  # for each test
REQUESTS = 50  # of each client
PAUSE = 0.7
PATIENCE = 20.0  # A slower request counts with this time.


@dataclasses.dataclass
class Test:
    name: str
    size: int
    keeps_connection: bool = True
    writes: int = 1
    option: int = socket.TCP_NODELAY  # 0 leaves Nagle's algorithm on.


TESTS = [
    Test("connect", 0, keeps_connection=False),
    Test("new-connection", 200, keeps_connection=False),
    Test("short", 200),
    Test("long", 6000),
    Test("pieces", 200, writes=5),
    Test("nagle", 200, writes=5, option=0),
    Test("cork", 200, writes=5, option=socket.TCP_CORK),
]


async def read_line(link: socket.socket) -> bytes:
    line = b""
    while not line.endswith(b"\n"):
        if not (part := await asyncio.get_running_loop().sock_recv(link, 65536)):
            raise ConnectionError
        line += part
    return line


async def answer(link: socket.socket) -> None:
    with link:
        link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        try:
            while True:
                await asyncio.get_running_loop().sock_sendall(link, await read_line(link))
        except OSError:
            pass


async def request(link: socket.socket, test: Test, server: str | None) -> None:
    """It connects first if it gets a server."""
    loop = asyncio.get_running_loop()
    if server is not None:
        await loop.sock_connect(link, (server, PORT))
    if test.size == 0:
        return
    line = b"x" * (test.size - 1) + b"\n"
    piece = test.size // test.writes
    if test.option != 0:
        link.setsockopt(socket.IPPROTO_TCP, test.option, 1)
    for first in range(0, test.size, piece):
        await loop.sock_sendall(link, line[first:first + piece])
    if test.option == socket.TCP_CORK:
        link.setsockopt(socket.IPPROTO_TCP, test.option, 0)
    await read_line(link)


async def client(test: Test, server: str, delay: float) -> None:
    """The first request on a kept connection is not counted."""
    await asyncio.sleep(delay)
    left = REQUESTS
    while left > 0:
        with socket.socket() as link:
            link.setblocking(False)
            is_new = True
            while left > 0 and (is_new or test.keeps_connection):
                began = time.monotonic()
                try:
                    await asyncio.wait_for(request(link, test, server if is_new else None), PATIENCE)
                    took = time.monotonic() - began
                except (OSError, asyncio.TimeoutError):
                    took = PATIENCE
                if not is_new or not test.keeps_connection:
                    print(test.name, round(1000 * took, 2))
                    left -= 1
                is_new = False
                await asyncio.sleep(PAUSE)
                if took >= PATIENCE:
                    break


async def main(node: int, server: str) -> None:
    door = socket.create_server(("", PORT), backlog=1024)
    door.setblocking(False)
    print("up n0\nup n1", flush=True)
    if node == 1:
        clients = [client(test, server, 6 + 0.31 * i + 0.043 * j)
                   for i in range(CLIENTS) for j, test in enumerate(TESTS)]
        await asyncio.gather(*clients)
        print("done", flush=True)
    tasks = set()
    while True:
        link, _ = await asyncio.get_running_loop().sock_accept(door)
        tasks.add(task := asyncio.create_task(answer(link)))
        task.add_done_callback(tasks.discard)


if __name__ == "__main__":
    asyncio.run(main(int(sys.argv[1]), sys.argv[2]))
