// A gate in CI: rare and large regressions, regression tests, and folders of them.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <random>
#include <string>
#include <vector>

#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::ContainsRegex;
using ::testing::HasSubstr;
using ::testing::Not;

class Gate : public WithServers {
 protected:
  static std::string small(const std::string& quirks) {
    return "publish.versions = 2\n" + server(quirks, kFromLog);
  }

  Ended check(const std::string& quirks, std::vector<std::string> options = {}) const {
    options.insert(options.end(), {"--repeat", "20"});
    return command("check", small(quirks), options);
  }

  /// Only its second run is long enough to split the cluster for good.
  static std::string failing_late() {
    return "run = { repeat = 2, exact_seed = 1, stretch = '6s', length = '1s' }\n" +
           server("resents", kMembers) +
           fault("cut", "partition", "between = [0, '*']\nat = '1s'\nfor = '1s'");
  }

  Ended here(const std::vector<std::string>& arguments) const {
    return hearsay(arguments, {.directory = directory_.path("")});
  }
};

TEST_F(Gate, ANewCrashFailsAtOnce_AndAnOldOneDoesNot) {
  ASSERT_EQ(check("", {"--update"}).exit_code, 0);
  const Ended crashed = check("stumbles");
  EXPECT_EQ(crashed.exit_code, 1);
  EXPECT_THAT(crashed.out, AllOf(ContainsRegex("crash: KeyError.* 0 of 20 [0-9]+ of 20 new"),
                                 ContainsRegex("Worst run .* --repeat 1 --seed [0-9]+")));
  ASSERT_EQ(check("stumbles", {"--update"}).exit_code, 0);
  EXPECT_EQ(check("stumbles").exit_code, 0);
}

TEST_F(Gate, TrafficThatComesEveryHalfMinuteCounts) {
  ASSERT_EQ(check("", {"--update"}).exit_code, 0);
  const Ended ended = check("syncs");
  EXPECT_EQ(ended.exit_code, 1);
  EXPECT_THAT(
      ended.out,
      ContainsRegex("bytes (after load|since the first fault) grew .*: traffic on UDP port 8000 grew from"));
}

TEST_F(Gate, AKeptFailureFailsUntilTheDescriptionIsFixed) {
  const Ended tried = command("try", server("resents", kMembers), {"--only", "partition"});
  ASSERT_EQ(tried.exit_code, 1);
  const Ended kept = here({"keep", "hearsay-failure", "it.toml", "--to", "tests/split.toml"});
  ASSERT_EQ(kept.exit_code, 0) << kept.err;
  EXPECT_THAT(kept.out, ContainsRegex("[0-9]+ of its 10 runs fail with this bug"));
  EXPECT_THAT(text_of(directory_.path("tests/split.toml")),
              AllOf(HasSubstr("extends = \"../it.toml\""), ContainsRegex("for = \"[^\"]+\\.\\."),
                    Not(HasSubstr("server.py"))));
  EXPECT_EQ(here({"run", "tests", "--repeat", "1"}).exit_code, 1);
  EXPECT_EQ(here({"keep", "hearsay-failure", "--to", "tests/split.toml"}).exit_code, 64);

  directory_.write("it.toml", server("resents", kMembers + std::string("env.TIMEOUT = '40'\n")));
  EXPECT_EQ(here({"run", "tests/split.toml", "--repeat", "1"}).exit_code, 0);
  EXPECT_EQ(here({"run", "tests/split.toml", "--repeat", "2"}).exit_code, 1);
  EXPECT_EQ(here({"run", "tests/split_unshrunk.toml"}).exit_code, 1);

  directory_.write("it.toml", server("", kMembers));
  const Ended fixed = here({"run", "tests"});
  EXPECT_EQ(fixed.exit_code, 0) << fixed.out;
  EXPECT_THAT(fixed.out, HasSubstr("10 runs"));
}

TEST_F(Gate, ARegressionTestAcceptsOtherKnownBugs_AndFailsOnItsOwnWarning) {
  const std::string split = "run.length = '1s'\n" + server("resents", kMembers) +
                            fault("cut", "partition", "between = [0, '*']\nat = '1s'\nfor = '6s'");
  const std::string known = "[[known]]\nsignature = 'stays-dead: while it ran'\nwhy = 'later'\n";
  const auto verdict_with = [&](const std::string& more) {
    return result_of(split + more, {"--set", "clients.quiet=40s"})["verdict"];
  };
  EXPECT_EQ(verdict_with(known), "fail");
  EXPECT_EQ(verdict_with("[[expect]]\nabsent = 'crash'\n"), "fail");
  EXPECT_EQ(verdict_with(known + "[[expect]]\nabsent = 'crash'\n"), "pass");
  EXPECT_EQ(verdict_with(known + expect("mistaken == 0") +
                         "severity = 'warn'\n[[expect]]\nabsent = 'stays-dead: while it ran'\n"),
            "fail");
}

