"""A small server for tests: server.py ADDRESS PEER,PEER [QUIRK...]

Twice a second it sends all its versions to each peer, by UDP. A peer that is silent for `TIMEOUT` seconds is dead.
Clients speak HTTP, or lines over TCP, on port 8000.
"""
import os
import select
import signal
import socket
import sys
import time

address, peers, quirks = sys.argv[1], [peer for peer in sys.argv[2].split(",") if peer], sys.argv[3:]
if "star" in quirks and not address.endswith(".1"):
    peers = peers[:1]
timeout = float(os.environ.get("TIMEOUT", 3))
versions, heard, alive, subscribers, buffer = set(), {}, set(), [], []


def log(line):
    if "colours" in quirks:
        line = " ".join(f"\x1b[1;32m{word}\x1b[0m" for word in line.split())
    if "buffers" in quirks:
        buffer.append(line)
    else:
        print(line)


def stop(*_):
    print("\n".join(buffer + ["goodbye"]))
    if "panics" in quirks:
        os.abort()
    if "stubborn" not in quirks:
        sys.exit(0)


def tell(told):
    if "gathers" in quirks and time.monotonic() < written + 6:
        told = []
    if "naps" in quirks and has_seen_a_death and time.monotonic() < max(repairs):
        told = []
    if "mutes" in quirks and has_seen_a_death or "fumbles" in quirks and os.urandom(1)[0] % 2:
        told = []
    for peer in [] if "shares" in quirks or "shy" in quirks and time.monotonic() < born + 3 else peers:
        if "shuns" not in quirks or peer in alive or peer not in heard:
            udp.sendto(" ".join(map(str, told)).encode(), (peer, 8000))


def learn(version):
    if version == 3 and "crashes" in quirks:
        raise ValueError("three is too many")
    if version == 2 and "stumbles" in quirks and os.urandom(1)[0] < 6:
        raise KeyError("two")
    if version not in versions:
        versions.add(version)
        log(f"got version {version}")
        if "asserts" in quirks:
            with open(os.environ["ANTITHESIS_SDK_LOCAL_OUTPUT"], "a") as file:
                print('{"antithesis_assert": {"message": "below three", "condition": %s}}'
                      % str(version < 3).lower(), file=file)
                print('{"antithesis_assert": {"message": "a million", "assert_type": "sometimes", "hit": false}}',
                      file=file)
        for subscriber in subscribers:
            subscriber.send(b"news %d\r\n" % version)


def refuses(version):
    return ("picky" in quirks and version % 2 == 0 or "leads" in quirks and not address.endswith(".1")
            or "sulks" in quirks and has_seen_a_death or "tires" in quirks and version > 1)


def write(version):
    global written
    written = time.monotonic()
    while "floods" in quirks:
        udp.sendto(bytes(1400), (peers[0], 8000))
    while "eats" in quirks:
        buffer.append(os.urandom(1000) * 100)
    if "shares" in quirks:
        with open("shared", "a") as file:
            print(version, file=file)
    if "rewrites" in quirks:
        with open(os.environ["NODE_DIR"] + "/last", "w") as file:
            print(version, file=file)
    learn(version)
    if "ticks" not in quirks:
        tell([version])


