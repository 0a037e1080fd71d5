// What the folder of a failure or a warning says of its cause.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <set>

#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class EvidenceOfAFailure : public WithServers {
 protected:
  static constexpr const char* kAsksMembers =
      "members = { send = 'MEMBERS', match = '(\\S+):8000 alive', every = '1s' }\n";

  std::string kept(const std::string& name) const { return text_of(directory_.path("kept/" + name)); }
};

TEST_F(EvidenceOfAFailure, HasTheRequestTheAnswersAndTheLinesThatDiffer) {
  const Ended ended =
      command("run",
              "publish.versions = 0\n" +
                  server("resents", kAsksMembers + std::string("actions.greet = { send = 'SAY hello' }\n")) +
                  fault("old news", "partition", "between = [0, '*']\nat = '2s'\nfor = '6s'") +
                  fault("greeting", "action", "do = 'greet'\nnodes = 1\nat = '3s'"),
              {"--repeat=1", "--keep=kept"});
  ASSERT_EQ(ended.exit_code, 1) << ended.out << ended.err;
  const std::string report = kept("report.md");
  EXPECT_THAT(report, AllOf(HasSubstr("For `members`, Hearsay makes this request:\n\n```\nMEMBERS\n"),
                            HasSubstr("before the first step"), HasSubstr("127.0.1.2:8000 alive"),
                            HasSubstr(", at the end, at "), HasSubstr("node 1, greet\nSAY hello")));
  const std::string lines = report.substr(report.find("## Relevant log lines"));
  EXPECT_THAT(lines, AllOf(HasSubstr(R"(The same run without the step "old news" passes)"),
                           ::testing::ContainsRegex("\\+ +[0-9.]+  127.0.1.[123] is dead"),
                           Not(HasSubstr("listening"))));
}

TEST_F(EvidenceOfAFailure, ComparesWithARunThatHasNoFailureAndLacksFewSteps) {
  const auto says = [](const std::string& line, const std::string& at) {
    return fault(line, "action", "do = '" + line + "'\nnodes = 1\nat = '" + at + "'");
  };
  command(
      "run",
      "publish.versions = 0\nrun.length = '1s'\nknown = [{ signature = 'forbidden-line: bad old', why = "
      "'old' }]\n" +
          server("",
                 kMembers +
                     std::string(
                         "forbid = '^bad'\nactions.old = { send = 'SAY bad old' }\n"
                         "actions.good = { send = 'SAY good' }\nactions.new = { send = 'SAY bad new' }\n")) +
          says("old", "1s") + says("good", "2s") + says("new", "3s"),
      {"--repeat=1", "--keep=kept"});
  EXPECT_THAT(kept("report.md"), HasSubstr(R"(The same run without the steps "old" and "new" passes)"));
}

/// Without the partition, the first round would end sooner, and the later writes would come sooner.
TEST_F(EvidenceOfAFailure, ComparesWithARunThatWritesAtTheSameTimes) {
  command("run",
          "publish = { versions = 8, interval = '1s' }\n" +
              server("", kFromLog +
                             std::string(
                                 "write = { send = 'SET {version}', match = 'OK' }\nforbid = 'is dead'\n")) +
              fault("cut", "partition", "between = [0, '*']\nat = '500ms'\nfor = '5s'") +
              fault("round", "settle", "at = '5500ms'"),
          {"--repeat=1", "--keep=kept"});
  EXPECT_THAT(kept("report.md"), HasSubstr("The same run without any fault passes"));
}

/// The server takes 5 s to get ready.
TEST_F(EvidenceOfAFailure, ShowsARestartAndNamesEachProgram) {
  directory_.write("late.py",
                   "import runpy, time\nprint('warms up')\ntime.sleep(5)\nrunpy.run_path('" HEARSAY_SOURCE_DIR
                   "/tests/programs/server.py')\n");
  command("run",
          "publish.versions = 0\nrun.length = '1s'\n" + server("resents", kMembers) +
              "values.release = '3'\n[[nodes.group]]\nnodes = 1\ncommand = 'env A=1 python{release} -S "
              "late.py {address} {peers} resents'\n" +
              fault("outage", "kill", "nodes = 1\nat = '1s'\nrestart_after = '2s'"),
          {"--repeat=1", "--keep=kept"});
  EXPECT_THAT(
      kept("report.md"),
      AllOf(
          HasSubstr("- Program: python3 (Python 3."), HasSubstr("server.py ("),
          HasSubstr(" with late.py (" +
                    std::to_string(std::filesystem::file_size(directory_.path("late.py"))) + " bytes, XXH3 "),
          HasSubstr(
              "1.000  (the node goes down)\n    3.000  (the node starts again)\n    3.000  warms up\n")));
}

TEST_F(EvidenceOfAFailure, HasTheEventsOfConnections) {
  directory_.write("calls.py", R"(
import socket, sys, time
listener = socket.create_server((sys.argv[1], 8000))
time.sleep(3)
call = socket.create_connection((sys.argv[2], 8000))
time.sleep(1 if sys.argv[1].endswith(".1") else 60)
call.close()
time.sleep(999)
)");
  command("run",
          "cluster.nodes = 2\npublish.versions = 0\nrun.length = '8s'\nclients.quiet = '2s'\n[nodes]\nport = "
          "8000\n"
          "command = 'python3 -S calls.py {address} {peer}'\ninvariants.up = { run = 'true' }\n",
          {"--repeat=1", "--keep=kept"});
  std::set<std::string> events;
  for (const std::string& line : lines_of(kept("messages.jsonl")))
    if (const nlohmann::json message = nlohmann::json::parse(line); message.contains("connection"))
      events.insert(message["from"].get<std::string>() + ' ' + message["connection"].get<std::string>());
  EXPECT_THAT(events, ::testing::ElementsAre("n0 closes", "n0 opens", "n1 opens"));
}

TEST_F(EvidenceOfAFailure, OfAWarningIsKeptWhenTheUserAsks) {
  const std::string scenario =
      server("picky", kFromLog + std::string("write = { http = 'PUT /gossip', body = '{version}' }\n"));
  directory_.write("it.toml", scenario);
  const Ended ended =
      hearsay({"try", "--warning", "writes-refused", "it.toml"}, {.directory = directory_.path("")});
  EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
  EXPECT_THAT(text_of(directory_.path("hearsay-warning/report.md")),
              AllOf(HasSubstr("Signature: writes-refused"), HasSubstr("too busy")));
  EXPECT_FALSE(std::filesystem::exists(directory_.path("hearsay-failure")));
}

}  // namespace
}  // namespace hearsay::cli
