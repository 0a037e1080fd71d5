#!/usr/bin/env python3
"""linux.py > linux.tsv: runs probe.py on this kernel, in about ten minutes. It needs root and iproute2.
linux.py flow > linux-flow.tsv: runs flow.py, in about two minutes.

Each node has a network namespace whose only link is a TUN device. This script carries the packets between the two.
It drops some at random, delays the others by 1 to 5 ms, and keeps their order.
"""
import collections
import contextlib
import fcntl
import os
import pathlib
import random
import select
import struct
import subprocess
import sys
import tempfile
import time
from typing import IO, Iterator

import figures

HERE = pathlib.Path(__file__).resolve().parent
ROUNDS = 2


@contextlib.contextmanager
def machine(program: str, node: int, output: IO[str]) -> Iterator[int]:
    """Starts a node, and gives the other end of its link."""
    tunsetiff, tun_without_header = 0x400454CA, 0x1001
    name = f"tcp{os.getpid()}-{node}"
    with contextlib.ExitStack() as stack:
        subprocess.run(["ip", "netns", "add", name], check=True)
        stack.callback(lambda: subprocess.run(["ip", "netns", "delete", name]))
        link = os.open("/dev/net/tun", os.O_RDWR)
        stack.callback(os.close, link)
        fcntl.ioctl(link, tunsetiff, struct.pack("16sH", name.encode(), tun_without_header))
        subprocess.run(["ip", "link", "set", name, "netns", name], check=True)
        subprocess.run(["ip", "-n", name, "-batch", "-"], check=True, text=True, input=(
            f"link set {name} addrgenmode none\nlink set {name} txqueuelen 10000 up\n"
            f"address add 10.0.0.{node + 1}/24 dev {name} noprefixroute\n"
            f"route add 10.0.0.0/24 dev {name} congctl cubic\n"))
        probe = subprocess.Popen(["ip", "netns", "exec", name, sys.executable, HERE / program, str(node), "10.0.0.1"],
                                 stdout=output)
        stack.callback(probe.wait)
        stack.callback(probe.kill)
        yield link


def measure(program: str, loss: int) -> list[str]:
    with (tempfile.NamedTemporaryFile("w") as log, machine(program, 0, log) as server,
          machine(program, 1, log) as client):
        queues: dict[int, collections.deque[tuple[float, bytes]]] = {
            server: collections.deque(), client: collections.deque()}
        while True:
            wait = min((queue[0][0] - time.monotonic() for queue in queues.values() if queue), default=1.0)
            ready = select.select(list(queues), [], [], max(wait, 0))[0]
            if wait == 1.0 and not ready and (text := pathlib.Path(log.name).read_text()).endswith("done\n"):
                return text.splitlines()
            for link in ready:
                packet = os.read(link, 65536)
                if random.random() >= loss / 100:
                    due = time.monotonic() + random.uniform(0.001, 0.005)
                    queues[client if link == server else server].append((due, packet))
            for link, queue in queues.items():
                while queue and queue[0][0] <= time.monotonic():
                    os.write(link, queue.popleft()[1])


def main() -> None:
    print(f"# Linux {os.uname().release.split('-')[0]} with CUBIC and default settings, measured by linux.py.")
    program, losses = ("flow.py", (0,)) if sys.argv[1:] == ["flow"] else ("probe.py", figures.LOSSES)
    for loss in losses:
        lines = [line for _ in range(ROUNDS) for line in measure(program, loss)[:-1]]
        for (test, figure), value in sorted(figures.figures_of([*lines, "done"], loss).items()):
            print(loss, test, figure, f"{value:.1f}", sep="\t", flush=True)


if __name__ == "__main__":
    main()
