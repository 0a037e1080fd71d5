"""stream_calls.py receive|send ADDRESS PORT: sends ten bytes over TCP, and prints what each end reads."""
import errno
import socket
import sys
import time

ROLE, ADDRESS = sys.argv[1], (sys.argv[2], int(sys.argv[3]))
if ROLE == "receive":
    listener = socket.create_server(ADDRESS)
    print("up", flush=True)
    connection = listener.accept()[0]
else:
    print("up", flush=True)
    time.sleep(2)
    connection = socket.create_connection(ADDRESS)
    connection.sendall(b"0123456789")

results = []
connection.settimeout(1)
try:
    while piece := connection.recv(100):
        results.append(piece.decode())
except TimeoutError:
    results.append("idle")
except OSError as error:
    results.append(errno.errorcode[error.errno])
print(f"{ROLE}:", *results, flush=True)
time.sleep(1)
