// A failure that `try` has printed is never lost: not by a signal, a full disk, a user's file, or a later
// command.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <csignal>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <random>
#include <set>
#include <sstream>
#include <string>
#include <thread>
#include <vector>

#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::ContainsRegex;
using ::testing::HasSubstr;
using ::testing::IsSupersetOf;

/// A lone node with three bugs, which a long pause, a short pause and SIGTERM show.
class KeptFailures : public ::testing::TestWithParam<int> {
 protected:
  using Json = nlohmann::json;
  using Words = std::vector<std::string>;

  KeptFailures() {
    directory_.write("node.py", R"(import signal, sys, time
signal.signal(signal.SIGTERM, lambda *_: sys.exit(print("BUG at the stop")))
print("up")
while True:
    began = time.monotonic()
    time.sleep(2)
    late = time.monotonic() - began - 2
    if late > 1: print("BUG after a long pause" if late > 25 else "BUG after a short pause")
)");
    directory_.write("it.toml", R"(cluster.nodes = 1
[nodes]
command = "python3 -S node.py"
port = 1
ready = { log = "^up" }
forbid = "^BUG"
members = { log = '^up (\S+)', gone = '^down (\S+)' }
)");
  }

  Surroundings place() const { return {.environment = {"COLUMNS=400"}, .directory = directory_.path("")}; }
  Ended here(const Words& words) const { return hearsay(words, place()); }
  Json json_of(Words words) const {
    words.insert(words.begin() + 1, {"--json", "-"});
    return Json::parse(here(words).out);
  }
  std::string file(const std::string& name) const { return text_of(directory_.path(name)); }
  Json search() const { return json_of({"try", "--runs", "12", "--keep-going", "it.toml"}); }

  /// The forbidden lines that a text quotes.
  static std::set<std::string> bugs_in(const std::string& text) {
    std::set<std::string> bugs;
    for (const char* bug : {"BUG at the stop", "BUG after a long pause", "BUG after a short pause"})
      if (text.contains(bug)) bugs.insert(bug);
    return bugs;
  }

  /// Runs a command that Hearsay has printed. Its words have no spaces.
  Ended repeated(const std::string& command) const {
    Words words;
    std::istringstream stream(command.substr(command.find(" run ")));
    for (std::string word; stream >> word;)
      words.push_back(word[0] == '\'' ? word.substr(1, word.size() - 2) : word);
    return here(words);
  }

  Folder directory_;
};

TEST_P(KeptFailures, RepeatFromTheDiskAfterASignalAtAnyMoment) {
  std::mt19937 random(GetParam());
  for (int moment = 0; moment < 5; ++moment) {
    const int signal = moment % 2 == GetParam() % 2 ? SIGTERM : SIGKILL;
    const std::string after = Words{"✗", "smallest run", "after a long", "after a short"}[random() % 4];
    const std::chrono::microseconds delay(random() % (1U << (random() % 19)));
    SCOPED_TRACE(fmt::format("signal {}, {} us after {}", signal, delay.count(), after));
    std::filesystem::remove(directory_.path("part.json"));
    std::filesystem::remove(directory_.path("all.json"));

    Process trying(
        {"try", "--for=1h", "--keep-going", "--keep=kept", "--shard=1/1", "--store=part.json", "it.toml"},
        place());
    trying.wait_for(after);
    std::this_thread::sleep_for(delay);
    trying.signal(signal);
    const Ended ended = trying.wait();
    const std::set<std::string> printed = bugs_in(ended.out);
    ASSERT_FALSE(printed.empty());

    std::string from_folders;
    for (const auto& entry : std::filesystem::recursive_directory_iterator(directory_.path("kept")))
      if (entry.path().filename() == "scenario.toml") from_folders += here({"run", entry.path()}).out;
    EXPECT_THAT(bugs_in(from_folders), IsSupersetOf(printed));

    std::string from_part;
    const Json merged = json_of({"merge", "part.json", "--store", "all.json"});
    for (const Json& failure : merged["failures"]) from_part += repeated(failure["repeat"]).out;
    EXPECT_EQ(merged["verdict"], "fail");
    EXPECT_THAT(bugs_in(from_part), IsSupersetOf(printed));

    if (signal == SIGKILL) continue;
    const std::string summary = ended.out.substr(ended.out.find("\nSignature "));
    EXPECT_EQ(bugs_in(summary), printed);
    EXPECT_THAT(summary,
                AllOf(HasSubstr(" run kept/scenario.toml\n"), ContainsRegex("found in [0-9]+ runs")));
  }
}

