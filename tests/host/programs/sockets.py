"""Situations of TCP and UDP. It prints the same lines on Linux and on a virtual network.

Each case waits for what it needs, so the speed of the machine and of the network does not matter.
"""
import array
import ctypes
import errno
import fcntl
import hashlib
import os
import resource
import select
import signal
import socket as S
import struct
import sys
import tempfile
import termios
import threading
import time
import warnings

# From 3.12 on, Python warns of a fork if a joined thread has not quite ended. That is a matter of chance.
warnings.simplefilter("ignore", DeprecationWarning)

HERE = "127.0.0.1"
CASES = []
case = CASES.append


def result(action, *arguments):
    try:
        return action(*arguments)
    except OSError as error:
        return errno.errorcode.get(error.errno, "timeout")


def listener():
    return S.create_server((HERE, 0), backlog=200)


def pair():
    with listener() as door:
        return S.create_connection(door.getsockname()), door.accept()[0]


def silent_port(kind=S.SOCK_STREAM):
    """An address at which nobody listens, and the socket that keeps other programs from it."""
    holder = S.socket(S.AF_INET, kind)
    holder.bind((HERE, 0))
    if kind == S.SOCK_DGRAM:
        holder.connect(holder.getsockname())
    return holder.getsockname(), holder


def events(file, wanted=select.POLLIN):
    poll = select.poll()
    poll.register(file, wanted)
    return hex(poll.poll()[0][1])


def beside(action, *arguments):
    threading.Thread(target=action, args=arguments, daemon=True).start()


def all_of(stream):
    total, count = hashlib.sha1(), 0
    while part := stream.recv(70_000):
        total.update(part)
        count += len(part)
    return count, total.hexdigest()[:8]


def send_and_close(stream, send):
    send(stream)
    stream.close()


def reset(stream):
    stream.setsockopt(S.SOL_SOCKET, S.SO_LINGER, struct.pack("ii", 1, 0))
    stream.close()


@case
def refused():
    address, holder = silent_port()
    return result(S.create_connection, address)


@case
def more_than_the_buffers_hold():
    a, b = pair()
    beside(send_and_close, a, lambda it: it.sendall(bytes(range(251)) * 12_000))
    time.sleep(0.05)
    return all_of(b)


@case
def sendfile():
    a, b = pair()
    with tempfile.TemporaryFile() as file:
        file.write(bytes(range(241)) * 1_000)
        beside(send_and_close, a, lambda it: it.sendfile(file, 7, 200_000))
        return all_of(b)


@case
def half_close():
    a, b = pair()
    a.sendall(b"question")
    a.shutdown(S.SHUT_WR)
    seen = events(b, select.POLLRDHUP), all_of(b)
    send_and_close(b, lambda it: it.sendall(b"answer"))
    return seen, events(a, select.POLLRDHUP), a.recv(9), a.recv(9), result(a.send, b"x")


def connect_with_epoll(address):
    stream, epoll = S.socket(), select.epoll()
    stream.setblocking(False)
    first = errno.errorcode[stream.connect_ex(address)]
    epoll.register(stream, select.EPOLLIN | select.EPOLLOUT | select.EPOLLRDHUP | select.EPOLLET)
    return first, hex(epoll.poll()[0][1]), stream.getsockopt(S.SOL_SOCKET, S.SO_ERROR), epoll.poll(0.01)


@case
def epoll_sees_a_connection_once():
    with listener() as door:
        return connect_with_epoll(door.getsockname())


@case
def epoll_sees_a_refusal_once():
    address, holder = silent_port()
    return connect_with_epoll(address)


@case
def epoll_by_level_by_edge_and_once():
    seen = []
    for mode in 0, select.EPOLLET, select.EPOLLONESHOT:
        (a, b), epoll = pair(), select.epoll()
        epoll.register(b, select.EPOLLIN | mode)
        a.send(b"x")
        seen.append((len(epoll.poll()), len(epoll.poll(0)), result(epoll.register, b)))
        epoll.modify(b, select.EPOLLIN | mode)
        seen.append(len(epoll.poll(0)))
        b.close()
        seen.append(len(epoll.poll(0)))
    return seen


@case
def epoll_with_a_pipe_and_in_another():
    (a, b), (reading, writing), inner, outer = pair(), os.pipe(), select.epoll(), select.epoll()
    inner.register(b, select.EPOLLIN)
    inner.register(reading, select.EPOLLIN)
    outer.register(inner, select.EPOLLIN)
    a.send(b"x")
    seen = len(outer.poll()), events(inner)
    os.write(writing, b"x")
    return seen, len(inner.poll())


