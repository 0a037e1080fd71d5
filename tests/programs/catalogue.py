"""A replicated catalogue with a JSON API: catalogue.py ADDRESS PEER,PEER [QUIRK...]

Each node makes up a key, and peers know it only by that. Every `TICK` seconds it sends its key and its entries to each
peer. It logs each request with its headers.
"""
import json
import os
import select
import socket
import sys
import time

ADDRESS, PEERS, *QUIRKS = sys.argv[1:]
BORN = time.time()
heard = {}  # For each key, it has the time of the last packet.
first_keys = {}  # by address
alive = set()
entries = {}
passed_on = {}
writes_since_death = None


def own_key():
    """The file is never synced."""
    file = os.environ["NODE_DIR"] + "/key"
    if "keeps" not in QUIRKS or not os.path.exists(file) or not os.path.getsize(file):
        with open(file, "w") as out:
            out.write("k1" + os.urandom(4).hex())
    with open(file) as saved:
        return saved.read()


def store(name, version):
    if version > entries.get(name, 0):
        entries[name] = version
        print("stored", version)


def write(name, version):
    """A node that jams passes on only its first write after a death."""
    global writes_since_death
    store(name, version)
    if writes_since_death is not None:
        writes_since_death += 1
    if "jams" not in QUIRKS or (writes_since_death or 0) < 2:
        passed_on[name] = version


def hear(packet, address):
    key, news = json.loads(packet)
    if first_keys.setdefault(address, key) != key and "pins" in QUIRKS:
        return
    heard[key] = time.time()
    alive.add(key)
    for name, version in news.items() if f"deaf={ADDRESS}" not in QUIRKS else []:
        store(name, version)


def notice_deaths():
    global writes_since_death
    for key in sorted(alive):
        if time.time() - heard[key] > 3 and "trusts" not in QUIRKS:
            alive.remove(key)
            writes_since_death = writes_since_death or 0


def answer(request):
    head, _, body = request.partition("\r\n\r\n")
    print("served", head.replace("\r\n", " | "))
    method, path = head.split()[:2]
    name = path.split("/")[-1]
    if method == "PUT":
        write(name, int(body))
    if method == "DELETE":
        alive.discard(name)
    if path == "/id" and "late" in QUIRKS and time.time() < BORN + 3:
        return 503, "{}"
    if path == "/page":
        return 200, "<html></html>"
    members = [{"key": key, "up": key in alive} for key in heard] + [{"key": KEY, "up": True}]
    values = {name: {"version": version} for name, version in entries.items()}
    return 200, json.dumps({"/id": {"key": KEY}, "/members": members, "/entries": values}.get(path, "ok"))


def main():
    udp = socket.socket(type=socket.SOCK_DGRAM)
    udp.bind((ADDRESS, 8000))
    api = socket.create_server((ADDRESS, 8000))
    print("key", KEY)
    inputs = [sys.stdin] if "waits" in QUIRKS else []  # Such a node tells nothing until it has read a line.
    due = 0
    while True:
        if time.time() >= due:
            due = time.time() + float(os.environ.get("TICK", 1))
            notice_deaths()
            for peer in PEERS.split(",") if not inputs else []:
                udp.sendto(json.dumps([KEY, passed_on]).encode(), (peer, 8000))
        for ready in select.select([udp, api, *inputs], [], [], max(0, due - time.time()))[0]:
            if ready is sys.stdin:
                inputs.pop().readline()
            elif ready is udp:
                packet, (address, _) = udp.recvfrom(65536)
                hear(packet, address)
            else:
                with api.accept()[0] as client:
                    status, body = answer(client.recv(65536).decode())
                    client.sendall(f"HTTP/1.0 {status} -\r\n\r\n{body}".encode())


KEY = own_key()
main()
