// What is known, allowed or only a warning hides nothing else, and a signature names one bug.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <random>
#include <string>
#include <vector>

#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

/// Nodes that do what their arguments say when they start, after a pause, and at SIGTERM.
class Accepted : public ::testing::Test {
 protected:
  using Json = nlohmann::json;

  Accepted() {
    directory_.write("node.c", R"c(#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>
static volatile int *nothing, ending, turns;
void merge_state(void) { *nothing = 1; }
void load_snapshot(void) { *nothing = 2; }
void step(void) { for (int i = 0; i < 9; i++) turns++; }
void spin(void) { for (;;) step(); }
static void act(const char *deed) {
  if (!strcmp(deed, "merge")) merge_state();
  if (!strcmp(deed, "load")) load_snapshot();
  if (!strcmp(deed, "spin")) spin();
  if (!strcmp(deed, "panic")) puts("panic: no ring\n\ngoroutine 1 [running]:\nmain.leave()"), exit(2);
  if (strcmp(deed, "nothing")) printf("ERROR %s\n", deed);
}
static void end(int signal) { ending = signal; }
int main(int count, char **deeds) {
  setbuf(stdout, 0), signal(SIGTERM, end), puts("up"), act(deeds[1]);
  for (time_t last = time(0); !ending; last = time(0))
    if (sleep(1), time(0) > last + 2) act(deeds[2]);
  act(deeds[3]);
  return 2;
}
)c");
    const std::string build =
        fmt::format("cc -g -o {} {}", directory_.path("node"), directory_.path("node.c"));
    EXPECT_EQ(std::system(build.c_str()), 0);  // NOLINT(concurrency-mt-unsafe,bugprone-command-processor)
  }

  /// Runs a command of Hearsay on these nodes, and returns its JSON.
  Json ask(std::vector<std::string> words, const std::string& deeds, const std::string& more = "") {
    directory_.write("it.toml", fmt::format(R"({}
cluster.nodes = 3
[nodes]
command = "./node {}"
port = 1
ready = {{ log = "^up" }}
forbid = "^ERROR"
hangs_after = "300ms"
invariants.fine = {{ run = "true" }}
)",
                                            more, deeds));
    words.insert(words.end(), {"--json", "result.json", "it.toml"});
    ended_ = hearsay(words, {.environment = {"COLUMNS=400"}, .directory = directory_.path("")});
    return Json::parse(text_of(directory_.path("result.json")));
  }

  Json run(const std::string& deeds, const std::string& more) {
    return ask({"run", "--repeat=1"}, deeds, more);
  }

  std::vector<std::string> new_failures(const std::string& deeds, const std::string& known = "",
                                        const char* option = "--seed=1") {
    const Json result =
        ask({"try", "--runs=0", option}, deeds,
            known.empty() ? "" : fmt::format("known = [{{ signature = '{}', why = 'reported' }}]", known));
    std::vector<std::string> all;
    for (const Json& failure : result["failures"])
      if (failure["known"].is_null()) all.push_back(failure["signature"]);
    return all;
  }

  static constexpr const char* kSegfault = "crash: was ended by signal 11 (Segmentation fault)";

  Folder directory_;
  Ended ended_;
};

TEST_F(Accepted, AKnownLineHidesNoOtherLineOfItsNode) {
  EXPECT_THAT(new_failures("slow corrupt nothing", "forbidden-line: ERROR slow"),
              ElementsAre("forbidden-line: ERROR corrupt"));
  EXPECT_THAT(new_failures("slow nothing nothing", "forbidden-line: ERROR slow"), ElementsAre());
  EXPECT_EQ(ended_.exit_code, 0);
}

TEST_F(Accepted, TwoNullPointersHaveTwoSignatures_AndAnEntryMustNameTheFunction) {
  const std::string merge = fmt::format("{} in merge_state", kSegfault);
  const std::string load = fmt::format("{} in load_snapshot", kSegfault);
  EXPECT_THAT(new_failures("nothing merge load", merge), ElementsAre(load));
  EXPECT_THAT(new_failures("nothing merge load", kSegfault), ElementsAre(load, merge));
}

