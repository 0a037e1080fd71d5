// Signals at any moment of a `try` that fails: nothing is lost, and nothing is left running.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <xxhash.h>

#include <array>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <random>
#include <set>
#include <string>
#include <thread>

#include "tests/cli/process.hpp"
#include "tests/support/wait_until.hpp"

namespace hearsay::cli {
namespace {

using ::testing::HasSubstr;

class SignalledTry : public ::testing::TestWithParam<int> {
 protected:
  /// Its nodes break an invariant. Each has a process in a session of its own, which goes on after any error.
  SignalledTry() {
    directory_.write("it.toml", fmt::format(R"(cluster.nodes = 2
clients.quiet = "2s"
[nodes]
port = 1
ready = {{ run = "true" }}
invariants.never = {{ run = "false", always = true }}
command = "setsid --wait sh -c 'while :; do sleep 1000; done' {}"
)",
                                            directory_.path("node")));
  }

  bool has_processes() const {
    return std::ranges::any_of(std::filesystem::directory_iterator("/proc"), [this](const auto& process) {
      std::string words;
      std::getline(std::ifstream(process.path() / "cmdline"), words);
      return words.contains(directory_.path("node"));
    });
  }

  /// The files of the failure, if each is as the list of the folder says, and the list has all.
  std::set<std::string> whole_failure() const {
    std::set<std::string> names;
    std::ifstream list(directory_.path("hearsay-failure/.written-by-hearsay"));
    for (std::string hash, name; list >> hash >> name; names.insert(name)) {
      const std::string text = text_of(directory_.path("hearsay-failure/" + name));
      EXPECT_EQ(fmt::format("{:016x}", XXH3_64bits(text.data(), text.size())), hash) << name;
    }
    return names;
  }

  Folder directory_;
};

TEST_P(SignalledTry, LosesNothingAndLeavesNothing) {
  const std::vector<std::string> command = {"try", "--jobs=1", "--json=out.json", "--junit=out.xml",
                                            "it.toml"};
  ASSERT_EQ(hearsay(command, {.directory = directory_.path("")}).exit_code, 1);
  directory_.write("hearsay-failure/notes", "mine");
  std::mt19937 random(GetParam());
  for (int moment = 0; moment < 10; ++moment) {
    const int signal = std::array{SIGINT, SIGTERM, SIGHUP, SIGKILL}[random() % 4];
    const int whom = static_cast<int>(random() % 3);  // the process, the group, or both as with `timeout`
    const std::string after = std::array{"it.toml", "calm", "smallest run", ".hearsay-writes"}[random() % 4];
    const std::chrono::microseconds delay(random() % (1U << random() % 17));
    SCOPED_TRACE(fmt::format("signal {} to {}, {} us after {}", signal, whom, delay.count(), after));
    for (const char* name : {"out.json", "out.xml"}) std::filesystem::remove(directory_.path(name));

    Process trying(command, {.directory = directory_.path(""), .leads_group = true});
    if (after.starts_with('.'))
      testing::wait_until([&] {
        return std::filesystem::exists(directory_.path(after + "-hearsay-failure")) || trying.has_ended();
      });
    else
      trying.wait_for(after);
    std::this_thread::sleep_for(delay);
    if (whom != 1) trying.signal(signal);
    if (whom != 0) trying.signal_group(signal);
    const Ended ended = trying.wait();

    EXPECT_FALSE(has_processes());
    EXPECT_THAT(whole_failure(), ::testing::Contains("scenario.toml"));
    EXPECT_EQ(text_of(directory_.path("hearsay-failure/notes")), "mine");
    EXPECT_FALSE(std::filesystem::exists(directory_.path(".hearsay-writes-hearsay-failure")));
    if (signal == SIGKILL) {  // the folder may have only the scenario, so the next moment needs a new one
      ASSERT_EQ(hearsay(command, {.directory = directory_.path("")}).exit_code, 1);
      continue;
    }
    EXPECT_THAT(whole_failure(), ::testing::IsSupersetOf({"result.json", "page.html", "report.md"}));
    EXPECT_THAT(ended.exit_code, ::testing::AnyOf(130, 1)) << ended.err;
    EXPECT_THAT(ended.out, ::testing::ContainsRegex("failures? (was|were) found"));
    const bool has_failed = ended.out.contains("✗");
    const nlohmann::json result = nlohmann::json::parse(text_of(directory_.path("out.json")));
    EXPECT_NE(result["verdict"], "pass");
    EXPECT_THAT(text_of(directory_.path("out.xml")), HasSubstr(has_failed ? "<failure" : "interrupted"));
    if (has_failed) {
      EXPECT_EQ(result["failure"]["folder"], "hearsay-failure");
    }
  }
}

INSTANTIATE_TEST_SUITE_P(FiftyMoments, SignalledTry, ::testing::Range(0, 5));

}  // namespace

}  // namespace hearsay::cli
