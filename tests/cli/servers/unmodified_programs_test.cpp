// Programs as they are: on one host, with standard input, with partial views; and the errors that name a
// cause.

#include <fmt/chrono.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <ctime>
#include <string>

#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::ContainsRegex;
using ::testing::HasSubstr;
using ::testing::Not;

class AsItIs : public WithServers {
 protected:
  static constexpr const char* kCourse = "python3 -S " HEARSAY_SOURCE_DIR "/tests/programs/course.py ";
  static constexpr const char* kWords = R"(write = { stdin = "say v{version}\n", match = '^[✓✗] said' }
      read = { stdin = "list\n", match = '^word\n +v(\d+)', every = "500ms" }
      )";

  static std::string course(const std::string& quirks, const std::string& more, bool is_one_host = true) {
    return std::string(
               "cluster.nodes = 4\nclients.quiet = '10s'\nrun.length = '10s'\n[nodes]\nport = "
               "7000\nstart_within = '5s'\ncommand = '") +
           kCourse + "{port} {peers( ):{port}} " + quirks + "'\n" + (is_one_host ? "one_host = true\n" : "") +
           more;
  }

  static std::string view(const std::string& more = "") {
    return R"(members = { log = 'view: (.*)', match = '\d+')" + more + " }\n";
  }

  std::string refusal_of(const std::string& scenario) const {
    const Ended ended = command("run", scenario, {"--repeat", "1"});
    EXPECT_EQ(ended.exit_code, 69) << ended.out << ended.err;
    return ended.err;
  }
};