TEST_F(Accepted, AHangIsNamedByTheFunctionOfItsLoop) {
  const Json result = run("nothing spin nothing",
                          "fault = [{ name = 'nap', kind = 'pause', nodes = 1, at = '1s', for = '5s' }]");
  EXPECT_THAT(result["programs"]["findings"][0]["signature"].get<std::string>(),
              ::testing::EndsWith(" in spin"));
}

TEST_F(Accepted, KeepGoingGoesOnAfterAFailureWithoutFaults) {
  EXPECT_THAT(new_failures("slow nothing corrupt", "", "--keep-going"),
              ElementsAre("forbidden-line: ERROR slow", "forbidden-line: ERROR corrupt"));
}

TEST_F(Accepted, APanicDuringALeaveIsACrashButItsStatusAloneIsNone) {
  constexpr const char* kStop = "fault = [{ name = 'stop', kind = 'stop', nodes = 1, at = '1s' }]";
  EXPECT_EQ(run("nothing nothing nothing", kStop)["verdict"], "pass");
  EXPECT_EQ(run("nothing nothing panic", kStop)["programs"]["findings"][0]["signature"],
            "crash: panic: no ring in main.leave");
}

/// Each round pauses another node, and each pause makes a node log a line, or crash.
TEST_F(Accepted, NoRunPassesThatEndedBeforeItsLastRound) {
  std::mt19937 random(1);  // NOLINT(bugprone-random-generator-seed)
  for (int sample = 0; sample < 8; ++sample) {
    const auto rounds = 1 + random() % 3;
    const auto allowed = random() % 4;
    const bool crashes = sample % 2 == 0;
    std::string keys = fmt::format("expect = [{{ that = '{} <= {}' }}]\nfault = [",
                                   crashes ? "crashes" : "forbidden", allowed);
    for (unsigned round = 0; round < rounds; ++round)
      keys += fmt::format(
          "{{ name = 'nap {0}', kind = 'pause', nodes = {0}, at = '{0}1s', for = '5s' }}, "
          "{{ name = 'end {0}', kind = 'settle', at = '{0}9s' }},",
          round);
    SCOPED_TRACE(keys);
    const Json result = run(crashes ? "nothing merge nothing" : "nothing corrupt nothing", keys + "]");
    EXPECT_EQ(result["verdict"] == "fail", rounds > allowed);
    if (result["verdict"] != "pass") continue;
    for (const Json& fault : result["faults"]) EXPECT_GT(fault["hit"], 0);
  }
}

TEST_F(Accepted, ADescriptionNamesFilesOfItsOwnAndTheFolderOfAFailureCarriesThem) {
  std::filesystem::create_directory(directory_.path("scripts"));
  directory_.write("scripts/start.sh", "echo up\necho \"ERROR {word} of {name}\"\nexec sleep 999\n");
  directory_.write("scripts/word", "two\n  lines\n");
  directory_.write("scripts/it.toml", R"([nodes]
command = "sh {dir}/start"
port = 1
ready = { log = "^up" }
forbid = "^ERROR"
invariants.fine = { run = "true" }
values.word = { file = "word", one_line = true }
files.start = { file = "start.sh" }
)");
  const Surroundings here = {.environment = {"COLUMNS=400"}, .directory = directory_.path("")};
  EXPECT_THAT(hearsay({"try", "scripts/it.toml"}, here).out, HasSubstr("ERROR two lines of n"));
  std::filesystem::remove(directory_.path("scripts/start.sh"));
  EXPECT_EQ(hearsay({"run", "hearsay-failure/scenario.toml"}, here).exit_code, 1);
  EXPECT_THAT(hearsay({"try", "scripts/it.toml"}, here).err,
              HasSubstr("it.toml:8:15: cannot include \"start.sh\": no such file"));
}

}  // namespace
}  // namespace hearsay::cli
