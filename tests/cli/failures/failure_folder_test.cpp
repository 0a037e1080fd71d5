// What a failure of `try` or `test` leaves, and how a user looks into a run.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <vector>

#include "tests/cli/findings.hpp"
#include "tests/cli/servers.hpp"
#include "tests/support/junit.hpp"
#include "tests/support/needs.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::ContainsRegex;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class AFailure : public WithServers {
 protected:
  /// A node that logs each message, tells each value once, and crashes if it is told the value 1.
  void SetUp() override {
    const std::string text = R"(#!/usr/bin/env -S python3 -S
import json, sys
have = set()
def say(to, body): print(json.dumps({"src": got["dest"], "dest": to, "body": body}), flush=True)
for line in sys.stdin:
    got = json.loads(line)
    body = got["body"]
    print("got", body["type"], file=sys.stderr, flush=True)
    if body["type"] == "init": others = [node for node in body["node_ids"] if node != got["dest"]]
    if "message" in body: have.add(body["message"])
    if body["type"] == "tell":
        {0: "zero"}[body["message"] % 2]
        continue
    for other in others if body["type"] == "broadcast" else []: say(other, {"type": "tell", "message": body["message"]})
    more = {"messages": list(have)} if body["type"] == "read" else {}
    say(got["src"], {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], **more})
)";
    std::filesystem::permissions(directory_.write("node", text), std::filesystem::perms::owner_all);
  }

  Ended here(const std::vector<std::string>& words) const {
    return hearsay(words, {.directory = directory_.path("")});
  }
  Ended test(std::vector<std::string> more = {}) const {
    more.insert(more.begin(),
                {"test", "-w", "broadcast", "--bin", "node", "--node-count", "2", "--time-limit", "1"});
    return here(more);
  }
  std::string file(const std::string& name) const { return text_of(directory_.path(name)); }

  std::set<std::string> files_in(const std::string& name) const {
    std::set<std::string> names;
    for (const auto& entry : std::filesystem::directory_iterator(directory_.path(name)))
      if (!entry.path().filename().string().starts_with('.')) names.insert(entry.path().filename());
    return names;
  }

  std::vector<nlohmann::json> messages_in(const std::string& name) const {
    std::vector<nlohmann::json> all;
    for (const std::string& line : lines_of(file(name + "/messages.jsonl")))
      all.push_back(nlohmann::json::parse(line));
    return all;
  }

  /// Runs a shell script in the folder, and returns what it printed.
  std::string shell(const std::string& script) const {
    const std::string command = "cd " + directory_.path("") + " && timeout 60 sh " +
                                directory_.write("script", script) + " >printed 2>&1";
    EXPECT_EQ(std::system(command.c_str()), 0) << file("printed");  // NOLINT(bugprone-command-processor)
    return file("printed");
  }
};

TEST_F(AFailure, OfTryLeavesOneFolderAndShowsTheStackTrace) {
  const Ended tried = here(
      {"try", "--workload", "broadcast", "--json", "-", "--junit", "j.xml", "--markdown", "m.md", "./node"});
  EXPECT_EQ(tried.exit_code, 1) << tried.err;
  EXPECT_THAT(tried.err, AllOf(HasSubstr("Report      hearsay-failure/page.html"),
                               ContainsRegex("\\| +File .*node\", line 12"), HasSubstr("| KeyError: 1\n")));
  EXPECT_THAT(files_in("hearsay-failure"),
              ::testing::ElementsAre("environment.digest", "history.jsonl", "messages.jsonl", "n0.log",
                                     "n1.log", "page.html", "report.md", "result.json", "scenario.signature",
                                     "scenario.toml", "scenario.toml.orig"));
  EXPECT_EQ(here({"run", "hearsay-failure/scenario.toml"}).exit_code, 1);

  const nlohmann::json json = nlohmann::json::parse(tried.out);
  EXPECT_EQ(json["verdict"], "fail");
  EXPECT_EQ(json["failure"]["kind"], "crash");
  EXPECT_EQ(json["failure"]["folder"], "hearsay-failure");
  EXPECT_THAT(testing::junit_violations(file("j.xml")), IsEmpty());
  EXPECT_THAT(file("j.xml"), AllOf(HasSubstr("failures=\"1\""), HasSubstr("KeyError: 1")));
  EXPECT_THAT(file("m.md"), AllOf(HasSubstr("| calm | failed |"), HasSubstr("KeyError: 1")));
}

TEST_F(AFailure, HasEachMessageAndEachLineOfALogAtItsTime) {
  EXPECT_EQ(test({"--keep", "a/b"}).exit_code, 1);
  int tells = 0;
  for (const nlohmann::json& message : messages_in("a/b")) {
    if (message["type"] != "tell") continue;
    ++tells;
    EXPECT_TRUE(message["body"].contains("message"));
    EXPECT_EQ(message["end"], "delivered");
    EXPECT_THAT(file("a/b/" + message["to"].get<std::string>() + ".log"),
                HasSubstr(std::to_string(message["end_us"].get<double>() / 1e6) + "  got tell\n"));
  }
  EXPECT_EQ(tells, 2);
}

