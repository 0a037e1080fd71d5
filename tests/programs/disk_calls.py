"""disk_calls.py DIRECTORY: writes a file, waits two seconds for a full disk, and prints the results of calls.

The output is the same on a small tmpfs that another process fills during the wait.
"""
import errno
import os
import sys
import time

BLOCK = 4096


def show(name, call, *arguments):
    try:
        result = call(*arguments)
    except OSError as error:
        result = errno.errorcode[error.errno]
    print(f"{name}: {'ok' if result is None else result}", flush=True)


def append_much():
    return "short" if 0 < os.write(file, b"b" * 16 * BLOCK) < 16 * BLOCK else "whole"


os.chdir(sys.argv[1])
file, other = (os.open(name, os.O_RDWR | os.O_CREAT) for name in ("journal", "other"))
os.write(file, b"a" * BLOCK)
reading_end, writing_end = os.pipe()
print("up", flush=True)
time.sleep(2)
show("append", append_much)
show("append again", os.write, file, b"c" * BLOCK)
show("append to another file", os.writev, other, [b"d", b"e"])
show("allocate", os.posix_fallocate, other, 0, BLOCK)
show("overwrite", os.pwrite, file, b"f" * 100, 0)
show("write nothing", os.write, other, b"")
show("sync", os.fsync, file)
show("free blocks", lambda: os.statvfs(".").f_bavail)
show("pipe", os.write, writing_end, b"g")
show("create", lambda: open("new", "w").close())
show("rename", os.rename, "new", "renamed")
show("truncate", os.ftruncate, file, BLOCK)
show("delete", os.unlink, "other")
show("read", lambda: os.pread(file, 2, 99).decode())
