// A machine has the sockets and the interfaces of Linux, and nothing of the real machine shows in it.

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <cstdlib>
#include <fstream>
#include <iterator>
#include <string>
#include <vector>

#include "host/descriptor.hpp"
#include "host/temp_directory.hpp"
#include "tests/host/machines.hpp"
#include "tests/host/written.hpp"

namespace hearsay::host {
namespace {

TEST(MachineFacts, RareFlagsOfSocketsWorkAsOnLinux) {
  const TempDirectory directory;
  const std::string command = "python3 -S -B " HEARSAY_SOURCE_DIR "/tests/programs/socket_flags.py";
  const std::string file = directory.path() + "/printed";
  ASSERT_EQ(std::system((command + " >" + file).c_str()), 0);  // NOLINT(bugprone-command-processor)
  std::ifstream on_linux(file);

  Machines machines(1);
  machines.start(0, command);
  machines.run();
  EXPECT_EQ(machines.text(), std::string(std::istreambuf_iterator<char>(on_linux), {}));
}

TEST(MachineFacts, GetifaddrsListsOnlyItsOwnAddresses) {
  Machines machines(2);
  machines.start(1, python(R"(import ctypes, socket, struct
entry = ctypes.c_void_p()
ctypes.CDLL(None).getifaddrs(ctypes.byref(entry))
entry = entry.value
while entry:
    entry, _, _, address = struct.unpack("PPIP", ctypes.string_at(entry, 32))
    family, _, host = struct.unpack("HH4s", ctypes.string_at(address, 8) if address else bytes(8))
    if family == socket.AF_INET: print(socket.inet_ntoa(host)))"));
  machines.run();
  EXPECT_EQ(machines.text(), "127.0.0.1\n127.0.1.2\n");
}

TEST(MachineFacts, NoDatagramReachesAUnixSocketOfTheRealMachine) {
  const TempDirectory directory;
  const Descriptor real(socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (real.number() < 0) FAIL() << "no socket";
  sockaddr_un address = {.sun_family = AF_UNIX, .sun_path = {}};
  (directory.path() + "/real").copy(address.sun_path, sizeof address.sun_path - 1);
  ASSERT_EQ(bind(real.number(), reinterpret_cast<sockaddr*>(&address), sizeof address), 0);

  Machines machines(1);
  machines.start(0, "cd " + directory.path() + " && " + python(R"(import os, socket
it = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
for path in "real", os.path.abspath("real"):
    for attempt in lambda: it.bind(path), lambda: it.sendto(b"x", path), lambda: it.sendmsg([b"x"], [], 0, path):
        try: attempt()
        except OSError: print(end="refused ")
print())"));
  machines.run();
  EXPECT_EQ(machines.text(), "refused refused refused refused refused refused \n");
  char byte = 0;
  EXPECT_LT(recv(real.number(), &byte, 1, 0), 0);
}

// A program that needs more processor time stands for a slower or busier machine.
TEST(MachineFacts, ProcessorTimeChangesNoVirtualTime) {
  const auto lines_after = [](const std::string& rounds) {
    return written_by(
        python("import time\nsum(range(" + rounds + "))\ntime.sleep(1)\nprint(time.monotonic())"));
  };
  const std::vector<Line> quick = lines_after("0_000_000");
  ASSERT_EQ(quick.size(), 1U);
  EXPECT_EQ(lines_after("5_000_000"), quick);
}

}  // namespace
}  // namespace hearsay::host