TEST_F(AsItIs, NodesOnOneHostTakeStandardInputAndFeelFaults) {
  const nlohmann::json result = result_of(
      course("", kWords + view() + fault("split", "partition", "between = [0, '*']\nat = '2s'\nfor = '4s'")),
      {"--repeat", "1"});
  EXPECT_EQ(result["verdict"], "pass");
  EXPECT_EQ(result["versions"]["committed"], 10);
  EXPECT_GT(result["commit_latency_ms"]["max"], 3'000);
  EXPECT_EQ(result["programs"]["read"], "stdin");
}

TEST_F(AsItIs, AWriteThatNobodyReadsIsNotAcknowledged) {
  EXPECT_THAT(refusal_of("publish.versions = 1\n" +
                         course("deaf", "write = { stdin = \"say {version}\\n\" }\nread = { log = 'word' }")),
              HasSubstr("did not read its standard input within 5s"));
}

TEST_F(AsItIs, ALogMayHavePromptsAndLackWhatANodeWasGivenItself) {
  const std::string asks = "write = { stdin = \"say {version}\\n\" }\nread = { log = 'heard (\\d+)'";
  const Ended strict =
      command("run", "publish = { versions = 4, deadline = '2s' }\n" + course("prompts", asks + " }"),
              {"--repeat", "1"});
  EXPECT_EQ(strict.exit_code, 1) << strict.err;
  EXPECT_EQ(
      result_of(course("prompts", asks + ", own = false }"), {"--repeat", "1"})["versions"]["committed"], 10);
}

TEST_F(AsItIs, TheContactOfAllStartsFirst) {
  for (const char* seed : {"1", "2", "3"}) {
    command("run", course("", view() + "env.CONTACT = '{first}'\nlogs = 'logs'"),
            {"--repeat", "1", "--seed", seed});
    const auto start_of = [&](const std::string& name) {
      return std::stod(text_of(directory_.path("logs/" + name + ".log")));
    };
    EXPECT_LT(start_of("n0") + 0.4, std::min({start_of("n1"), start_of("n2"), start_of("n3")})) << seed;
  }
}

TEST_F(AsItIs, PartialViewsMustOnlyConnectTheLiving) {
  const std::string partial = view(", view = 'partial'");
  const std::string one_dies = fault("end", "kill", "nodes = 1\nat = '2s'");
  EXPECT_THAT(refusal_of(course("ring", view())), HasSubstr("did not form"));
  EXPECT_EQ(command("run", course("ring", partial + one_dies), {"--repeat", "1"}).exit_code, 0);
  EXPECT_THAT(command("run", course("ring clings", partial + one_dies), {"--repeat", "1"}).out,
              HasSubstr("not detected"));
  EXPECT_THAT(command("run", course("ring", partial + fault("end", "kill", "nodes = [1, 3]\nat = '2s'")),
                      {"--repeat", "1"})
                  .out,
              HasSubstr("The views are split"));
}

TEST_F(AsItIs, ARequestHasHeadersAndAPartOfJson) {
  const std::string read =
      R"(read = { http = "GET /locked", headers = { Key = "of {address}" }, match = '^v(\d+)$', every = "100ms", json = )";
  EXPECT_EQ(result_of(server("", read + "'/all/items' }"), {"--repeat", "1"})["versions"]["committed"], 10);
  EXPECT_THAT(refusal_of("publish.versions = 1\n" + server("", read + "'/items' }")),
              HasSubstr("has anything at \"/items\""));
}

TEST_F(AsItIs, AnErrorNamesItsCauseFirst) {
  EXPECT_THAT(refusal_of(course("raw", view())), ContainsRegex("machines lack: raw sockets.*exited"));
  EXPECT_THAT(refusal_of(course("tls", view())),
              HasSubstr("not valid on 2026-01-01, which the clocks of the nodes show. \"date\""));
  EXPECT_THAT(refusal_of(course("7001", view(), false)), HasSubstr("one_host = true"));
}

TEST_F(AsItIs, EachNodeMayStartInItsFolderAtADate) {
  const Ended ended = command(
      "run", course("locks", view() + "dir = '{dir}'\ndate = 2031-05-17\nlogs = 'logs'"), {"--repeat", "1"});
  EXPECT_EQ(ended.exit_code, 0) << ended.err;
  EXPECT_THAT(text_of(directory_.path("logs/n2.log")), HasSubstr("today is 2031-05-17"));
}

TEST_F(AsItIs, TheFolderOfANodeIsTheSameInARepeat) {
  const std::string says_folder =
      "write = { send = \"SAY {version} {dir}\\n\" }\nread = { log = '^(\\d+) /' }\nlogs = 'logs'\n";
  const auto log = [&] {
    command("run", "publish = { versions = 6, deadline = '1s' }\n" + server("", says_folder),
            {"--repeat", "1"});
    return text_of(directory_.path("logs/n0.log")) + text_of(directory_.path("logs/n1.log"));
  };
  const std::string first = log();
  EXPECT_THAT(first, HasSubstr("/hearsay-"));
  EXPECT_EQ(log(), first);
}

TEST_F(AsItIs, PatternsAndKeptLogsHaveNoColoursUnlessAPatternAsksForThem) {
  const std::string scenario = "run.length = '2s'\n" + server("colours", "logs = 'logs'\n");
  EXPECT_EQ(command("run", scenario + kMembers, {"--repeat", "1"}).exit_code, 0);
  EXPECT_THAT(text_of(directory_.path("logs/n0.log")), HasSubstr("  127.0.1.2 is alive\n"));
  const Ended ended = command(
      "run", scenario + R"(members = { log = '32m([\d.]+)\x1b.*alive', gone = 'dead' })", {"--repeat", "1"});
  EXPECT_EQ(ended.exit_code, 0) << ended.err;
}

TEST_F(AsItIs, InitWritesWhatItSees) {
  const auto today = [] { return fmt::format("\ndate = {:%F}", fmt::gmtime(std::time(nullptr))); };
  const std::string before = today();
  const std::string text = hearsay({"init", "--node", std::string(kCourse) + "7000 7001 7002", "-"}).out;
  EXPECT_THAT(
      text, AllOf(HasSubstr("course.py {port} {peers( ):{port}}\""), HasSubstr("\none_host = true"),
                  HasSubstr("three nodes talked"), HasSubstr("\n# write = { stdin = "),
                  HasSubstr("did not work: nothing was delivered"), HasSubstr("\nmembers = { log = 'view: "),
                  ::testing::AnyOf(HasSubstr(before), HasSubstr(today())), HasSubstr("#   view: [")));
  EXPECT_EQ(command("run", text, {"--repeat", "1"}).exit_code, 0) << "the draft works as it is";
  EXPECT_THAT(hearsay({"init", "--node",
                       "python3 -S " HEARSAY_SOURCE_DIR "/tests/programs/server.py {address} {peers}", "-"})
                  .out,
              AllOf(HasSubstr("\nwrite = { http = "), Not(HasSubstr("one_host")), HasSubstr("is alive"),
                    Not(HasSubstr("wrong path"))));
}

TEST_F(AsItIs, InitPrefersATcpPortToARowOfUdpPorts) {
  const std::string script = directory_.write("ports.py", R"(import _socket, time
held = {7000: _socket.socket(), 7400: _socket.socket(type=_socket.SOCK_DGRAM),
        7401: _socket.socket(type=_socket.SOCK_DGRAM)}
for port in held: held[port].bind((b"", port))
held[7000].listen()
time.sleep(1)
)");
  EXPECT_THAT(hearsay({"init", "--node", "python3 -S " + script, "-"}).out, HasSubstr("\nport = 7000 "));
}

TEST_F(AsItIs, InitSaysWhyAServerDoesNotStart) {
  const Ended ended = hearsay({"init", "--node", "echo Error: no module at {address} >&2; exit 3", "-"});
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, AllOf(HasSubstr("listened on no port"), HasSubstr("status 3"),
                               HasSubstr("no module at 10.0.0.1")));
}

}  // namespace
}  // namespace hearsay::cli
