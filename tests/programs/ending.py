"""A lone server that does one thing after a second of its first life: ending.py DEED"""
import os
import socket
import sys
import threading
import time
import traceback


def merge():
    raise KeyError("no such peer")


def chatter():
    while True:
        print("all is well")
        time.sleep(0.05)


door = socket.create_server(("", 8000))
is_first = not os.path.exists(mark := os.environ["NODE_DIR"] + "/started")
open(mark, "w").close()
print("n0 is alive")
threading.Thread(target=chatter, daemon=True).start()
time.sleep(1)
deed = sys.argv[1] if is_first else ""
if deed == "raises":
    merge()
if deed == "loses-a-thread":
    threading.Thread(target=merge).start()
if deed == "has-a-hook":
    threading.excepthook = lambda about: (threading.__excepthook__(about), os._exit(1))
    threading.Thread(target=merge).start()
if deed in ("gives-up", "runs-a-tool"):
    try:
        merge()
    except KeyError:
        traceback.print_exc()
        if deed == "gives-up":
            sys.exit(1)
        os.system("grep -q peer /dev/null")
time.sleep(1e6)
