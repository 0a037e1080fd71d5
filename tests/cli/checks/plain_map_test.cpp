// A map that has only a get for one key.

#include <gtest/gtest.h>

#include <string>

#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

class PlainMap : public WithServers {
 protected:
  /// One node, which keeps only so many keys. It speaks HTTP, or takes the same lines after a login.
  nlohmann::json verdict_with(int keys, const std::string& read) const {
    directory_.write("map.py", R"(
import socket, sys
server, values = socket.create_server(("", 8000)), {}
while True:
    with server.accept()[0] as client:
        words = client.recv(999).decode().split()
        if words[0] == "AUTH":
            client.send(b"welcome, client 4711\n")
        _, key, *value = next(word for word in words if word[0] == "/").split("/")
        if value and int(key[1:]) <= int(sys.argv[1]):
            values[key] = value[0]
        body = f'{{"{key}": {values[key]}}}' if key in values else "none"
        head = f"HTTP/1.1 {200 if value or key in values else 404} X\r\nContent-Length: {len(body)}\r\n\r\n"
        client.send((body if words[0] == "AUTH" else head + body).encode())
)");
    return result_of(
        "cluster.nodes = 1\nclients.quiet = '2s'\npublish.keys = 3\n[nodes]\nport = 8000\ncommand = 'python3 "
        "-S map.py " +
            std::to_string(keys) + "'\nwrite = { http = 'PUT /k{key}/{version}' }\n" + read,
        {"--repeat", "1"})["verdict"];
  }
};

TEST_F(PlainMap, IsReadKeyByKey) {
  const std::string read = R"(read = { http = 'GET /k{key}', match = '(\d+)', every = '1s' })";
  EXPECT_EQ(verdict_with(3, read), "pass");
  EXPECT_EQ(verdict_with(2, read), "fail");
}

TEST_F(PlainMap, TheAnswerBeginsAfterTheLogin) {
  EXPECT_EQ(
      verdict_with(
          3, "login = { send = 'AUTH ', match = '^welcome' }\nread = { send = 'GET /k{key}', every = '1s' }"),
      "pass");
}

}  // namespace
}  // namespace hearsay::cli