@case
def epoll_sees_a_socket_that_was_idle_and_in_two_files():
    (a, b), (_, idle), first, second, seen = pair(), pair(), select.epoll(), select.epoll(), []
    for epoll in first, second:
        epoll.register(idle, select.EPOLLIN)
        epoll.register(b, select.EPOLLIN)
    for _turn in range(2):
        seen.append((len(first.poll(0)), len(second.poll(0))))
        a.send(b"x")
        seen.append((len(first.poll()), len(first.poll()), len(second.poll()), b.recv(1)))
    return seen


@case
def a_full_socket_becomes_writable():
    (a, b), epoll, sent = pair(), select.epoll(), 0
    a.setblocking(False)
    while isinstance(count := result(a.send, bytes(100_000)), int):
        sent += count
    epoll.register(a, select.EPOLLOUT | select.EPOLLET)
    return count, len(b.recv(sent, S.MSG_WAITALL)) == sent, hex(epoll.poll()[0][1])


@case
def reset_shows_once():
    a, b = pair()
    reset(b)
    return events(a), result(a.recv, 9), result(a.recv, 9), result(a.send, b"x"), result(a.getpeername)


@case
def close_with_unread_bytes_resets():
    a, b = pair()
    a.send(b"unread")
    events(b)
    b.close()
    return result(a.recv, 9)


@case
def writing_to_a_closed_socket():
    a, b = pair()
    b.close()
    signals = []
    signal.signal(signal.SIGPIPE, lambda *_: signals.append("SIGPIPE"))
    seen = events(a), a.send(b"x"), events(a, 0), result(a.send, b"x", S.MSG_NOSIGNAL), result(a.send, b"x")
    signal.signal(signal.SIGPIPE, signal.SIG_IGN)
    return seen, a.recv(9), signals


@case
def count_peek_and_wait_for_all():
    a, b = pair()
    a.send(b"first")
    events(b)
    count = array.array("i", [0])
    fcntl.ioctl(b, termios.FIONREAD, count)
    seen = count[0], b.recv(9, S.MSG_PEEK)
    threading.Timer(0.02, a.send, [b"later"]).start()
    return seen, b.recv(10, S.MSG_WAITALL), result(b.recv, 1, S.MSG_DONTWAIT)


@case
def several_buffers():
    a, b = pair()
    os.writev(a.fileno(), [b"ab", b"", b"cde"])
    a.sendmsg([b"f", b"gh"])
    parts = [bytearray(3), bytearray(5)]
    return b.recvmsg_into(parts, 0, S.MSG_WAITALL), parts


@case
def names_and_copies():
    a, b = pair()
    copy = S.socket(fileno=os.dup(a.fileno()))
    seen = copy.family.name, copy.type.name, copy.proto, copy.getpeername() == b.getsockname()
    a.close()
    copy.send(b"still open")
    return seen, b.getpeername()[0], b.recv(99)


@case
def a_child_keeps_a_socket_open():
    a, b = pair()
    if (child := os.fork()) == 0:
        a.send(a.recv(9) * 2)
        os._exit(0)
    a.close()
    b.send(b"echo")
    return all_of(b), os.waitpid(child, 0)[1]


@case
def options_read_back():
    a, b = pair()
    wanted = (S.SOL_TCP, S.TCP_NODELAY, 1), (S.SOL_TCP, S.TCP_KEEPIDLE, 7), (S.SOL_SOCKET, S.SO_RCVBUF, 9_000)
    for option in wanted:
        a.setsockopt(*option)
    return [a.getsockopt(*option[:2]) for option in wanted], b.getsockopt(S.SOL_SOCKET, S.SO_KEEPALIVE)


@case
def timeouts():
    a, b = pair()
    a.settimeout(0.02)
    b.setsockopt(S.SOL_SOCKET, S.SO_RCVTIMEO, struct.pack("ll", 0, 20_000))
    return result(a.recv, 1), result(b.recv, 1)


@case
def a_signal_ends_or_restarts_a_read():
    libc, seen = ctypes.CDLL(None, use_errno=True), []
    signal.signal(signal.SIGALRM, lambda *_: None)
    for interrupts in True, False:
        a, b = pair()
        signal.siginterrupt(signal.SIGALRM, interrupts)
        if not interrupts:
            threading.Timer(0.05, a.send, [b"x"]).start()
        signal.setitimer(signal.ITIMER_REAL, 0.01, 0.01)
        count = libc.read(b.fileno(), ctypes.create_string_buffer(1), 1)
        seen.append(count if count >= 0 else errno.errorcode[ctypes.get_errno()])
        signal.setitimer(signal.ITIMER_REAL, 0)
    return seen


@case
def ports_are_taken():
    with listener() as door:
        address = door.getsockname()
        return result(S.create_server, address), result(S.socket().bind, address), result(door.connect, address)


