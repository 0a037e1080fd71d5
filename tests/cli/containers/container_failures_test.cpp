// Hearsay finds the failures of containers, and publishes none of their secrets with them.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>

#include "tests/cli/images.hpp"

namespace hearsay::cli {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class ContainerFailures : public WithImages {
 protected:
  ContainerFailures() {
    build_peer();
    make_image("adds=peer");
  }

  /// Both services have these keys. `more` continues the file.
  void write_pair(const std::string& keys, const std::string& more = "") const {
    directory_.write("compose.yaml",
                     "services:\n  n1: &node { image: box.tar, " + keys + " }\n  n2: *node\n" + more);
  }

  std::string file(const std::string& name) const { return text_of(directory_.path(name)); }
};

using SlowContainerFailures = ContainerFailures;

TEST_F(ContainerFailures, ADescriptionAddsMembersToAComposeFile) {
  for (const std::string flaw : {"none", "resents"}) {
    write_pair("command: peer n1, environment: [FLAW=" + flaw + "]");
    const Ended ended = run_with("nodes.members = { log = '^up: (\\S+)', gone = '^down: (\\S+)' }\n" +
                                     fault("cut", "partition", "between = [0, 1]\nat = '1s'\nfor = '6s'"),
                                 {"--json=-"});
    EXPECT_EQ(ended.exit_code, flaw == "none" ? 0 : 1) << ended.err;
    EXPECT_EQ(nlohmann::json::parse(ended.out)["programs"]["figures"]["mistaken"], flaw == "none" ? 0 : 2);
  }
}

TEST_F(SlowContainerFailures, TryNamesTheFunctionOfACrashThatDockerWouldRestart) {
  write_pair("command: peer n1, environment: [FLAW=crashes], restart: always");
  const Ended ended = hearsay({"try", "--only=partition", "--json=-", "compose.yaml"}, surroundings());
  ASSERT_EQ(ended.exit_code, 1) << ended.err;
  EXPECT_THAT(nlohmann::json::parse(ended.out)["failure"]["signature"].get<std::string>(),
              ::testing::EndsWith(" in takes_back"));
  EXPECT_THAT(file("hearsay-failure/report.md"), HasSubstr("takes_back"));
  std::filesystem::remove(directory_.path("box.tar"));
  EXPECT_EQ(run("hearsay-failure/scenario.toml").exit_code, 1);
}

/// Nodes log three secrets. The fourth is only in the environment of the job.
TEST_F(ContainerFailures, NoSummaryHasALoggedSecret_AndNoFileHasOneOfTheJob) {
  directory_.write("word.txt", "filed-4711\n");
  directory_.write("node.sh", R"(echo ERROR refused $API_TOKEN $(cat /run/secrets/one) $(cat /run/secrets/two)
test ${#JOB_TOKEN} = 11 && exec peer n1)");
  write_pair(
      "command: sh /node.sh, volumes: ['./node.sh:/node.sh'], secrets: [one, two], "
      "environment: { API_TOKEN: written-4712, JOB_TOKEN: '${JOB_TOKEN}' }",
      "secrets: { one: { file: ./word.txt }, two: { environment: WORD } }");
  directory_.write("it.toml", "extends = 'compose.yaml'\nnodes.forbid = '^ERROR'\n");
  Surroundings of_job = surroundings();
  of_job.environment.insert(of_job.environment.end(), {"WORD=passed-4713", "JOB_TOKEN=unseen-4714"});
  const Ended ended = hearsay(
      {"try", "--only=calm", "--json=try.json", "--junit=try.xml", "--markdown=try.md", "it.toml"}, of_job);
  ASSERT_EQ(ended.exit_code, 1) << ended.err;

  for (const char* summary : {"try.xml", "try.md", "hearsay-failure/report.md"}) {
    EXPECT_THAT(file(summary), HasSubstr("ERROR refused")) << summary;
    for (const char* secret : {"filed-4711", "written-4712", "passed-4713", "unseen-4714"})
      EXPECT_THAT(file(summary), Not(HasSubstr(secret))) << summary;
  }
  EXPECT_THAT(file("try.json"), Not(HasSubstr("unseen-4714")));
  for (const auto& entry : std::filesystem::directory_iterator(directory_.path("hearsay-failure")))
    EXPECT_EQ(text_of(entry.path()).find("unseen-4714"), std::string::npos) << entry.path();
  EXPECT_EQ(hearsay({"run", "hearsay-failure/scenario.toml", "--repeat=1"}, of_job).exit_code, 1);
}

}  // namespace
}  // namespace hearsay::cli