TEST_F(AFailure, ReplacesTheLastOneButNothingOfTheUser) {
  directory_.write("wide.toml", "cluster.nodes = 4\npublish.versions = 1\nnodes.command = './node'\n");
  EXPECT_EQ(here({"run", "wide.toml", "--keep", "hearsay-failure"}).exit_code, 0);
  directory_.write("hearsay-failure/notes", "mine");
  directory_.write("hearsay-failure/scenario.toml", "# mine, too");
  EXPECT_THAT(test().err, HasSubstr("is now hearsay-failure/scenario.toml.1"));
  EXPECT_THAT(files_in("hearsay-failure"),
              ::testing::ElementsAre("environment.digest", "history.jsonl", "messages.jsonl", "n0.log",
                                     "n1.log", "notes", "page.html", "report.md", "result.json",
                                     "scenario.signature", "scenario.toml", "scenario.toml.1"));
  EXPECT_EQ(file("hearsay-failure/scenario.toml.1"), "# mine, too");

  const Ended refused = test({"--keep", "."});
  EXPECT_EQ(refused.exit_code, 64);
  EXPECT_THAT(refused.err, HasSubstr("files that Hearsay did not write"));
}

TEST_F(AFailure, StaysAFailureIfItCannotBeKept) {
  directory_.write("hearsay-failure", "a file");
  const Ended ended = test();
  EXPECT_EQ(ended.exit_code, 1);
  EXPECT_THAT(ended.err, HasSubstr("the failure is not kept"));
  EXPECT_EQ(file("hearsay-failure"), "a file");
}

TEST_F(AFailure, CanBeStoppedForGdbAndThenGoesOnAsBefore) {
  HEARSAY_NEEDS("gdb");
  directory_.write(
      "it.toml",
      "cluster.nodes = 2\npublish.versions = 2\nclients.timed = false\nnodes.command = './node'\n");
  const Ended plain = here({"run", "it.toml", "--keep", "kept"});
  nlohmann::json tell;
  for (const nlohmann::json& message : messages_in("kept"))
    if (message["type"] == "tell" && tell.is_null()) tell = message;
  const std::string printed =
      shell("mkfifo keys\nexec 3<>keys\n" HEARSAY_PROGRAM " run it.toml --json stopped.json --stop-at " +
            tell["number"].dump() +
            " <keys >out 2>err &\nuntil grep -qs Enter err; do sleep 0.05; done\ncat err\n"
            "gdb -nx -batch -iex 'set auto-load off' -iex 'set debuginfod enabled off' --readnever -p $(sed "
            "-n 's/ *" +
            tell["to"].get<std::string>() +
            "  gdb -p //p' err) -ex 'catch syscall write' -ex 'shell echo >keys' -ex continue -ex 'x/s $rsi' "
            "-ex detach\nwait\n");
  EXPECT_THAT(printed, AllOf(HasSubstr("at message " + tell["number"].dump()), HasSubstr("\"got")));
  const auto crashes_in = [&](const std::string& name) {
    return findings_of(nlohmann::json::parse(file(name)), "crashes");
  };
  EXPECT_EQ(plain.exit_code, 1);
  EXPECT_EQ(crashes_in("stopped.json"), crashes_in("kept/result.json"));
  EXPECT_THAT(here({"run", "it.toml", "--stop-at", "soon"}).err, HasSubstr("takes a time, such as 1.5s"));
}

TEST_F(AFailure, OfServersHasTheirPacketsAsAPcapFile) {
  HEARSAY_NEEDS("tcpdump");
  command("run", "publish.versions = 1\n" + server("") + fault("loss", "drop", "probability = '30%'"),
          {"--keep", "kept"});
  std::size_t dropped = 0;
  const std::vector<nlohmann::json> messages = messages_in("kept");
  for (const nlohmann::json& message : messages) {
    EXPECT_EQ(message["type"], "UDP 8000");
    dropped += message.value("fault", "") == "loss" ? 1U : 0U;
  }
  EXPECT_EQ(dropped, nlohmann::json::parse(file("kept/result.json"))["messages"]["dropped"]);
  EXPECT_GT(dropped, 0);
  const std::vector<std::string> decoded =
      lines_of(shell("tcpdump -q -n -r - <kept/traffic.pcap 2>/dev/null"));
  EXPECT_EQ(decoded.size(), messages.size());
  EXPECT_THAT(decoded, ::testing::Each(ContainsRegex("IP 127.0.1.[123].8000 > 127.0.1.[123].8000: UDP")));
}

}  // namespace
}  // namespace hearsay::cli
