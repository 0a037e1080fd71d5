// Servers that speak JSON and make up their own names: `identity`, `jq`, `headers`, and what `init` drafts of
// them.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "tests/cli/servers.hpp"
#include "tests/support/needs.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class Identities : public WithServers {
 protected:
  static std::string json_server(const std::string& quirks) {
    return "python3 -S " HEARSAY_SOURCE_DIR "/tests/programs/json_server.py {address} {peers} " + quirks;
  }

  static std::string described(const std::string& quirks,
                               const std::string& filter = R"(.[] | select(.state == "alive") | .key)") {
    return "cluster.nodes = 3\nclients.quiet = '20s'\nrun.length = '10s'\n[nodes]\nport = 8000\nstart_within "
           "= '10s'\n"
           "command = '" +
           json_server("--token=open-sesame " + quirks) +
           "'\nheaders.Authorization = 'Bearer open-sesame'\nidentity = { http = 'GET /id', jq = '.key' }\n"
           "members = { http = 'GET /members', every = '1s', jq = '" +
           filter + "' }\n";
  }

  Ended restarted(const std::string& description) const {
    return command("run", description + fault("quick", "kill", "nodes = 1\nat = '2s'\nrestart_after = '1s'"),
                   {"--repeat", "1", "--keep", "kept"});
  }

  std::string draft_for(const std::string& quirks) const {
    return hearsay({"init", "--node", json_server(quirks), "-"}, {.directory = directory_.path("")}).out;
  }
};

TEST_F(Identities, TheEndOfAnEarlierLifeIsNoDeath) {
  EXPECT_EQ(restarted(described("") + expect("false_deaths == 0")).exit_code, 0);
}

TEST_F(Identities, AnEarlierLifeThatStaysAliveFailsAndTheReportHasNoToken) {
  EXPECT_EQ(restarted(described("haunted")).exit_code, 1);
  EXPECT_THAT(text_of(directory_.path("kept/report.md")),
              AllOf(HasSubstr("--token=***"), Not(HasSubstr("sesame"))));
}

TEST_F(Identities, APeerThatNeverLearnsOfANewLifeHasDeclaredNobodyDead) {
  const Ended ended = restarted(described("shuns={first}"));
  EXPECT_EQ(ended.exit_code, 1);
  EXPECT_THAT(ended.out, AllOf(HasSubstr("a restarted node stays unknown"), Not(HasSubstr("declared"))));
}

TEST_F(Identities, ALifeThatOnePeerLogsIsOwedByAll) {
  const auto by_log = [](const std::string& quirks, const std::string& life_in_gone = "?P<life>") {
    const std::string text = described(quirks);
    return text.substr(0, text.find("identity =")) +
           R"~(members = { jq = '"\(.state) \(.key) \(.where)"', log = '^alive (?P<life>\S+) (\S+)', gone = '^dead ()~" +
           life_in_gone + R"(\S+) (\S+)' })" + '\n';
  };
  EXPECT_EQ(restarted(by_log("")).exit_code, 0);
  EXPECT_THAT(restarted(by_log("shuns={first}")).out, HasSubstr("A restarted node stays unknown"));
}

TEST_F(Identities, AGroupNamedLifeInOnlyOnePatternIsAnOrdinaryGroup) {
  const std::string members = "members = { log = '(?P<life>\\S+) is alive', gone = '(\\S+) is dead' }\n";
  const nlohmann::json result = result_of(server("", members), {"--repeat", "1"});
  EXPECT_EQ(result["verdict"], "pass");
  EXPECT_EQ(result["programs"]["figures"]["mistaken"], 0);
}

