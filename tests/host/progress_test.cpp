// The supervisor never waits forever, and a correct program does not block in the kernel.

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/ptrace.h>

#include <string>

#include "host/node.hpp"
#include "host/temp_directory.hpp"
#include "tests/host/machines.hpp"
#include "tests/host/written.hpp"

namespace hearsay::host {
namespace {

using ::testing::ElementsAre;
using ::testing::Field;
using ::testing::HasSubstr;

NodeSetup setup_with_short_limit(const TempDirectory& directory, const std::string& command) {
  return {.command = {command},
          .directory = directory.path(),
          .log = directory.path() + "/log",
          .randomness = RandomKey(1, "test"),
          .hangs_after = 100 * kMillisecond};
}

TEST(Progress, AnEndlessLogHangsAfterTheLimit) {
  for (const bool traps_writes : {true, false}) {
    const TempDirectory directory;
    NodeSetup setup = setup_with_short_limit(
        directory, python("import os\nwhile True: sum(range(200_000)); os.write(1, b'x' * 40_000 + b'\\n')"));
    setup.traps_writes = traps_writes;
    Node node(setup);
    EXPECT_THROW(node.start(), NeverPauses);
    EXPECT_LT(node.work(), 2 * kSecond);
  }
}

// Each read of the clock lets a little virtual time pass.
TEST(Progress, AnEndlessLogWithTimestampsHangsAfterTheLimit) {
  const TempDirectory directory;
  Node node(setup_with_short_limit(
      directory, python("import os, time\nwhile True: os.write(1, b'%f\\n' % time.time())")));
  const auto run = [&] {
    for (node.start(); node.work() < 2 * kSecond;) node.run(node.next());
  };
  EXPECT_THROW(run(), NeverPauses);
}

TEST(SlowProgress, AThreadThatNeitherWaitsNorComputesEndsTheRun) {
  const TempDirectory directory;
  Node node(setup_with_short_limit(directory, "sleep 1"));
  node.start();
  if (ptrace(PTRACE_SEIZE, node.process(), 0, 0) != 0) GTEST_SKIP() << "this machine forbids ptrace";
  ptrace(PTRACE_INTERRUPT, node.process(), 0, 0);
  EXPECT_THAT([&] { node.run(node.next()); },
              ::testing::ThrowsMessage<NotVirtual>(
                  HasSubstr(R"(no progress for 5 s: a debugger has stopped its thread "sleep")")));
}

TEST(Progress, ASendToAFullUnixSocketWaitsForItsReader) {
  const std::string program = python(R"py(import os, socket, threading, time
path = os.environ["NODE_DIR"] + "/queue"
named, sender = (socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) for _ in range(2))
named.bind(path)
left, right = socket.socketpair()
for receiver, send in (named, lambda flags: sender.sendto(b"x", flags, path)), (right, lambda flags: left.send(b"x", flags)):
    try:
        while True: send(socket.MSG_DONTWAIT)
    except BlockingIOError: began = time.monotonic()
    def empty():
        time.sleep(3)
        try:
            while True: receiver.recv(9999, socket.MSG_DONTWAIT)
        except BlockingIOError: pass
    reader = threading.Thread(target=empty)
    reader.start()
    print(send(0), round(time.monotonic() - began))
    reader.join())py");
  EXPECT_THAT(written_by(program), ElementsAre(Field(&Line::text, "1 3"), Field(&Line::text, "1 3")));
  Machines machines(1);
  machines.start(0, program);
  machines.run();
  EXPECT_EQ(machines.text(), "1 3\n1 3\n");
}

TEST(Bind, LeavesTheAddressOfItsCallerUnchanged) {
  const std::string program = python(R"py(import ctypes, socket, struct
own = socket.socket()
address = ctypes.create_string_buffer(struct.pack("=H", socket.AF_INET) + struct.pack("!H4B8x", 7000, 127, 0, 0, 1), 16)
print(ctypes.CDLL(None).bind(own.fileno(), address, 16), struct.unpack_from("!H", address, 2)[0], own.getsockname()[0]))py");
  EXPECT_THAT(written_by(program), ElementsAre(Field(&Line::text, "0 7000 127.0.0.1")));
}

}  // namespace
}  // namespace hearsay::host
