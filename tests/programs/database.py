"""A server that keeps its versions in SQLite, with a write-ahead log: database.py ADDRESS FULL|NORMAL"""
import os
import socket
import sqlite3
import sys

database = sqlite3.connect(os.path.join(os.environ["NODE_DIR"], "db"), isolation_level=None)
database.executescript(f"""pragma synchronous = {sys.argv[2]}; pragma journal_mode = wal;
                           pragma wal_autocheckpoint = 20;
                           create table if not exists versions (version, filling)""")
print("integrity:", *database.execute("pragma integrity_check").fetchone())
listener = socket.create_server((sys.argv[1], 8000))
while True:
    with listener.accept()[0] as client:
        if (word := client.recv(99).decode().strip()).isdigit():
            database.execute("insert into versions values (?, randomblob(3000))", [word])
            client.sendall(b"ok\n")
        else:
            client.sendall(" ".join(row[0] for row in database.execute("select version from versions")).encode())