def answer(client, text):
    """Returns whether the connection is done."""
    words = text.split()
    if "HTTP/1.1" in words:
        head, _, body = text.partition("\r\n\r\n")
        if head.startswith("PUT /gossip ") and refuses(int(body)):
            client.send(b"HTTP/1.1 503 Busy\r\nContent-Length: 8\r\n\r\ntoo busy")
        elif head.startswith("PUT /gossip "):
            write(int(body))
            client.send(b"HTTP/1.1 204 No Content\r\n\r\n")
        elif head.startswith("GET /locked ") and f"\r\nKey: of {address}" in head:
            items = ", ".join(f'"v{each}"' for each in sorted(versions))
            body = b'{"time": 3,\n"all": {"items": [%s]}}' % items.encode()
            client.send(b"HTTP/1.0 200 OK\r\n\r\n" + body)
        elif head.startswith("GET /rows "):
            rows = "".join(f"{row}: {each}\n" for row, each in enumerate(sorted(versions), 1))
            client.send(b"HTTP/1.0 200 OK\r\n\r\n" + rows.encode())
        elif head.startswith("PUT /moved "):
            client.send(b"HTTP/1.1 307 Moved\r\nLocation: /gossip\r\nContent-Length: 0\r\n\r\n")
        elif head.startswith("GET /zipped ") or "zips" in quirks and "Accept-Encoding: identity" not in head:
            client.send(b"HTTP/1.1 200 OK\r\nContent-Encoding: gzip\r\nContent-Length: 1\r\n\r\n1")
        elif head.startswith("GET /versions "):
            whole = b'{"node": 2, "versions": %s}' % str(sorted(versions)).encode()
            chunks = b"".join(b"1\r\n%c\r\n" % byte for byte in whole)
            client.send(b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n" + chunks + b"0\r\n\r\n")
        else:
            log("a client asked for a wrong path")
            client.send(b"HTTP/1.1 404 Not Found\r\nContent-Length: 12\r\n\r\nno such path")
    elif words[0] == "SET":
        write(int(words[1]))
        client.send(b"OK")
        return False
    elif words[0] == "SUBSCRIBE":
        subscribers.append(client)
        return False
    elif words[0] == "MEET":
        log(f"meets {words[1]}")
        udp.sendto(b"", (words[1], 8000))
    elif words[0] == "QUIT":
        stop()
    elif words[0] == "SAY":
        log(" ".join(words[1:]))
    elif words[0] == "REPAIR":
        repairs.append(max(time.monotonic(), *repairs) + float(words[1]))
    elif words[0] == "STATUS":
        left = max(repairs) - time.monotonic()
        client.send(b"ok\n" if left <= 0 or "hesitates" in quirks and left > 10 else b"repairing\n")
    elif words[0] == "SLEEP":
        time.sleep(float(words[1]))
        client.send(b"ok\n")
    elif words[0] == "MEMBERS":
        client.send("".join(f"{peer}:8000 alive\n" for peer in sorted(alive)).encode())
    return True


signal.signal(signal.SIGTERM, stop)
udp = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
udp.bind((address, 8000))
listener = socket.create_server((address, 8000))
clients, links = [], {}
if "holds" in quirks:
    with open(os.environ["NODE_DIR"] + "/pid", "w") as file:
        print(os.getpid(), file=file)
if "phones" in quirks:
    socket.socket().connect_ex(("127.0.0.1", 443))
if os.path.exists(os.environ["NODE_DIR"] + "/last"):
    learn(int(open(os.environ["NODE_DIR"] + "/last").read()))
log("listening")
if "stale" in quirks:
    learn(7)
born = due = time.monotonic()
has_seen_a_death = False
written = born - 60
repairs = [0]  # Each ends at this time.
while True:
    for ready in select.select([udp, listener] + clients, [], [], max(due - time.monotonic(), 0))[0]:
        if ready is udp:
            data, (peer, _) = udp.recvfrom(3 if "narrow" in quirks else 65000)
            if "closed" in quirks and peer not in heard and time.monotonic() > born + 3:
                continue
            if "open" in quirks and peer not in peers:
                peers.append(peer)
            if "holds" in quirks and peer not in alive:  # It takes a peer back only if the old connection has ended.
                if peer in links and not select.select([links[peer]], [], [], 0)[0]:
                    continue
                links[peer] = socket.create_connection((peer, 8000))
            if peer not in alive and not ("resents" in quirks and peer in heard):
                alive.add(peer)
                log(f"{peer} is alive")
            heard[peer] = time.monotonic()
            for word in data.split():
                learn(int(word))
        elif ready is listener:
            clients.append(listener.accept()[0])
        else:
            data = ready.recv(65000)
            if not data or answer(ready, data.decode()):
                clients.remove(ready)
                ready.close()
    if time.monotonic() >= due:
        due = time.monotonic() + 0.5
        for line in open("shared") if os.path.exists("shared") else []:
            learn(int(line))
        if "invents" in quirks and versions:
            learn(777)
        if "syncs" in quirks and time.monotonic() > born + 30:
            born = time.monotonic()
            udp.sendto(b" " * 60000, (peers[0], 8000))
        for _ in range(3 if "storms" in quirks and has_seen_a_death else 1):
            tell([] if "once" in quirks else sorted(versions))
        for peer in sorted(alive):
            if time.monotonic() - heard[peer] > timeout and "trusts" not in quirks:
                alive.remove(peer)
                log(f"{peer} is dead")
                has_seen_a_death = True
                repairs.append(time.monotonic() + float(os.environ.get("REPAIR", 0)))
