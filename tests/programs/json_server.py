"""A gossip server with a JSON API and a log in JSON. Each life has a random key, and peers know only the keys.

    json_server.py ADDRESS PEERS [--token=TOKEN] [haunted] [no-api] [views] [nulls] [renews] [shuns=ADDRESS]
"""
import json
import os
import select
import socket
import sys
import time

ADDRESS, PEERS, *QUIRKS = sys.argv[1:]
TOKEN = next((each.split("=")[1] for each in QUIRKS if each.startswith("--token=")), "")
KEY = "k1" + os.urandom(6).hex()
heard = {}
alive = set()
items = set()


def log(msg, **fields):
    print(json.dumps({"time": time.time(), "msg": msg, **fields}), flush=True)


def store(item):
    if item not in items:
        items.add(item)
        log("stored", item=item)


def look():
    """A haunted server never drops a key whose address still answers."""
    last = {address: max(at for at, other in heard.values() if other == address) for _, address in heard.values()}
    times = {key: last[address] if "haunted" in QUIRKS else at for key, (at, address) in heard.items()}
    now = {key for key, at in times.items() if time.time() - at < 4}
    if "views" in QUIRKS and now != alive:
        print(f"view of {len(now)} others: [{', '.join(sorted(heard[key][1] for key in now))}]", flush=True)
    for key in sorted(now ^ alive) if "views" not in QUIRKS else []:
        log("member", key=key, state="alive" if key in now else "dead", where=heard[key][1])
    alive.clear()
    alive.update(now)


def answer(request):
    head, _, body = request.partition("\r\n\r\n")
    route = " ".join(head.split()[:2])
    if TOKEN and f"Bearer {TOKEN}" not in head:
        return 401, {}
    if route == "POST /items" and body.isdigit():
        store(int(body))
        return 200, {}
    members = [{"key": key, "state": "alive" if key in alive else "dead"} for key in heard]
    if "nulls" in QUIRKS and not alive:
        members = None
    data = {"count": len(items), "items": sorted(items)}
    routes = {"GET /id": {"key": KEY}, "GET /members": members, "GET /items": data}
    return (200, routes[route]) if route in routes and "no-api" not in QUIRKS else (404, {})


def main():
    global KEY
    renews = time.time() + 12 if "renews" in QUIRKS else float("inf")
    udp = socket.socket(type=socket.SOCK_DGRAM)
    udp.bind((ADDRESS, 8000))
    api = socket.create_server((ADDRESS, 8000))
    log("started", own_key=KEY)
    due = 0
    while True:
        if time.time() >= renews:
            KEY, renews = "k2" + os.urandom(6).hex(), float("inf")
        if time.time() >= due:
            due = time.time() + 1
            look()
            for peer in PEERS.split(","):
                udp.sendto(json.dumps([KEY, sorted(items)]).encode(), (peer, 8000))
        for ready in select.select([udp, api], [], [], max(0, due - time.time()))[0]:
            if ready is udp:
                packet, (address, _) = udp.recvfrom(65536)
                key, news = json.loads(packet)
                if f"shuns={ADDRESS}" in QUIRKS:  # This node takes each later life for the first one.
                    key = next((first for first, (_, other) in heard.items() if other == address), key)
                heard[key] = time.time(), address
                for item in news:
                    store(item)
            else:
                with api.accept()[0] as client:
                    status, body = answer(client.recv(65536).decode())
                    client.sendall(f"HTTP/1.0 {status} -\r\n\r\n{json.dumps(body)}".encode())


main()