TEST_F(Identities, AnOwnPatternOrFilterForTheMembersOfNatsSeesTheRawAnswer) {
  HEARSAY_NEEDS("nats-server");
  for (const char* const own : {R"~(nodes.members.match='"ip": ?"([^"]+)"')~",
                                "nodes.members.jq='.routes[]?.ip'", "nodes.members.json=/routes",
                                R"~(nodes.members.match='"is_configured": \w+,\n\s*"ip": "([^"]+)"')~"}) {
    const Ended ended = hearsay({"run", "nats", "--repeat", "1", "--set", "cluster.nodes=3", "--set", own});
    EXPECT_EQ(ended.exit_code, 0) << own << ended.err;
  }
}

TEST_F(Identities, AFilterGivesAPatternTheBareAddressesOfNats) {
  HEARSAY_NEEDS("nats-server");
  const std::string death = "extends = 'nats'\ncluster.nodes = 3\npublish.versions = 0\n" +
                            fault("death", "kill", "nodes = 2\nat = '1s'") + expect("detection <= 1m");
  const Ended ended = command(
      "run", death,
      {"--repeat=1", "--set=nodes.members.match='^([0-9.]+)$'", "--set=nodes.members.jq=.routes[]?.ip"});
  EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
}

TEST_F(Identities, AFilterThatCannotWorkIsNamed) {
  EXPECT_THAT(restarted(described("", ".[] | (")).err, HasSubstr("is not a filter for jq 1."));
  EXPECT_THAT(restarted(described("", ".members[]")).err, HasSubstr("Cannot index array"));
  EXPECT_THAT(restarted(described("", ".[] | select(.id == 9007199254740993)")).err,
              HasSubstr("Put that in quotes"));
}

TEST_F(Identities, TheErrorOfAFilterIsNeitherACrashNorAPass) {
  const Ended alone = command("run", described("nulls") + fault("death", "kill", "nodes = [1, 2]\nat = '2s'"),
                              {"--repeat", "1"});
  EXPECT_EQ(alone.exit_code, 2) << alone.out;
  EXPECT_THAT(alone.out, HasSubstr("the jq filter of \"members\""));
  const std::string always =
      "invariants.keys = { http = 'GET /members', jq = 'all(.[]; .key)', always = true }\n";
  const Ended cut = command(
      "run", described("nulls") + always + fault("cut", "partition", "between = [0, '*']\nfor = '8s'"),
      {"--repeat", "1"});
  EXPECT_EQ(cut.exit_code, 2) << cut.out;
}

TEST_F(Identities, TheErrorOfAFilterLeavesTimesAndBoundsUnknown) {
  const std::string death = fault("death", "kill", "nodes = [1, 2]\nat = '2s'\nrestart_after = '20s'");
  EXPECT_EQ(
      command("run", described("nulls") + death + expect("detection <= 10s"), {"--repeat", "1"}).exit_code,
      2);
  const std::string bounded =
      "invariants.key = { http = 'GET /id', jq = '.key | startswith(\"k2\") or error', within = '1s' }\n";
  EXPECT_EQ(command("run", described("renews") + bounded + fault("nap", "pause", "nodes = 1\nfor = '100ms'"),
                    {"--repeat", "1"})
                .exit_code,
            2);
}

TEST_F(Identities, OneFalseResultBreaksAnInvariant) {
  const auto with = [&](const std::string& filter) {
    return command("run", described("") + "invariants.all = { http = 'GET /id', jq = '" + filter + "' }\n",
                   {"--repeat", "1"})
        .exit_code;
  };
  EXPECT_EQ(with("true, true"), 0);
  EXPECT_EQ(with("true, false"), 1);
}

TEST_F(Identities, ANodeMayTakeANewOneWithoutARestart) {
  const Ended ended = command("run", described("renews"), {"--repeat", "1", "--set", "run.length=30s"});
  EXPECT_EQ(ended.exit_code, 0) << ended.out;
}

TEST_F(Identities, InitDraftsRequestsForAnApi) {
  EXPECT_THAT(draft_for("--token=open-sesame"),
              AllOf(HasSubstr("\nheaders.Authorization = \"Bearer open-sesame\"\n"),
                    HasSubstr("\nidentity = { http = \"GET /id\", jq = \".key\" }\n"),
                    HasSubstr(R"(jq = '.[] | select(.state == "alive") | .key')"),
                    HasSubstr("\nread = { http = \"GET /items\", jq = \".items[]?\"")));
}

TEST_F(Identities, InitDraftsRequestsForALogInJson) {
  EXPECT_THAT(draft_for("no-api"),
              AllOf(HasSubstr("\nidentity = { log = 'started (\\S+)'"),
                    HasSubstr("\nmembers = { log = 'alive (\\S+)', gone = 'dead (\\S+)', jq = "),
                    HasSubstr("\nread = { log = 'stored (\\d+)', jq = ")));
}

TEST_F(Identities, InitDraftsWholeViews) {
  EXPECT_THAT(draft_for("no-api views"), HasSubstr("\nmembers = { log = 'others: \\[([^\\]]*)', match = "));
}

}  // namespace
}  // namespace hearsay::cli
