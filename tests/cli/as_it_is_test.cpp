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
  EXPECT_THAT(hearsay({"init", "--node",
                       "python3 -S " HEARSAY_SOURCE_DIR "/tests/programs/server.py {address} {peers}", "-"})
                  .out,
              AllOf(HasSubstr("\nwrite = { http = "), Not(HasSubstr("one_host")), HasSubstr("is alive"),
                    Not(HasSubstr("wrong path"))));
}

TEST_F(AsItIs, InitSaysWhyAServerDoesNotStart) {
  const Ended ended = hearsay({"init", "--node", "echo Error: no module at {address} >&2; exit 3", "-"});
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, AllOf(HasSubstr("listened on no port"), HasSubstr("status 3"),
                               HasSubstr("no module at 10.0.0.1")));
}

}  // namespace
}  // namespace hearsay::cli
