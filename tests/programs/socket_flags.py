"""Rare flags and options of sockets, on localhost. It prints the same lines on Linux and on a virtual network."""
import ctypes
import errno
import fcntl
import os
import select
import signal
import socket as S
import struct
import tempfile
import termios
import threading

libc = ctypes.CDLL(None)
HERE = "127.0.0.1", 0


def error_of(action, *arguments):
    try:
        action(*arguments)
    except OSError as error:
        return errno.errorcode[error.errno]


def streams():
    with S.create_server(HERE) as door:
        return S.create_connection(door.getsockname()), door.accept()[0]


def datagrams():
    mouth, ear = S.socket(type=S.SOCK_DGRAM), S.socket(type=S.SOCK_DGRAM)
    ear.bind(HERE)
    mouth.connect(ear.getsockname())
    return mouth, ear


def discarded_bytes():
    a, b = streams()
    a.send(b"skip me")
    return libc.recv(b.fileno(), None, 5, int(S.MSG_TRUNC)), b.recv(9)


def peek_that_waits():
    a, b = streams()
    a.send(b"one")
    threading.Timer(0.02, a.send, [b"two"]).start()
    return b.recv(6, S.MSG_PEEK | S.MSG_WAITALL), b.recv(9)


def cork():
    (mouth, ear), udp_cork = datagrams(), 1
    mouth.setsockopt(S.IPPROTO_UDP, udp_cork, 1)
    for part in b"one", b"two":
        mouth.send(part)
    mouth.setsockopt(S.IPPROTO_UDP, udp_cork, 0)
    return ear.recv(9)


def several_messages():
    data = ctypes.create_string_buffer(b"four", 4)
    vector = (ctypes.c_size_t * 2)(ctypes.addressof(data), 4)
    headers = ctypes.create_string_buffer(struct.pack("PIPN32x", 0, 0, ctypes.addressof(vector), 1) * 2)
    (a, b), (mouth, ear) = streams(), datagrams()
    sent = libc.sendmmsg(a.fileno(), headers, 2, 0), b.recv(8, S.MSG_WAITALL)
    mouth.send(b"soon")
    threading.Timer(0.02, mouth.send, [b"late"]).start()
    return sent, libc.recvmmsg(ear.fileno(), headers, 2, 0, None), data.raw


def figures_of_tcp():
    a, b = streams()
    a.send(b"x")
    b.send(b.recv(1))
    a.recv(1)
    info = struct.unpack("8B24I", a.getsockopt(S.IPPROTO_TCP, S.TCP_INFO, 104))
    segment, round_trip, window = info[10], info[23], info[26]
    b.close()
    a.recv(1)
    return min(segment, round_trip, window) > 0, info[0], a.getsockopt(S.IPPROTO_TCP, S.TCP_INFO, 1)


def defaults():
    (mouth, ear), ip_mtu = datagrams(), 14
    return (mouth.getsockopt(S.IPPROTO_IP, ip_mtu) > 0, mouth.getsockopt(S.IPPROTO_IP, S.IP_TTL),
            ear.getsockopt(S.SOL_SOCKET, S.SO_RCVLOWAT), error_of(ear.getsockopt, S.SOL_SOCKET, 4711))


def a_listener_has_no_bytes():
    with S.create_server(HERE) as door:
        return error_of(fcntl.ioctl, door, termios.FIONREAD, bytes(4))


def a_signal_for_input():
    mouth, ear = datagrams()
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGIO])
    signal.signal(signal.SIGIO, lambda *_: None)
    fcntl.fcntl(ear, fcntl.F_SETOWN, os.getpid())
    fcntl.fcntl(ear, fcntl.F_SETFL, os.O_ASYNC)
    mouth.send(b"x")
    select.select([ear], [], [])
    return signal.sigtimedwait([signal.SIGIO], 10) is not None


def a_connection_keeps_its_port():
    a, b = streams()
    return error_of(S.socket().bind, a.getpeername()), b.fileno() > 0


def a_second_name_of_a_unix_socket():
    with tempfile.TemporaryDirectory() as folder, S.socket(S.AF_UNIX) as door:
        door.bind(folder + "/first")
        door.listen()
        os.link(folder + "/first", folder + "/second")
        return error_of(S.socket(S.AF_UNIX).connect, folder + "/second")


for each in (a_signal_for_input, discarded_bytes, peek_that_waits, cork, several_messages, figures_of_tcp, defaults,
             a_listener_has_no_bytes, a_connection_keeps_its_port, a_second_name_of_a_unix_socket):
    print(each.__name__, each(), flush=True)
print("the end")