def who_may_bind(address):
    """Without an option, with SO_REUSEADDR, and with SO_REUSEPORT."""
    seen = []
    for option in S.SO_KEEPALIVE, S.SO_REUSEADDR, S.SO_REUSEPORT:
        with S.socket() as door:
            door.setsockopt(S.SOL_SOCKET, option, 1)
            seen.append(result(door.bind, address) or result(door.listen) or "free")
    return seen


def served(option=S.SO_KEEPALIVE):
    """A port whose listener has gone, a client, and the server's end of that connection."""
    with S.socket() as door:
        door.setsockopt(S.SOL_SOCKET, option, 1)
        door.bind((HERE, 0))
        door.listen()
        return door.getsockname(), S.create_connection(door.getsockname()), door.accept()[0]


@case
def who_closes_first_keeps_its_port():
    seen = []
    for option in S.SO_KEEPALIVE, S.SO_REUSEADDR, S.SO_REUSEPORT:
        address, a, b = served(option)
        b.close()
        a.recv(1)
        seen.append(who_may_bind(address))
        a.close()
        time.sleep(0.02)
        seen.append(who_may_bind(address))
    return seen


@case
def who_closes_second_or_resets_frees_its_port():
    address, a, b = served()
    a.close()
    b.recv(1)
    b.close()
    for _ in range(1_000):  # until its FIN is acknowledged
        if "EADDRINUSE" not in (seen := who_may_bind(address)):
            break
        time.sleep(0.01)
    address, a, b = served()
    reset(b)
    return seen, who_may_bind(address)


@case
def a_peer_that_does_not_read_takes_what_its_buffer_holds():
    seen = []
    for asked, least, most in (0, 60_000, 140_000), (8_192, 4_000, 17_000):
        with S.socket() as door, S.socket() as a:
            if asked:
                door.setsockopt(S.SOL_SOCKET, S.SO_RCVBUF, asked)
            door.bind((HERE, 0))
            door.listen()
            a.setsockopt(S.SOL_SOCKET, S.SO_SNDBUF, 100_000)
            a.connect(door.getsockname())
            b = door.accept()[0]
            size = b.getsockopt(S.SOL_SOCKET, S.SO_RCVBUF)
            a.send(bytes(1_000_000), S.MSG_DONTWAIT)
            while len(b.recv(1_000_000, S.MSG_PEEK)) < least:
                time.sleep(0.01)
            time.sleep(0.05)
            seen.append((size, len(b.recv(1_000_000, S.MSG_PEEK)) < most))
    return seen


@case
def a_listener_that_closes_resets_who_waits():
    with listener() as door:
        stream = S.create_connection(door.getsockname())
        events(door)
    return result(stream.recv, 1)


@case
def shutdown_ends_accept():
    door = listener()
    threading.Timer(0.02, door.shutdown, [S.SHUT_RDWR]).start()
    return result(door.accept)


@case
def a_socket_that_is_not_connected():
    stream = S.socket()
    return events(stream, select.POLLOUT), result(stream.recv, 1), result(stream.send, b"x"), stream.getsockname()


@case
def many_connections():
    with listener() as door:
        streams = [S.create_connection(door.getsockname()) for _ in range(150)]
        for _ in streams:
            send_and_close(door.accept()[0], lambda it: it.send(b"hello"))
        return sum(all_of(stream)[0] for stream in streams)


@case
def select_sees_sockets():
    a, b = pair()
    first = [len(each) for each in select.select([a], [a], [a])]
    b.send(b"x")
    return first, select.select([a, b], [], [])[0] == [a]


def datagram_sockets():
    a, b = S.socket(S.AF_INET, S.SOCK_DGRAM), S.socket(S.AF_INET, S.SOCK_DGRAM)
    a.bind((HERE, 0))
    b.connect(a.getsockname())
    return a, b


def datagrams():
    a, b = datagram_sockets()
    for each in b"long one", b"", b"third":
        b.send(each)
    first, _, flags, sender = a.recvmsg(4)
    a.sendto(b"back", sender)
    return (first, flags, sender == b.getsockname(), a.recv(9), a.recv(2, S.MSG_PEEK), a.recv(9), b.recv(9),
            result(b.send, bytes(70_000)), result(a.send, b"x"))


@case
def corked_datagram():
    a, b = datagram_sockets()
    b.send(b"one ", S.MSG_MORE)
    b.send(b"piece")
    return a.recv(1, S.MSG_PEEK | S.MSG_TRUNC)[:1], a.recv(99)


