// Programs on a virtual network.

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <string>

#include "host/descriptor.hpp"
#include "tests/host/machines.hpp"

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