INSTANTIATE_TEST_SUITE_P(TwentyMoments, KeptFailures, ::testing::Range(0, 4));

TEST_F(KeptFailures, OnlyANewSearchReplacesTheNumberedSubfolders) {
  ASSERT_GE(search()["failures"].size(), 2U);
  const std::string first = file("hearsay-failure/scenario.toml");
  const std::string second = file("hearsay-failure/2/report.md");
  EXPECT_THAT(here({"run", "hearsay-failure/2/scenario.toml", "--keep", "hearsay-failure"}).out,
              HasSubstr("Logs        hearsay-failure/2/page.html"));
  EXPECT_EQ(file("hearsay-failure/scenario.toml"), first);
  EXPECT_EQ(here({"run", "hearsay-failure/scenario.toml", "--keep", "hearsay-failure"}).exit_code, 1);
  EXPECT_EQ(bugs_in(file("hearsay-failure/2/report.md")), bugs_in(second));

  std::filesystem::copy(directory_.path("hearsay-failure/2"), directory_.path("hearsay-failure/saved"));
  directory_.write("once.toml", "extends = 'it.toml'\nnodes.forbid = '^up'\n");
  EXPECT_EQ(here({"try", "--runs", "0", "once.toml"}).exit_code, 1);
  EXPECT_FALSE(std::filesystem::exists(directory_.path("hearsay-failure/2")));
  EXPECT_EQ(bugs_in(file("hearsay-failure/saved/report.md")), bugs_in(second));
}

TEST_F(KeptFailures, AUsersFileCostsNone) {
  std::filesystem::create_directories(directory_.path("hearsay-failure/3"));
  directory_.write("hearsay-failure/2", "a file");
  directory_.write("hearsay-failure/3/scenario.toml", "mine");
  const Json failures = search()["failures"];
  ASSERT_GE(failures.size(), 2U);
  EXPECT_EQ(failures[1]["folder"], "hearsay-failure/3");
  for (const Json& failure : failures) EXPECT_EQ(repeated(failure["repeat"]).exit_code, 1);
  EXPECT_EQ(file("hearsay-failure/2"), "a file");
  EXPECT_EQ(file("hearsay-failure/3/scenario.toml.1"), "mine");
}

TEST_F(KeptFailures, KeepTheirScenarioIfThereIsNoRoomForTheRest) {
  Surroundings small = place();
  small.most_bytes = 70'000;  // the page is larger
  const Ended ended = hearsay({"try", "--runs", "0", "it.toml"}, small);
  EXPECT_EQ(ended.exit_code, 1);
  EXPECT_THAT(ended.err, HasSubstr("hearsay-failure has only the scenario"));
  EXPECT_FALSE(std::filesystem::exists(directory_.path("hearsay-failure/n0.log")));
  EXPECT_EQ(here({"run", "hearsay-failure/scenario.toml"}).exit_code, 1);
}

TEST_F(KeptFailures, OfAShardOutlastItsInterruption) {
  const Words command = {"try", "--runs=40", "--keep-going", "--shard=1/2", "it.toml"};
  Process first(command, place());
  first.wait_for("after a short");
  first.signal(SIGKILL);
  const std::set<std::string> printed = bugs_in(first.wait().out);

  const Json resumed = json_of(command);
  EXPECT_THAT(bugs_in(resumed["failures"].dump()), IsSupersetOf(printed));
  for (const Json& failure : resumed["failures"])
    EXPECT_THAT(bugs_in(repeated(failure["repeat"]).out), IsSupersetOf(bugs_in(failure["signature"])));

  const Ended merged = here({"merge", "try.1-of-2.json", "--store", "all.json"});
  EXPECT_THAT(merged.out,
              AllOf(HasSubstr(fmt::format("found in {} runs, but not everything was tested: part 2 of 2",
                                          resumed["runs"].get<int>())),
                    HasSubstr("Not tested:\n  whether writes spread")));
  EXPECT_THAT(here({"run", "all.json#0"}).err,
              HasSubstr("this search has no such failure; it has:\n  all.json#"));
}

}  // namespace
}  // namespace hearsay::cli
