"""Holds all nodes in one process: one_process.py FIRST_PORT COUNT. A node passes a new version on once, by HTTP."""
import select
import socket
import sys

ports = range(int(sys.argv[1]), int(sys.argv[1]) + int(sys.argv[2]))
waiting = [socket.create_server(("127.0.0.1", port)) for port in ports]
listeners = list(waiting)
known = set()
while True:
    for ready in select.select(waiting, [], [])[0]:
        if ready in listeners:
            waiting.append(ready.accept()[0])
            continue
        waiting.remove(ready)
        text = ready.recv(4096)
        if text.startswith(b"PUT"):
            version = text.partition(b"\r\n\r\n")[2]
            ready.send(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
            if version not in known:
                known.add(version)
                for port in set(ports) - {ready.getsockname()[1]}:
                    waiting.append(socket.create_connection(("127.0.0.1", port)))
                    waiting[-1].send(b"PUT /gossip HTTP/1.1\r\nContent-Length: %d\r\n\r\n%s" % (len(version), version))
        ready.close()
