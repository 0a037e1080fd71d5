// Less common uses of system calls give the results that Linux gives.

#include <gtest/gtest.h>
#include <unistd.h>

#include <string>

#include "host/files.hpp"
#include "tests/host/machines.hpp"
#include "tests/host/written.hpp"

namespace hearsay::host {
namespace {

std::string printed_on_one_machine(const std::string& program) {
  Machines machines(1);
  machines.start(0, python(program));
  machines.run();
  return machines.text();
}

TEST(RareCalls, TimersThatShareASignalAllFire) {
  const std::string program = R"py(import ctypes, signal, struct, time
c = ctypes.CDLL("librt.so.1")
signal.pthread_sigmask(signal.SIG_BLOCK, [40])
def count():
    found = 0
    while signal.sigtimedwait([40], 0): found += 1
    return found
for seconds in 1, 2:
    timer = ctypes.c_void_p()
    c.timer_create(1, struct.pack("qii48x", 0, 40, 0), ctypes.byref(timer))
    c.timer_settime(timer, 0, struct.pack("4q", 2, 0, seconds, 0), None)
for _ in range(2):
    time.sleep(2.2)
    print(count()))py";
  EXPECT_EQ(printed_on_one_machine(program), "2\n2\n");
}

TEST(RareCalls, EpollIgnoresASignalfdThatItDoesNotWatch) {
  const std::string program = R"py(import ctypes, os, select, signal, struct, time
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGHUP])
signals = ctypes.CDLL(None).signalfd(-1, struct.pack("Q120x", 1), 0)
os.kill(os.getpid(), signal.SIGHUP)
epoll = select.epoll()
began = time.monotonic()
print(len(epoll.poll(3)), round(time.monotonic() - began))
epoll.register(signals, select.EPOLLIN)
print(len(epoll.poll(3)), round(time.monotonic() - began)))py";
  EXPECT_EQ(printed_on_one_machine(program), "0 3\n1 3\n");
}

TEST(RareCalls, AnInterruptedPollClearsOldEvents) {
  const std::string program = R"py(import ctypes, os, signal, struct
signal.signal(signal.SIGALRM, lambda *_: None)
signal.alarm(1)
files = ctypes.create_string_buffer(struct.pack("ihh", os.pipe()[0], 1, 1), 8)
print(ctypes.CDLL(None).poll(files, 1, -1), struct.unpack("ihh", files)[2]))py";
  EXPECT_EQ(printed_on_one_machine(program), "-1 0\n");
}

TEST(RareCalls, SendfileMovesThePositionOfATemporaryFile) {
  const std::string program = R"py(import os, socket, tempfile
door = socket.create_server(("127.0.0.1", 0))
sender = socket.create_connection(door.getsockname())
receiver = door.accept()[0]
for file in tempfile.TemporaryFile(), tempfile.NamedTemporaryFile():
    os.pwrite(file.fileno(), b"abcdef", 0)
    for _ in range(2): os.sendfile(sender.fileno(), file.fileno(), None, 3)
    print(receiver.recv(6, socket.MSG_WAITALL).decode()))py";
  EXPECT_EQ(printed_on_one_machine(program), "abcdef\nabcdef\n");
}

TEST(RareCalls, SendfileMovesThePositionOfADuplicate) {
  if (!duplicate_of(getpid(), STDERR_FILENO)) GTEST_SKIP() << "this machine forbids pidfd_getfd";
  const std::string program = R"py(import os, socket, tempfile
door = socket.create_server(("127.0.0.1", 0))
sender = socket.create_connection(door.getsockname())
file = tempfile.TemporaryFile()
os.pwrite(file.fileno(), b"abcdef", 0)
duplicate = os.dup(file.fileno())
os.sendfile(sender.fileno(), file.fileno(), None, 4)
print(os.read(duplicate, 9).decode()))py";
  EXPECT_EQ(printed_on_one_machine(program), "ef\n");
}

TEST(RareCalls, AProgramOwnsAUnixSocketByItsId) {
  const std::string program = R"py(import fcntl, os, socket
channel = socket.socketpair()
print(fcntl.fcntl(channel[0], fcntl.F_SETOWN, os.getpid())))py";
  EXPECT_EQ(printed_on_one_machine(program), "0\n");
}

TEST(RareCalls, ADatagramWaitsForAFullAbstractSocket) {
  const std::string program = R"py(import socket, threading, time
receiver, sender = (socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) for _ in range(2))
receiver.bind("\0queue")
try:
    while True: sender.sendto(b"x", socket.MSG_DONTWAIT, "\0queue")
except BlockingIOError: print("full")
receiver.settimeout(0)
def empty():
    time.sleep(1)
    try:
        while True: receiver.recv(1)
    except BlockingIOError: pass
threading.Thread(target=empty).start()
print(sender.sendto(b"x", "\0queue")))py";
  EXPECT_EQ(printed_on_one_machine(program), "full\n1\n");
}

TEST(RareCalls, ALargeReadOfRandomBytesIsWhole) {
  const std::string program = R"py(import os
print(len(os.read(os.open("/dev/urandom", os.O_RDONLY), 2000000))))py";
  EXPECT_EQ(printed_on_one_machine(program), "2000000\n");
}

}  // namespace
}  // namespace hearsay::host
