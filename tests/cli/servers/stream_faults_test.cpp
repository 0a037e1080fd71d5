// Faults on TCP streams, HTTP requests and clients: what a server sees of them.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "tests/cli/scripted_servers.hpp"

namespace hearsay::cli {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class StreamFaults : public ScriptedServers {
 protected:
  /// Node 1 sends ten bytes to node 0.
  Ended send_ten_bytes(const std::string& faults) const {
    return play(2, program("stream_calls.py {founder:receive}{joiner:send} n0 7000"), faults);
  }

  /// Node 0 prints the first line of each message, and responds as an HTTP server. Node 1 connects to it
  /// after two seconds, and runs `client`, in which `request` returns the first line of a response.
  Ended converse(const std::string& client, const std::string& faults) const {
    return play(2, script(R"(
def request():
    connection.sendall(b'GET /it HTTP/1.1\r\nHost: n0\r\n\r\n')
    return connection.recv(999).decode().splitlines()[0]
if me == 'n0':
    connection = socket.create_server(('', 7000)).accept()[0]
    def serve():
        while data := connection.recv(999):
            print(data.decode().splitlines()[0]); connection.sendall(b'HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n')
    attempt(serve); sleep(100000)
sleep(2)
connection = socket.create_connection(('n0', 7000), timeout=1)
)" + client),
                faults);
  }
};

// In the next two tests, the expected lines are those of the same script behind a real proxy.
TEST_F(StreamFaults, SlicedDataArrivesInPieces) {
  EXPECT_EQ(send_ten_bytes("{ kind = 'slice', bytes = 4 }").exit_code, 0);
  EXPECT_THAT(printed_by(0), ElementsAre("receive: 0123 4567 89 idle"));
}

TEST_F(StreamFaults, ACutDeliversTheBytesBeforeItAndResetsBothEnds) {
  EXPECT_EQ(send_ten_bytes("{ kind = 'reset', after_bytes = 6 }").exit_code, 0);
  EXPECT_THAT(printed_by(0), ElementsAre("receive: 012345 ECONNRESET"));
  EXPECT_THAT(printed_by(1), ElementsAre("send: ECONNRESET"));
}

TEST_F(StreamFaults, ARepeatedCutCountsFromTheStartOfEachWindow) {
  converse("for _ in range(5): print(attempt(request)); sleep(1)",
           "{ kind = 'reset', after_bytes = 50, at = '1500ms', for = '1s', every = '2s' }");
  EXPECT_THAT(printed_by(1), ElementsAre("ok", "ok", "ok", "ok", "ok"));
}

TEST_F(StreamFaults, ADelayedRequestIsNotLost) {
  EXPECT_THAT(converse("request()", "{ kind = 'delay', delay = '20ms', protocol = 'http' }").out,
              ::testing::AllOf(HasSubstr("It hit 1 HTTP request"), ::testing::Not(HasSubstr("loss"))));
}

TEST_F(StreamFaults, ABlackHoleCountsTheHeadersOfAPacket) {
  EXPECT_EQ(send_ten_bytes("{ kind = 'drop', larger_than = 61 }").exit_code, 0);
  EXPECT_THAT(printed_by(0), ElementsAre("receive: idle"));
  EXPECT_THAT(send_ten_bytes("{ kind = 'drop', larger_than = 62 }").out, HasSubstr("never hit"));
  EXPECT_THAT(printed_by(0), ElementsAre("receive: 0123456789 idle"));
}

TEST_F(StreamFaults, AProxyAnswersInPlaceOfTheServerOrAfterIt) {
  converse("print(request(), connection.recv(9))", "{ kind = 'http-error', status = 429 }");
  EXPECT_THAT(printed_by(0), IsEmpty());
  EXPECT_THAT(printed_by(1), ElementsAre("HTTP/1.1 429 Too Many Requests b''"));

  converse("print(request())", "{ kind = 'http-error', what = 'response' }");
  EXPECT_THAT(printed_by(0), ElementsAre("GET /it HTTP/1.1"));
  EXPECT_THAT(printed_by(1), ElementsAre("HTTP/1.1 503 Service Unavailable"));
}

TEST_F(StreamFaults, AnHttpRequestIsDelayedOnceUnlessEachPacketIs) {
  const std::string client = "print(elapsed(request), elapsed(request))";
  converse(client, "{ kind = 'delay', delay = '20ms', protocol = 'http' }");
  EXPECT_THAT(printed_by(1), ElementsAre("22 22"));
  converse(client, "{ kind = 'delay', delay = '20ms', protocol = 'http', per = 'packet' }");
  EXPECT_THAT(printed_by(1), ElementsAre("42 42"));
}

TEST_F(StreamFaults, AFirewallForgetsOnlyAnIdleConnectionAndNeverRemembersIt) {
  const std::string client = "for pause in (1, 3, 1): sleep(pause); print(attempt(request))";
  converse(client, "{ kind = 'idle-timeout', after = '2s', for = '7s' }");
  EXPECT_THAT(printed_by(1), ElementsAre("ok", "timeout", "timeout"));
  converse(client, "{ kind = 'idle-timeout', after = '2s', how = 'reset' }");
  EXPECT_THAT(printed_by(1), ElementsAre("ok", "ECONNRESET", "EPIPE"));
}

TEST_F(StreamFaults, KeepalivesCountAsTraffic) {
  converse(R"(
connection.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPIDLE, 1)
sleep(5); print(attempt(request)))",
           "{ kind = 'idle-timeout', after = '2s' }");
  EXPECT_THAT(printed_by(1), ElementsAre("ok"));
}

