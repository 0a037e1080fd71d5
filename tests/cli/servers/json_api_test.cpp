// Requests to a server with a JSON API: their headers, their filters, and the errors that they explain.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>

#include "tests/cli/catalogue.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::Each;
using ::testing::HasSubstr;
using ::testing::Not;

class JsonApi : public WithCatalogues {
 protected:
  static std::string map_of(const std::string& quirks, const std::string& more = "") {
    return catalogue(quirks, R"~(write = { http = 'PUT /k{key}', body = '{version}' }
read = { http = 'GET /entries', every = '1s', jq = 'to_entries[] | "\(.key)=\(.value.version)"', match = '^k(\d+)=(\d+)$' }
)~" + more);
  }

  /// Each node first runs this statement of Python, and ignores its error.
  std::string trying(const std::string& statement, const std::string& scenario) const {
    directory_.write("first.py", "import os, socket\ntry: " + statement + "\nexcept OSError: pass\n");
    return std::string(scenario).insert(scenario.find("exec "), "python3 -S first.py; ");
  }
};

using SlowJsonApi = JsonApi;

TEST_F(SlowJsonApi, EachRequestHasTheHeadersOfNodesUnlessItHasItsOwn) {
  const std::string keys = R"(headers = { X-Caller = 'for all', X-Zone = 'north' }
write = { http = 'PUT /write', body = '{version}', headers.X-Caller = 'for writers' }
read = { http = 'GET /entries', every = '1s', jq = '.[].version' }
ready.http = 'GET /ready'
setup.http = 'GET /setup'
agree.http = 'GET /agree'
leave.http = 'GET /leave'
invariants.sound.http = 'GET /invariant'
roles.any.http = 'GET /role'
actions.tidy = { http = 'GET /action', effect.http = 'GET /effect', within = '5s' }
)" + fault("tidy", "action", "do = 'tidy'\nnodes = { role = 'any' }\nat = '1s'") +
                           fault("bye", "stop", "nodes = 1\nat = '4s'\ngrace = '1s'");
  one_run("publish = { versions = 6, interval = '100ms' }\n" + catalogue("", keys));
  for (const std::string path :
       {"entries", "ready", "setup", "agree", "leave", "invariant", "role", "action", "effect", "write"}) {
    const auto heads = logged(path == "leave" ? 1 : 0, "served [A-Z]+ /" + path + " (.*)");
    EXPECT_FALSE(heads.empty()) << path;
    const bool has_its_own = path == "write";
    EXPECT_THAT(heads, Each(AllOf(HasSubstr("X-Zone: north"),
                                  HasSubstr(has_its_own ? "X-Caller: for writers" : "X-Caller: for all"),
                                  Not(HasSubstr(has_its_own ? "for all" : "for writers")))))
        << path;
  }
}

TEST_F(JsonApi, ThePatternOfAMapSeesTheLinesOfItsFilter) {
  const std::string few = "publish = { versions = 6, interval = '100ms', deadline = '3s' }\n";
  EXPECT_EQ(one_run(few + map_of(""))["verdict"], "pass");
  EXPECT_GT(one_run(few + map_of("deaf=127.0.1.3"))["programs"]["figures"]["diverged"], 0);
}

/// A write waits for the next tick of its node, so the slowest of many writes takes almost a whole tick.
TEST_F(JsonApi, TheLatencyOfAMapFollowsItsTimerThoughReadsAreRarer) {
  for (const int milliseconds : {200, 400}) {
    const nlohmann::json result =
        one_run("publish = { versions = 20, interval = '530ms' }\n" +
                    map_of("", "env.TICK = '" + std::to_string(milliseconds / 1e3) + "'\n"),
                {"--set=cluster.nodes=2", "--set=clients.timed=true"});
    EXPECT_NEAR(result["commit_latency_ms"]["max"].get<double>(), milliseconds, 50);
  }
}

TEST_F(JsonApi, AnAnswerThatIsNoJsonIsNamedWithItsRequest) {
  const Ended ended =
      command("run", catalogue("", "members = { http = 'GET /page', every = '1s', jq = '.[]' }"));
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, AllOf(HasSubstr("members"), HasSubstr("JSON")));
}

/// `init` quotes only the first line of an error.
TEST_F(JsonApi, AWrongPatternComesBeforeARawSocketThatDidNoHarm) {
  const std::string scenario =
      trying("socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ICMP)",
             catalogue("", R"(members = { log = '^(key) \S+', gone = '^lost (\S+)' })"));
  const std::string error = one_run(scenario).at(0).at("error");
  EXPECT_THAT(error, HasSubstr("raw socket"));
  EXPECT_THAT(lines_of(error).at(0), AllOf(HasSubstr("members"), Not(HasSubstr("raw socket"))));
}

TEST_F(JsonApi, AServerThatEndsAtARefusedSettingOfTheKernelIsToldWhichOne) {
  const std::string setting = "/proc/sys/net/ipv4/no_such_setting";
  std::string scenario = trying("os.open('" + setting + "', os.O_WRONLY)", catalogue("", kByKeys));
  const Ended ended = command("run", scenario.insert(scenario.find("exec "), "exit 3; "));
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, HasSubstr(setting));
}

TEST_F(JsonApi, ClientsSubscribeAlsoInATestWithoutWrites) {
  const std::string keys =
      std::string(kByKeys) + kWritesVersions + R"(read = { stdin = "subscribe\n", match = 'stored (\d+)' })";
  const Ended ended = command("try", catalogue("waits", keys), {"--only", "dead node"});
  EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
}

}  // namespace
}  // namespace hearsay::cli
