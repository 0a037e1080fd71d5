// Programs on a virtual network.

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <cstdlib>
#include <fstream>
#include <string>

#include "host/descriptor.hpp"
#include "host/temp_directory.hpp"
#include "tests/host/machines.hpp"
#include "tests/support/needs.hpp"

namespace hearsay::host {
namespace {

TEST(OnANetwork, MachinesHaveNamesAndTheSamePorts) {
  Machines machines(3);
  for (const std::size_t machine : {1, 2})
    machines.start(machine, python(R"(import socket
door = socket.create_server(("", 80))
stream, peer = door.accept()
stream.send(f"{socket.gethostname()} sees {peer[0]}".encode()))"));
  machines.start(0, python(R"(import socket
for name in "n1", "127.0.1.3": print(socket.create_connection((name, 80)).recv(99).decode()))"));
  machines.run();
  EXPECT_EQ(machines.text(), "n1 sees 127.0.1.1\nn2 sees 127.0.1.1\n");
}

TEST(OnANetwork, NoRealPortIsOpenedOrReached) {
  const Descriptor real(socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0));
  if (real.number() < 0) FAIL() << "no socket";
  sockaddr_in address = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {}};
  socklen_t size = sizeof address;
  ASSERT_EQ(bind(real.number(), reinterpret_cast<sockaddr*>(&address), size), 0);
  listen(real.number(), 1);
  getsockname(real.number(), reinterpret_cast<sockaddr*>(&address), &size);
  const std::string port = std::to_string(ntohs(address.sin_port));

  Machines machines(2);
  machines.start(
      0, python("import socket\nsocket.create_server((\"127.0.0.1\", " + port + "))\nprint(\"bound\")"));
  machines.start(1, python(R"(import socket
for host in "127.0.0.1", "127.0.1.77", "database.invalid":
    try: socket.create_connection((host, )" +
                           port + R"())
    except OSError as error: print(type(error).__name__))"));
  machines.run();
  EXPECT_EQ(machines.text(), "bound\nConnectionRefusedError\nConnectionRefusedError\ngaierror\n");
  EXPECT_THAT(machines[1].outside(),
              ::testing::ElementsAre("127.0.1.77:" + port, "database.invalid", "localhost:" + port));
  EXPECT_LT(accept(real.number(), nullptr, nullptr), 0);
}

TEST(OnANetwork, AUnixSocketServesOnlyItsOwnMachine) {
  Machines machines(2);
  const std::string begin =
      "import os, socket\npath = os.environ[\"NODE_DIR\"] + \"/door\"\nit = socket.socket(socket.AF_UNIX)\n";
  machines.start(0, python(begin + "it.bind(path)\nit.listen()\nit.accept()[0].send(b\"hello\")"));
  const std::string client = python(begin + "print(it.recv(9) if it.connect_ex(path) == 0 else \"refused\")");
  machines.start(1, client);
  machines.run();
  machines.start(0, client);
  machines.run();
  EXPECT_EQ(machines.text(), "refused\nb'hello'\n");
  EXPECT_THAT(machines[1].outside(), ::testing::ElementsAre(::testing::EndsWith("/door")));
}

TEST(OnANetwork, ACommandWaitsForRoomInTheQueueOfAServer) {
  Machines machines(1);
  const std::string begin = "import os, socket as S, time\npath = os.environ['NODE_DIR'] + '/door'\n";
  machines.start(0, python(begin + R"(it = S.socket(S.AF_UNIX)
it.bind(path), it.listen(0), time.sleep(5), it.accept(), time.sleep(5))"));
  machines.start(
      0, python(begin + "for _ in range(3): print(S.socket(S.AF_UNIX).connect_ex(path), flush=True)"));
  machines.run();
  ASSERT_EQ(machines.text(), "0\n0\n111\n");
  EXPECT_EQ(machines.lines[1].at / kSecond, 5);
  EXPECT_EQ(machines.lines[2].at / kSecond, 10);
}

TEST(OnANetwork, BroadcastReachesAllMachinesAndMulticastItsGroup) {
  Machines machines(3);
  const std::string begin = "import socket as S\nit = S.socket(S.AF_INET, S.SOCK_DGRAM)\n";
  const std::string hear =
      "it.bind((\"\", 9))\nwhile (got := it.recvfrom(9))[0] != b\"end\": print(S.gethostname(), got[0], "
      "got[1][0])";
  machines.start(
      1, python(begin + "it.setsockopt(0, S.IP_ADD_MEMBERSHIP, S.inet_aton(\"239.1.2.3\") + bytes(4))\n" +
                hear));
  machines.start(2, python(begin + hear));
  machines.start(0, python(begin + R"(import time
try: it.sendto(b"early", ("255.255.255.255", 9))
except PermissionError: it.setsockopt(S.SOL_SOCKET, S.SO_BROADCAST, 1)
for text, to in (b"group", "239.1.2.3"), (b"all", "255.255.255.255"), (b"end", "127.0.255.255"): time.sleep(1), it.sendto(text, (to, 9)))"));
  machines.run();
  EXPECT_EQ(machines.text(), "n1 b'group' 127.0.1.1\nn1 b'all' 127.0.1.1\nn2 b'all' 127.0.1.1\n");
}

TEST(OnANetwork, AMembershipBelongsToAnInterfaceAndASocket) {
  Machines machines(1);
  machines.start(0, R"sh(python3 -S -c '
import select
from socket import *
def hears(joined_on, sent_on, group="239.0.0.1", to="239.0.0.1", hears_all=1):
    ear, other, mouth = (socket(type=SOCK_DGRAM) for _ in range(3))
    ear.bind(("", 0))
    ear.setsockopt(IPPROTO_IP, 49, hears_all)
    for each, its_group in (ear, group), (other, "239.0.0.2"):
        each.setsockopt(IPPROTO_IP, IP_ADD_MEMBERSHIP, inet_aton(its_group) + inet_aton(joined_on))
    mouth.setsockopt(IPPROTO_IP, IP_MULTICAST_IF, inet_aton(sent_on))
    mouth.sendto(b"x", (to, ear.getsockname()[1]))
    return len(select.select([ear], [], [], 0.1)[0])
lo, eth0, any = "127.0.0.1", "127.0.1.1", "0.0.0.0"
print(hears(eth0, any), hears(lo, any), hears(lo, lo), hears(any, lo), hears(any, any, to="224.0.0.1"),
      hears(any, any, to="239.0.0.2"), hears(any, any, to="239.0.0.2", hears_all=0))
try:
    hears("10.9.9.9", any)
except OSError as error:
    print(error.strerror)')sh");
  machines.run();
  EXPECT_THAT(machines.text(), ::testing::StartsWith("1 0 1 0 1 1 0\nNo such device\n"));
}

TEST(OnANetwork, AMachineHasItsOwnInterfacesAndAbstractNames) {
  Machines machines(2);
  const std::string program = python(R"(import fcntl, socket as S, time
it = S.socket(S.AF_UNIX)
it.bind("\0the same name")
print(S.if_nameindex(), S.inet_ntoa(fcntl.ioctl(S.socket(), 0x8915, b"eth0".ljust(40, b"\0"))[20:24]), it.getsockname())
time.sleep(1))");
  for (const std::size_t machine : {0, 1}) machines.start(machine, program);
  machines.run();
  EXPECT_EQ(machines.text(),
            "[(1, 'lo'), (2, 'eth0')] 127.0.1.1 b'\\x00the same name'\n[(1, 'lo'), (2, 'eth0')] 127.0.1.2 "
            "b'\\x00the same name'\n");
}

TEST(OnANetwork, AKilledServerClosesItsConnectionsAndItsPort) {
  Machines machines(2);
  Node& server = machines.start(
      1,
      python(
          "import socket, time\nit = socket.create_server((\"\", 80))\nkept = it.accept()\ntime.sleep(99)"));
  machines.start(0, python(R"(import socket
print(socket.create_connection(("n1", 80)).recv(9), socket.socket().connect_ex(("n1", 80))))"));
  machines.run(5 * kSecond);
  server.kill();
  machines.run();
  EXPECT_THAT(machines.lines, ::testing::ElementsAre(Line{5'003 * kMillisecond, "b'' 111"}));
}

TEST(OnANetwork, AThreadMaySpinUntilAnotherOneWakes) {
  Machines machines(1);
  machines.start(0, HEARSAY_HOST_CASES " spins");
  machines.run();
  EXPECT_EQ(machines.text(), "the end\n");
}

// With one processor, only the runtime's monitor thread can end the turn of a goroutine.
TEST(OnANetwork, GoroutinesMaySpinUntilAnotherOneRuns) {
  HEARSAY_NEEDS("go");
  const TempDirectory directory;
  std::ofstream(directory.path() + "/it.go") << R"(package main
import ("fmt"; "sync/atomic"; "time")
func main() {
	var stop int32
	done := make(chan bool)
	for i := 0; i < 3; i++ { go func() { for atomic.LoadInt32(&stop) == 0 {}; done <- true }() }
	time.Sleep(time.Millisecond)
	atomic.StoreInt32(&stop, 1)
	fmt.Println(<-done, <-done, <-done)
})";
  const std::string build = "cd " + directory.path() + " && HOME=$PWD go build it.go";
  ASSERT_EQ(std::system(build.c_str()), 0);  // NOLINT(bugprone-command-processor)
  Machines machines(1);
  machines.start(0, directory.path() + "/it");
  machines.run();
  EXPECT_EQ(machines.text(), "true true true\n");
}

TEST(OnANetwork, AServerLivesOnInItsChildAndEndsBySigterm) {
  Machines machines(1);
  Node& server = machines.start(0, python(R"(import os, signal, sys, time
if os.fork(): sys.exit()
signal.signal(signal.SIGTERM, lambda *_: sys.exit("leaving"))
time.sleep(99))"));
  machines.run(kSecond);
  EXPECT_TRUE(server.runs());
  server.terminate();
  machines.run();
  EXPECT_THAT(machines.lines, ::testing::ElementsAre(Line{kSecond, "leaving"}));
  EXPECT_FALSE(server.runs());
}

}  // namespace
}  // namespace hearsay::host