TEST_F(StreamFaults, AStrayClientClosesResetsOrStaysSilent) {
  const std::string line = script(R"(
connection, (address, _) = socket.create_server(('', 7000)).accept()
connection.settimeout(1)
print(address, attempt(connection.recv, 9)))");
  for (const auto& [how, result] :
       {std::pair("close", "ok"), {"reset", "ECONNRESET"}, {"silent", "timeout"}}) {
    const Ended ended = play(
        1, line, std::string("{ kind = 'stray-connection', at = '1s', for = '3s', how = '") + how + "' }");
    EXPECT_EQ(ended.exit_code, 0) << ended.out;
    EXPECT_THAT(printed_by(0), ElementsAre(std::string("198.51.100.1 ") + result));
  }
  EXPECT_THAT(play(1, line, "{ kind = 'stray-connection', port = 7001 }").out,
              HasSubstr("did not listen on such a TCP port"));
}

class FaultsOnClients : public WithServers {
 protected:
  nlohmann::json run_with(const std::string& faults, const std::string& write = "") const {
    return result_of(server("", write) + faults, {"--repeat", "1"});
  }

  static double write_latency_in(const nlohmann::json& result) {
    return result.at("programs").at("figures").at("write_latency").at("longest_ms");
  }
};

TEST_F(FaultsOnClients, ADelayHitsWritesOnlyIfItNamesTheInitiator) {
  const std::string keys = "delay = '200ms'\nprotocol = 'http'\noptional = true\n";
  EXPECT_LT(write_latency_in(run_with(fault("slow", "delay", keys))), 1);
  EXPECT_NEAR(write_latency_in(run_with(fault("slow", "delay", keys + "from = 'initiator'"))), 200, 1);
}

TEST_F(FaultsOnClients, AWriteThatTimesOutHasTheLatencyOfItsTimeout) {
  EXPECT_EQ(
      write_latency_in(run_with(fault("lost", "drop", "probability = 1\nto = 'initiator'\nfor = '7s'"))),
      5'000);
}

TEST_F(FaultsOnClients, AFaultOnRequestsCannotSelectTheInitiatorAsReceiver) {
  EXPECT_THAT(command("run", server("") + fault("it", "http-error", "to = 'initiator'")).err,
              HasSubstr("give from = \"initiator\""));
}

TEST_F(FaultsOnClients, ADelayHitsTheClientThatACommandStarts) {
  directory_.write("write.py", R"(import socket, sys
connection = socket.create_connection((sys.argv[1], 8000))
connection.sendall(b'PUT /gossip HTTP/1.1\r\nContent-Length: %d\r\n\r\n%s' % (len(sys.argv[2]), sys.argv[2].encode()))
assert connection.recv(99).startswith(b'HTTP/1.')
)");
  const nlohmann::json result =
      run_with(fault("slow", "delay", "delay = '200ms'\nprotocol = 'http'\nfrom = 'initiator'"),
               "write.run = 'python3 -S write.py {address} {version}'\n");
  EXPECT_NEAR(write_latency_in(result), 200, 1);
}

TEST_F(FaultsOnClients, AWriteWhoseResponseIsLostArrivesButIsNotAcknowledged) {
  const Ended ended = command(
      "run",
      "publish.versions = 6\n" + server("") +
          fault("lost", "http-error", "from = 'initiator'\nwhat = 'response'\nat = '2500ms'\nfor = '2s'"),
      {"--repeat", "1", "--keep", "kept"});
  EXPECT_EQ(ended.exit_code, 0) << ended.out;
  EXPECT_THAT(ended.out, HasSubstr("4 acknowledged"));
  EXPECT_THAT(text_of(directory_.path("kept/n0.log")), HasSubstr("got version 3"));
}

}  // namespace
}  // namespace hearsay::cli