@case
def destination_of_a_datagram():
    a, b = datagram_sockets()
    ip_pktinfo = 8
    a.setsockopt(S.IPPROTO_IP, ip_pktinfo, 1)
    b.send(b"x")
    return [S.inet_ntoa(data[8:12]) == a.getsockname()[0] for _, _, data in a.recvmsg(9, 99)[1]]


@case
def state_and_unknown_option():
    a, b = pair()
    return a.getsockopt(S.IPPROTO_TCP, S.TCP_INFO, 1), result(b.setsockopt, S.IPPROTO_TCP, 999, 1)


@case
def passed_to_a_child():
    (a, b), (ours, theirs) = pair(), S.socketpair()
    if (child := os.fork()) == 0:
        b.close()
        S.socket(fileno=S.recv_fds(theirs, 1, 1)[1][0]).send(b"from the child")
        os._exit(0)
    S.send_fds(ours, [b"x"], [b.fileno()])
    b.close()
    return a.recv(14, S.MSG_PEEK | S.MSG_WAITALL), os.waitpid(child, 0)[1]


@case
def accept_without_a_free_descriptor():
    with listener() as door, S.create_connection(door.getsockname()) as guest:
        guest.send(b"kept")
        events(door)
        limits = resource.getrlimit(resource.RLIMIT_NOFILE)
        resource.setrlimit(resource.RLIMIT_NOFILE, (3, limits[1]))
        errors = result(door.accept), result(door.accept)
        resource.setrlimit(resource.RLIMIT_NOFILE, limits)
        return errors, door.accept()[0].recv(9)


@case
def time_to_live():
    a, b = datagram_sockets()
    ip_recvttl = 12
    a.setsockopt(S.IPPROTO_IP, ip_recvttl, 1)
    b.setsockopt(S.IPPROTO_IP, S.IP_TTL, 7)
    b.send(b"x")
    return a.recvmsg(9, 99)[1]


@case
def full_unix_socket():
    ours, theirs = S.socketpair()
    data = os.urandom(700_000)
    threading.Thread(target=lambda: (theirs.sendall(data), theirs.close())).start()
    time.sleep(0.05)
    is_whole = ours.makefile("rb").read() == data
    deaf, writer = S.socketpair()
    writer.setsockopt(S.SOL_SOCKET, S.SO_SNDTIMEO, struct.pack("2q", 0, 20_000))
    return is_whole, 0 < writer.send(data) < len(data), result(writer.send, b"x"), deaf.close()


@case
def full_pipe_without_a_reader():
    reader, writer = os.pipe()
    threading.Timer(0.05, os.close, [reader]).start()
    return result(os.write, writer, bytes(1_000_000)) in (65_536, 1 << 20, "EPIPE"), result(os.write, writer, b"x")


@case
def names_of_unix_sockets():
    long = b"\0" + b"n" * 90 + b"%d" % os.getpid()
    a, b, door, guest = (S.socket(S.AF_UNIX, kind) for kind in [S.SOCK_DGRAM] * 2 + [S.SOCK_STREAM] * 2)
    for each, end in (a, b"a"), (b, b"b"), (door, b"c"), (guest, b"d"):
        each.bind(long + end)
    for _ in range(2):
        b.sendto(b"hello", long + b"a")
    door.listen()
    guest.connect(long + b"c")
    return (a.recvfrom(9) == (b"hello", long + b"b"), a.recvmsg(2) == (b"he", [], S.MSG_TRUNC, long + b"b"),
            door.accept()[1] == long + b"d", guest.getpeername() == long + b"c")


@case
def renamed_unix_socket():
    with tempfile.TemporaryDirectory() as folder, S.socket(S.AF_UNIX) as door:
        door.bind(folder + "/new")
        os.rename(folder + "/new", folder + "/door")
        door.listen()
        return result(S.socket(S.AF_UNIX).connect, folder + "/door")


def datagram_for_nobody():
    address, holder = silent_port(S.SOCK_DGRAM)
    sender = S.socket(S.AF_INET, S.SOCK_DGRAM)
    sender.connect(address)
    sender.send(b"x")
    return events(sender), result(sender.recv, 9), result(sender.recv, 9, S.MSG_DONTWAIT)


def ipv4_to_ipv6():
    """On an address of its own, so that it listens only on loopback."""
    door = S.socket(S.AF_INET6)
    door.setsockopt(S.IPPROTO_IPV6, S.IPV6_V6ONLY, 0)
    door.bind(("::ffff:" + HERE, 0))
    door.listen()
    with S.create_connection((HERE, door.getsockname()[1])):
        return door.accept()[1][0]


for each in CASES + [datagrams, datagram_for_nobody] + [ipv4_to_ipv6] * ("ipv6" in sys.argv):
    print(each.__name__, each(), flush=True)
print("the end")