TEST_F(Gate, NoSetOfOutputOptionsChangesTheVerdict) {
  std::mt19937 random(1);  // NOLINT(bugprone-random-generator-seed)
  const std::string needs_more_runs = "world = 'sim'\ncluster.nodes = 5\n" + expect("commit_rate >= 99%");
  for (const auto& [scenario, exit_code, sets] : {std::tuple(needs_more_runs, 0, 12), {failing_late(), 1, 3}})
    for (int set = 0; set < sets; ++set) {
      std::vector<std::string> options;
      for (const std::string name : {"keep", "html", "trace", "json", "csv", "junit", "markdown", "quiet"})
        if (set == 0 || random() % 2 == 0)
          options.push_back(name == "quiet" ? "--quiet" : fmt::format("--{0}=out.{0}", name));
      EXPECT_EQ(command("run", scenario, options).exit_code, exit_code) << ::testing::PrintToString(options);
    }
}

TEST_F(Gate, ASuiteKeepsAFailingRunOfEachScenarioThatFails) {
  directory_.write("bad.toml", failing_late());
  directory_.write("good.toml", small(""));
  EXPECT_EQ(here({"run", "bad.toml", "good.toml", "--keep", "logs", "--html", "all.html"}).exit_code, 1);
  EXPECT_THAT(text_of(directory_.path("all.html")),
              AllOf(HasSubstr("./all-pages/bad.html"), HasSubstr("./all-pages/good.html")));
  EXPECT_FALSE(std::filesystem::exists(directory_.path("logs/good.run")));
  const nlohmann::json again =
      nlohmann::json::parse(here({"run", "logs/bad.run/scenario.toml", "--json", "-"}).out);
  EXPECT_EQ(again["seed"], 2);
  EXPECT_EQ(again["verdict"], "fail");
  EXPECT_EQ(again["trace_digest"],
            nlohmann::json::parse(text_of(directory_.path("logs/bad.run/result.json")))["trace_digest"]);

  EXPECT_EQ(here({"run", "good.toml", "good.toml", "--keep", "logs"}).exit_code, 0);
  EXPECT_FALSE(std::filesystem::exists(directory_.path("logs/bad.run")));
}

TEST_F(Gate, EachSummarySaysThatAServerCannotStart_AndMasksItsSecret) {
  const std::string broken =
      "[nodes]\nport = 8000\nenv.API_TOKEN = 'made_up<4711>'\ncommand = 'echo refused $API_TOKEN; exit 1'\n" +
      std::string(kMembers);
  for (const char* const name : {"try", "run"}) {
    std::vector<std::string> options;
    for (const std::string format : {"json", "junit", "markdown", "html"})
      options.insert(options.end(), {"--" + format, directory_.write(format, "an older pass")});
    EXPECT_EQ(command(name, broken, options).exit_code, 69);
    for (const char* const format : {"json", "junit", "markdown", "html"})
      EXPECT_THAT(text_of(directory_.path(format)), AllOf(HasSubstr("refused"), Not(HasSubstr("4711"))))
          << name << ' ' << format;
  }
}

TEST_F(Gate, ASuiteNamesTheSubfoldersThatItLeavesOut) {
  const std::string model = "world = 'sim'\ncluster.nodes = 5\n";
  std::filesystem::create_directories(directory_.path("suite/old/bugs"));
  std::filesystem::create_directory_symlink("..", directory_.path("suite/old/up"));
  directory_.write("suite/a.toml", model);
  directory_.write("suite/old/bugs/a.toml", model + expect("messages.sent <= 1"));
  const Ended flat = here({"run", "suite", "--quiet"});
  EXPECT_EQ(flat.exit_code, 0);
  EXPECT_THAT(flat.out, HasSubstr("suite/old/bugs;"));
  const Ended all = here({"run", "suite", "--quiet", "--recursive"});
  EXPECT_EQ(all.exit_code, 1);
  EXPECT_THAT(all.out,
              AllOf(ContainsRegex("pass +suite/a.toml"), ContainsRegex("fail +suite/old/bugs/a.toml")));
  EXPECT_THAT(here({"run", "suite/old"}).err, HasSubstr("--recursive"));
}

TEST_F(Gate, CheckTellsApartFilesOfOneNameInSubfolders) {
  for (const std::string directory : {"suite/fast", "suite/slow"}) {
    std::filesystem::create_directories(directory_.path(directory));
    directory_.write(directory + "/a.toml", "world = 'sim'\ncluster.nodes = 5\nnetwork.latency = '" +
                                                std::string(directory == "suite/fast" ? "1ms" : "90ms") +
                                                "'\n");
  }
  EXPECT_EQ(here({"check", "suite", "--recursive", "--update", "--repeat=100"}).exit_code, 0);
  EXPECT_THAT(text_of(directory_.path("baseline.json")),
              AllOf(HasSubstr("\"suite/fast/a\""), HasSubstr("\"suite/slow/a\"")));
  EXPECT_EQ(here({"check", "suite", "--recursive", "--repeat=100"}).exit_code, 0);
}

TEST_F(Gate, AFaultWithoutANameIsCalledAfterItsKind) {
  const nlohmann::json result = result_of(
      "world = 'sim'\ncluster.nodes = 5\nfault = [{ kind = 'drop', probability = 0.1 }, { kind = 'DROP', "
      "probability = 0.1 }]",
      {"--set", "fault.drop 2.probability=0"});
  EXPECT_EQ(result["faults"][0]["name"], "drop");
  EXPECT_EQ(result["faults"][1]["name"], "drop 2");
  EXPECT_EQ(result["faults"][1]["hit"], 0);
}

}  // namespace
}  // namespace hearsay::cli
