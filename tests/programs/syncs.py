"""Writes a file in each of the ways that POSIX has, or prints what is left of them. Then shows steps of the clock."""
import ctypes
import mmap
import os
import socket
import threading
import time

libc = ctypes.CDLL(None)
os.chdir(os.environ["NODE_DIR"])


def write(name, flags=0):
    file = os.open(name, os.O_CREAT | os.O_RDWR | flags)
    os.write(file, b"kept")
    return file


def sleep_until_a_date():
    libc.clock_nanosleep(time.CLOCK_REALTIME, 1, (ctypes.c_long * 2)(int(time.time()) + 100, 0), None)
    print("woke after", round(time.monotonic() - born, -1), "s, and the date is",
          round(time.time() - date, -1), "s later")


if os.path.exists("sub"):
    print("left:", *sorted(name for name in os.listdir("sub") if open("sub/" + name).read() == "kept"))
else:
    os.mkdir("sub")
    write("sub/sync")
    os.sync()
    libc.syncfs(write("sub/syncfs"))
    os.fsync(write("sub/fsync"))
    os.fdatasync(write("sub/fdatasync"))
    os.close(write("sub/O_SYNC", os.O_SYNC))
    write("sub/O_DSYNC", os.O_DSYNC)
    os.pwritev(os.open("sub/RWF_DSYNC", os.O_CREAT | os.O_WRONLY), [b"kept"], 0, os.RWF_DSYNC)
    mmap.mmap(write("sub/msync"), 4).flush()
    write("sub/nothing")
born, date = time.monotonic(), time.time()
threading.Thread(target=sleep_until_a_date, daemon=True).start()
listener = socket.create_server(("", 8000))
time.sleep(1e6)
