// A gate in CI: rare and large regressions, regression tests, and folders of them.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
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

  Ended here(const std::vector<std::string>& arguments) const {
    return hearsay(arguments, {.folder = folder_.path("")});
  }
};

TEST_F(Gate, ANewCrashFailsAtOnce_AndAnOldOneDoesNot) {
  ASSERT_EQ(check("", {"--update"}).exit_code, 0);
  const Ended crashed = check("stumbles");
  EXPECT_EQ(crashed.exit_code, 1);
  EXPECT_THAT(crashed.out, AllOf(ContainsRegex("a new failure in [0-9]+ runs?: crash: KeyError"),
                                 ContainsRegex("to see it: .* --repeat 1 --seed [0-9]+")));
  ASSERT_EQ(check("stumbles", {"--update"}).exit_code, 0);
  EXPECT_EQ(check("stumbles").exit_code, 0);
}

TEST_F(Gate, TrafficThatComesEveryHalfMinuteCounts) {
  ASSERT_EQ(check("", {"--update"}).exit_code, 0);
  const Ended ended = check("syncs");
  EXPECT_EQ(ended.exit_code, 1);
  EXPECT_THAT(ended.out, ContainsRegex("bytes after load a run [^ ]+ [^ ]+ worse"));
}

TEST_F(Gate, AKeptFailureFailsUntilTheDescriptionIsFixed) {
  const Ended tried = command("try", server("resents", kMembers), {"--only", "partition"});
  ASSERT_EQ(tried.exit_code, 1);
  EXPECT_THAT(tried.out, ContainsRegex("regression test: [^ ]+ keep hearsay-failure [^ ]+it.toml"));
  const Ended kept = here({"keep", "hearsay-failure", "it.toml", "--to", "tests/split.toml"});
  ASSERT_EQ(kept.exit_code, 0) << kept.err;
  EXPECT_THAT(kept.out, ContainsRegex("[0-9]+ of its 10 runs fail with this bug"));
  EXPECT_THAT(text_of(folder_.path("tests/split.toml")),
              AllOf(HasSubstr("extends = \"../it.toml\""), ContainsRegex("for = \"[^\"]+\\.\\."),
                    Not(HasSubstr("server.py"))));
  EXPECT_EQ(here({"run", "tests", "--repeat", "1"}).exit_code, 1);
  EXPECT_EQ(here({"keep", "hearsay-failure", "--to", "tests/split.toml"}).exit_code, 64);

  folder_.write("it.toml", server("", kMembers));
  const Ended fixed = here({"run", "tests"});
  EXPECT_EQ(fixed.exit_code, 0) << fixed.out;
  EXPECT_THAT(fixed.out, HasSubstr("10 runs"));
}

TEST_F(Gate, ASuiteNamesTheSubfoldersThatItLeavesOut) {
  const std::string model = "world = 'sim'\ncluster.nodes = 5\n";
  std::filesystem::create_directories(folder_.path("suite/old/bugs"));
  std::filesystem::create_directory_symlink("..", folder_.path("suite/old/up"));
  folder_.write("suite/a.toml", model);
  folder_.write("suite/old/bugs/a.toml", model + expect("messages.sent <= 1"));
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
  for (const std::string folder : {"suite/fast", "suite/slow"}) {
    std::filesystem::create_directories(folder_.path(folder));
    folder_.write(folder + "/a.toml", "world = 'sim'\ncluster.nodes = 5\nnetwork.latency = '" +
                                          std::string(folder == "suite/fast" ? "1ms" : "90ms") + "'\n");
  }
  EXPECT_EQ(here({"check", "suite", "--recursive", "--update", "--repeat=100"}).exit_code, 0);
  EXPECT_THAT(text_of(folder_.path("baseline.json")),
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
