// Where the answer of a server ends, and how much of it counts.

#include <gmock/gmock.h>

#include <string>

#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

class EndsOfAnswers : public WithServers {
 protected:
  /// One node. It answers LIST in two parts that end with an empty line, and WHO with one long line. At any
  /// other word, it closes the connection in silence.
  Ended run_with(const std::string& requests) const {
    directory_.write("answers.py", R"(
import socket, time
server, kept = socket.create_server(("", 8000)), []
while True:
    client = server.accept()[0]
    word = client.recv(999)
    if word == b"LIST":
        client.send(b"all:\r\n")
        time.sleep(0.01)
        client.send(b"id=abc\r\n\r\n")
        kept.append(client)
        continue
    if word == b"WHO":
        client.sendall(b"id=abc " + b"x" * 70000 + b"\n")
    client.close()
)");
    return command("run", R"(cluster.nodes = 1
run.length = "1s"
clients.quiet = "1s"
[nodes]
command = "python3 -S answers.py"
port = 8000
start_within = "2s"
invariants.up = { run = "true" }
)" + requests);
  }
};

TEST_F(EndsOfAnswers, AnEmptyLineCountsOnlyOnceItHasCome) {
  for (const std::string request : {"setup = { send = 'LIST', match = '^id=abc', until = '^$' }",
                                    "setup = { send = 'LIST', match = '^$' }"}) {
    const Ended ended = run_with(request);
    EXPECT_EQ(ended.exit_code, 0) << request << ended.out << ended.err;
  }
}

TEST_F(EndsOfAnswers, AConnectionThatClosesBeforeTheLoginAcknowledgesNothing) {
  const Ended ended = run_with("login = { send = 'AUTH ', match = '^OK' }\nsetup = { send = 'JOIN' }");
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, ::testing::HasSubstr("the server did not accept \"login\""));
}

TEST_F(EndsOfAnswers, TheBeginningOfALongLineIsKept) {
  const Ended ended = run_with(R"(identity = { send = 'WHO', match = 'id=(\w+)' })");
  EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
}

}  // namespace
}  // namespace hearsay::cli
