// Programs in virtual time: hours pass at once, and the same seed gives the same run.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "host/errors.hpp"
#include "tests/host/written.hpp"
#include "tests/support/needs.hpp"

namespace hearsay::host {
namespace {

using ::testing::HasSubstr;

void expect_at(Duration time, const std::vector<Line>& lines) {
  ASSERT_EQ(lines.size(), 1);
  EXPECT_GE(lines[0].at, time);
  EXPECT_LT(lines[0].at, time + kSecond / 10) << "computing takes no time, and reading the clock hardly any";
}

TEST(VirtualTime, PassesAtOnce) {
  expect_at(kHour, written_by("sleep 3600; echo done"));
  expect_at(kHour, written_by(python("import time\ntime.sleep(3600)\nprint('done')")));
}

// A thread sleeps, the other one waits for it with a lock, a condition and a join.
TEST(VirtualTime, IsTheSameForAllThreads) {
  expect_at(2 * kHour, written_by(python(R"(
import queue, threading, time
def work():
    time.sleep(3600)
    things.put(1)
    time.sleep(3600)
things = queue.Queue()
thread = threading.Thread(target=work)
thread.start()
try: things.get(timeout=1800)
except queue.Empty: things.get(timeout=3600)
thread.join()
print('done'))")));
}

TEST(VirtualTime, EndsWaitsForFiles) {
  expect_at(5 * kHour, written_by(python(R"(
import os, select
ends = os.pipe()
assert select.select([ends[0]], [], [], 3600) == ([], [], [])
poll = select.poll()
poll.register(ends[0], select.POLLIN)
assert poll.poll(3600 * 1000) == []
epoll = select.epoll()
epoll.register(ends[0])
assert epoll.poll(3600) == []
os.write(ends[1], b'x')
assert select.select([ends[0]], [], [], 3600) == ([ends[0]], [], [])
assert epoll.poll(3600) != []
os.read(ends[0], 1)
os.system('sleep 3600; (sleep 3600; echo x) | cat > /dev/null')
print('done'))")));
}

TEST(VirtualTime, RingsAlarms) {
  expect_at(3 * kHour, written_by(python(R"(
import signal
rings = 0
def ring(*_):
    global rings
    rings += 1
signal.signal(signal.SIGALRM, ring)
signal.setitimer(signal.ITIMER_REAL, 3600, 3600)
while rings < 3: signal.pause()
print('done'))")));
}

// After this kind of handler, Linux repeats a read, but never a pause.
TEST(VirtualTime, RingsAlarmsThatRepeatOtherCalls) {
  expect_at(2 * kHour, written_by(python(R"(
import signal
signal.signal(signal.SIGALRM, lambda *_: None)
signal.siginterrupt(signal.SIGALRM, False)
signal.setitimer(signal.ITIMER_REAL, 3600, 3600)
signal.pause()
signal.pause()
print('done'))")));
}

TEST(VirtualTime, IsTakenFromTheTimeoutOfSelect) {
  expect_at(kHour / 2, written_by(python(R"(
import ctypes, os, threading
ends = os.pipe()
left = (ctypes.c_long * 2)(3600, 0)
files = (ctypes.c_ulong * 16)(1 << ends[0])
threading.Timer(1800, lambda: os.write(ends[1], b'x')).start()
assert ctypes.CDLL(None).select(ends[0] + 1, files, None, None, left) == 1
assert left[0] in (1799, 1800) and files[0] == 1 << ends[0]
print('done'))")));
}

TEST(VirtualTime, HasSocketsWithinANode) {
  expect_at(0, written_by(python(R"(
import socket, tempfile
with tempfile.TemporaryDirectory() as folder, socket.socket(socket.AF_UNIX) as listener:
    listener.bind(folder + '/own')
    listener.listen()
    socket.socket(socket.AF_UNIX).connect(folder + '/own')
    print('done'))")));
}

// The program reads the clock in a loop until some time has passed.
TEST(VirtualTime, GoesOnForThoseThatWaitInALoop) {
  expect_at(100 * kMillisecond, written_by(python(R"(
import time
end = time.monotonic() + .1
while time.monotonic() < end: pass
print('done'))")));
  expect_at(kSecond, written_by(python(R"(
import ctypes
from time import sleep
time = ctypes.CDLL(None).time
end = time(None) + 1
sleep(.9)
while time(None) < end: pass
print('done'))")));
}

// Each round stands for much computing. Python reads one clock without a system call, and the other with one.
TEST(VirtualTime, NeedsFewRoundsOfALoopThatComputesUntilATimeHasCome) {
  for (const std::string clock : {"time.CLOCK_MONOTONIC", "time.CLOCK_TAI"})
    expect_at(100 * kMillisecond, written_by(python("import time\nclock = " + clock + R"(
rounds, end = 0, time.clock_gettime(clock) + .1
while time.clock_gettime(clock) < end: rounds += 1
if rounds < 8000: print('done'))")));
}

TEST(VirtualTime, HardlyPassesForManyReadsOfTheClockAfterTheStart) {
  expect_at(2 * kSecond, written_by(python(R"(
import time
time.sleep(2)
began = time.monotonic()
for _ in range(7000): time.monotonic()
if time.monotonic() - began < .01: print('done'))")));
}

TEST(VirtualTime, HardlyPassesForAThreadThatMakesCallsBetweenItsReadsOfTheClock) {
  expect_at(0, written_by(python(R"(
import os, time
for _ in range(20):
    for _ in range(500): time.monotonic()
    os.getrandom(1)
print('done'))")));
}

// Runs go in parallel, and all nodes of a program may ask for the same port.
TEST(VirtualTime, HasAFreePortForEverybody) {
  expect_at(0, written_by(python(R"(
import socket
for listener in [socket.socket(), socket.socket()]:
    listener.bind(('127.0.0.1', 8000))
    listener.listen()
print('done'))")));
}

TEST(VirtualTime, RunsNodeJs) {
  HEARSAY_NEEDS("node");
  expect_at(kHour, written_by("node -e 'setTimeout(() => console.log(1), 3600 * 1000)'"));
}

TEST(VirtualTime, RunsRuby) {
  HEARSAY_NEEDS("ruby");
  expect_at(kHour, written_by("ruby -e 'Thread.new { sleep 3600 }.join; puts 1'"));
}

TEST(VirtualTime, GivesTheSameRunForTheSameSeed) {
  const std::string draw = python(R"(
import random, threading, time, uuid
def work(name):
    for _ in range(20):
        time.sleep(random.random())
        print(name, time.time(), uuid.uuid4(), hash('text'), flush=True)
for name in 'abc': threading.Thread(target=work, args=name).start())");
  const std::vector<Line> lines = written_by(draw, 7);
  EXPECT_EQ(lines.size(), 60);
  EXPECT_EQ(lines, written_by(draw, 7));
  EXPECT_NE(lines, written_by(draw, 8));
}

TEST(VirtualTime, HasRandomNumbersFromTheSeedWhoeverAsks) {
  const std::string draw = python(R"(
import os
print(open('/dev/urandom', 'rb').read(8).hex(), flush=True)
for _ in range(3): print(os.popen('shuf -i 1-1000000000 -n 1').read().strip(), flush=True))");
  const std::vector<Line> lines = written_by(draw, 7);
  ASSERT_EQ(lines.size(), 4);
  EXPECT_EQ(lines, written_by(draw, 7));
  EXPECT_NE(lines[1].text, lines[2].text) << "each child has its own";
  EXPECT_NE(lines[2].text, lines[3].text);
}

std::string refusal_of(const std::string& program) {
  try {
    written_by(python(program));
  } catch (const NotVirtual& why) {
    return why.what();
  }
  return "";
}

TEST(VirtualTime, IsRefusedToThoseThatWaitForOthers) {
  EXPECT_THAT(refusal_of("import socket\nsocket.create_connection(('127.0.0.1', 9))"), HasSubstr("connects"));
  EXPECT_THAT(refusal_of("import ctypes, os\nos._exit(ctypes.CDLL(None).syscall(425, 8, 0) < 0)"),
              HasSubstr("insists on io_uring"));
  EXPECT_THAT(refusal_of(R"(
import os
path = os.environ['NODE_DIR'] + '/pipe'
os.mkfifo(path)
open(path))"),
              HasSubstr("waits in the system call openat"));
}

}  // namespace
}  // namespace hearsay::host
