// What Hearsay adds to a compose file, with scripted runs.

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <utime.h>

#include <functional>
#include <string>

#include "discovery/completion.hpp"
#include "discovery/drafted_requests.hpp"
#include "runner/load.hpp"
#include "scenario/compose/compose.hpp"
#include "scenario/groups.hpp"
#include "scenario/mount_date.hpp"
#include "scenario/toml.hpp"
#include "scenario/written.hpp"
#include "search/list.hpp"
#include "tests/cli/process.hpp"
#include "tests/support/scripted_runner.hpp"
#include "verdict/caveats.hpp"

namespace hearsay::discovery {
namespace {

using scenario::RequestSpec;
using scenario::Scenario;
using scenario::Server;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

class Recognition : public ::testing::Test {
 protected:
  /// Nodes 0 to 2 run the program, and node 3 is a side service. `more` continues the description.
  Scenario completed(const std::string& program, const std::string& more = "") {
    const std::string yaml = "services:\n  a: &it { image: it, " + keys_ +
                             " }\n  b: *it\n  c: *it\n  web: { image: it }\n" + networks_;
    scenario::Table tree = scenario::compose::description_of({yaml, "compose.yaml", {}}, {}).tree;
    scenario::merge(tree, scenario::parse_toml(more, "it.toml"));
    ScriptedRunner runner([&](const Scenario& run) {
      metrics::Outcome outcome = outcome_with(run);
      for (NodeId node = 0; node < run.cluster.nodes; ++node) {
        auto& service = outcome.programs->traffic.services.emplace_back(
            metrics::ProgramResult::Service{.senders = senders_.at(node),
                                            .program = node < servers_ ? program : other_program_,
                                            .tcp = ports_.at(node)});
        for (const auto& [name, ask] : scenario::server_of(run.programs, node).invariants)
          if (ask.text.starts_with("CONFIG GET") ? ask.text.starts_with("CONFIG GET " + bad_setting_)
                                                 : answers_(run, node, ask))
            service.answers[name] = "master0:name=shop,status=ok";
      }
      judge_(*run.programs.server, outcome);
      return outcome;
    });
    const Scenario read = runner::load_text(scenario::to_toml(tree), "it", {});
    scenario::merge(tree, scenario::parse_toml(needing_requests_, "it.toml"));
    done_ = complete(runner, {tree}, read, [](NodeId, const std::string&) { return true; });
    return runner::load_text(scenario::to_toml(done_.tree), "it", {});
  }

  static const Server& on(const Scenario& it, NodeId node) { return scenario::server_of(it.programs, node); }
  static verdict::Verdict verdict_of(const Scenario& it) {
    return verdict::evaluate(it, outcome_with(it)).verdict;
  }

  std::string keys_ = "command: serve";
  std::string networks_;
  std::string needing_requests_;  // These keys are valid only in the completed description.
  std::string bad_setting_ = "none";
  std::string other_program_ = "web";
  NodeId servers_ = 3;
  std::vector<std::set<NodeId>> senders_ = {{1}, {0}, {0}, {0}};
  std::vector<std::set<std::uint16_t>> ports_ = {{6379}, {6379}, {6379}, {80}};
  std::function<bool(const Scenario&, NodeId, const RequestSpec&)> answers_ =
      [](const Scenario&, NodeId, const RequestSpec&) { return true; };
  std::function<void(const Server&, metrics::Outcome&)> judge_ = [](const Server&, metrics::Outcome&) {};
  CompletedDescription done_;
};

TEST_F(Recognition, FindsThePortAndThePasswordOfEachNode_AndFaultsAimAtThoseNodes) {
  keys_ = "command: redis-server --requirepass abc";
  ports_ = {{22, 7000}, {22, 7001}, {22, 7002}, {80}};
  answers_ = [](const Scenario& run, NodeId node, const RequestSpec& ask) {
    return ask.port >= 7000 && on(run, node).login &&
           scenario::values_of(run.programs, node).at("password") == "abc";
  };
  const Scenario it = completed("redis-server");
  EXPECT_EQ(on(it, 2).port, 7002);
  EXPECT_TRUE(on(it, 2).login && on(it, 2).members && on(it, 2).read);
  EXPECT_TRUE(on(it, 2).actions.contains("meet"));
  EXPECT_FALSE(on(it, 2).actions.contains("move-slot"));
  EXPECT_THAT(scenario::targets_among(it.programs, 4), ElementsAre(0, 1, 2));
}

TEST_F(Recognition, SavesThePasswordOfAMountedFileAsAReference) {
  const cli::Folder directory;
  keys_ = "command: serve, volumes: ['" +
          directory.write("it.conf", "# requirepass other\nrequirepass plum-and-pear\n") + ":/it.conf']";
  answers_ = [](const Scenario& run, NodeId node, const RequestSpec&) {
    return on(run, node).login.has_value();
  };
  const Scenario it = completed("redis-server");
  EXPECT_EQ(scenario::values_of(it.programs, 2).at("password"), "plum-and-pear");
  EXPECT_THAT(scenario::to_toml(*it.written), ::testing::Not(HasSubstr("plum")));
}

TEST_F(Recognition, FindsAPasswordBehindAVariable_AndTheBuildOfAServiceThatDoesNotRun) {
  keys_ = "command: sh -c 'redis-server --requirepass $$PW', environment: [PW=abc]";
  networks_ = "  maker: { image: 'it:latest', build: app, profiles: [never] }";
  answers_ = [](const Scenario& run, NodeId node, const RequestSpec&) {
    return on(run, node).login.has_value();
  };
  const Scenario it = completed("redis-server");
  EXPECT_EQ(scenario::values_of(it.programs, 0).at("password"), "abc");
  EXPECT_EQ(on(it, 0).container->build.value().context, "app");
}

TEST_F(Recognition, WaitsForAServerThatAcceptsItsPasswordOnlyLate) {
  keys_ = "command: redis-server --requirepass abc";
  answers_ = [](const Scenario& run, NodeId node, const RequestSpec&) {
    return on(run, node).login && run.run.length >= 30 * kSecond;
  };
  const Scenario it = completed("redis-server");
  EXPECT_TRUE(on(it, 0).login && on(it, 0).members);
}

TEST_F(Recognition, TellsNodesToMeetOnlyIfTheyDoNotByThemselves) {
  EXPECT_FALSE(on(completed("redis-server"), 0).setup);
  judge_ = [](const Server& asked, metrics::Outcome&) {
    if (asked.members && !asked.setup) throw CannotRun("no cluster");
  };
  const Scenario it = completed("redis-server");
  EXPECT_THAT(on(it, 1).setup.value().text, HasSubstr("CLUSTER MEET"));
  EXPECT_TRUE(on(it, 1).members && on(it, 1).read);
}

TEST_F(Recognition, DoesNotFinishTheWorkOfAJob) {
  judge_ = [](const Server& asked, metrics::Outcome& outcome) {
    outcome.programs->traffic.services.back().has_finished = true;
    if (asked.members && !asked.setup) throw CannotRun("no cluster");
  };
  EXPECT_FALSE(on(completed("redis-server"), 0).setup);
}

TEST_F(Recognition, KeepsMembersThatNeverMeet) {
  judge_ = [](const Server& asked, metrics::Outcome&) {
    if (asked.members) throw CannotRun("no cluster");
  };
  EXPECT_TRUE(on(completed("redis-server"), 0).members);
  EXPECT_EQ(done_.refusal, "");
}

TEST_F(Recognition, BlamesTheMissingNodeIfAScenarioNeedsWrites) {
  judge_ = [](const Server& asked, metrics::Outcome&) {
    if (asked.members) throw CannotRun("node 2 is missing");
  };
  needing_requests_ = "publish.versions = 3";
  EXPECT_THROW(completed("redis-server"), InputError);
  EXPECT_EQ(done_.refusal, "node 2 is missing");
}

TEST_F(Recognition, KeepsACheckWithAWrongAnswer_ButNoneThatSeesNothing) {
  judge_ = [](const Server& asked, metrics::Outcome& outcome) {
    if (asked.read) throw CannotRun("no read showed any write");
    if (asked.agree) add_finding(outcome, "crashes", {.text = "no answer", .kind = {"unanswered"}});
  };
  const Scenario it = completed("redis-server");
  EXPECT_TRUE(on(it, 0).agree);
  EXPECT_FALSE(on(it, 0).read);
}

TEST_F(Recognition, AServerThatAnswersNothingIsNoPass_AndAnUnknownOneNeedsAHealthcheck) {
  answers_ = [](const Scenario&, NodeId, const RequestSpec&) { return false; };
  const Scenario known = completed("redis-server");
  EXPECT_EQ(verdict::evaluate(known, outcome_with(known)).reasons.size(), 1U);
  EXPECT_EQ(verdict_of(known), verdict::Verdict::inconclusive);
  EXPECT_EQ(verdict_of(completed("mine")), verdict::Verdict::inconclusive);
  keys_ = "healthcheck: { test: [CMD, 'true'] }";
  EXPECT_NE(verdict::why_nothing_is_checked(completed("redis-server")), std::nullopt);
  const Scenario unknown = completed("mine");
  EXPECT_TRUE(verdict::evaluate(unknown, outcome_with(unknown)).reasons.empty());
  EXPECT_EQ(verdict::caveats_of_nodes(unknown).size(), 1U);
}

TEST_F(Recognition, OwnServicesThatGossipGetFaultsBesideAKnownServer) {
  servers_ = 2;
  senders_ = {{1}, {0}, {3}, {2}};
  const Scenario it = completed("redis-server");
  EXPECT_THAT(done_.caveats, ::testing::Contains(HasSubstr("of c, web")));
  const auto step_of = [&](const char* test, std::uint64_t seed) {
    return search::test_named(test, search::program_of(it), seed).test.toml();
  };
  EXPECT_THAT(step_of("dead machine", 1), HasSubstr("nodes = [1, 3]"));
  for (std::uint64_t seed = 1; seed < 9; ++seed)
    EXPECT_THAT(step_of("partition", seed), ::testing::ContainsRegex(R"(between = ..?"?[01][,. ]+[23])"));
}

TEST_F(Recognition, TwoCachesThatNeverTalkAreNoCluster) {
  servers_ = 2;
  senders_ = {{2}, {3}, {3}, {2}};
  answers_ = [](const Scenario&, NodeId, const RequestSpec&) { return false; };
  const Scenario it = completed("redis-server");
  EXPECT_THAT(verdict::why_nothing_is_checked(it).value_or(""),
              ::testing::Not(HasSubstr("the containers run")));
  EXPECT_THAT(scenario::targets_among(it.programs, 4), ElementsAre(2, 3));
}

TEST_F(Recognition, ConsulKeepsAWriteThatFails_AndNeedsAQuorumOfItsServers) {
  answers_ = [](const Scenario&, NodeId node, const RequestSpec& ask) { return node < 2 || ask.jq.empty(); };
  judge_ = [](const Server& asked, metrics::Outcome&) {
    if (asked.write) throw WritesFail("no leader");
  };
  const Scenario it = completed("consul");
  EXPECT_TRUE(on(it, 0).write);
  const scenario::Selector voters = on(it, 2).invariants.at("leader").needs_quorum.value();
  EXPECT_TRUE(scenario::selects(voters, 1) && !scenario::selects(voters, 2));
}

TEST_F(Recognition, TellsSentinelsFromTheirRedis) {
  answers_ = [](const Scenario&, NodeId node, const RequestSpec& ask) {
    return node > 0 && ask.text.starts_with("INFO sentinel");
  };
  const Scenario it = completed("redis-server");
  EXPECT_FALSE(on(it, 0).is_member);
  EXPECT_THAT(on(it, 1).members.value().text, HasSubstr("SENTINEL"));
  EXPECT_EQ(scenario::values_of(it.programs, 1).at("primary"), "shop");
  EXPECT_THAT(scenario::targets_among(it.programs, 4), ElementsAre(0, 1, 2));
}

TEST_F(Recognition, AsksOnlyTheNodesOfNatsThatHaveMonitoring) {
  ports_ = {{4222, 8333}, {4222}, {4222}, {80}};
  answers_ = [](const Scenario&, NodeId, const RequestSpec& ask) {
    return ask.port == (ask.form == RequestSpec::Form::http ? 8333 : 4222);
  };
  const Scenario it = completed("nats-server");
  EXPECT_EQ(on(it, 0).members.value().port, 8333);
  EXPECT_FALSE(on(it, 1).members);
  EXPECT_TRUE(on(it, 1).is_member && on(it, 1).read);
}

TEST_F(Recognition, TakesTheDateAndTheSubnetOfTheProject_ButNotForATestOfRelease07) {
  const cli::Folder directory;
  const std::string file = directory.write("cert", "");
  const utimbuf issued = {1'800'000'001, 1'800'000'001};
  ASSERT_EQ(utime(file.c_str(), &issued), 0);
  keys_ = "volumes: ['" + file + ":/cert']";
  networks_ = "name: shop\nnetworks: { default: { ipam: { config: [{ subnet: 173.17.0.0/24 }] } } }";
  const Scenario now = completed("mine");
  EXPECT_EQ(now.programs.date, 1'800'003'600);
  EXPECT_EQ(runner::load_text(scenario::to_toml(*now.written), "saved", {}).programs.date, now.programs.date);
  EXPECT_EQ(scenario::without_date_of_mounts(*now.written).table_at("nodes").find("date"), nullptr);
  EXPECT_EQ(now.programs.subnet->first + now.programs.subnet->skipped, 0xAD110001);
  EXPECT_TRUE(now.programs.names.contains("b.shop_default"));
  EXPECT_EQ(completed("mine", "nodes.subnet = '10.0.0.0/24'").programs.subnet->skipped, 0U);

  const Scenario old = completed("mine", "run.exact_seed = 1");
  EXPECT_FALSE(old.programs.date);
  EXPECT_EQ(old.programs.subnet->first + old.programs.subnet->skipped, 0xAC120000);
}

TEST_F(Recognition, ASmallSubnetCounts_ButHasNoNewAddresses) {
  networks_ = "networks: { default: { ipam: { config: [{ subnet: 10.0.0.0/29 }] } } }";
  const Scenario it = completed("mine");
  EXPECT_EQ(it.programs.subnet->first + it.programs.subnet->skipped, 0x0A000001U);
  EXPECT_FALSE(scenario::has_spare_addresses(it.programs, it.cluster.nodes));
}

TEST_F(Recognition, NamesASettingThatLocksClientsOut) {
  bad_setting_ = "cluster-announce";
  completed("redis-server");
  EXPECT_THAT(done_.caveats, ::testing::Contains(HasSubstr("Redis announces localhost")));
  EXPECT_EQ(done_.refusal, "");
  bad_setting_ = "protected-mode";
  completed("redis-server");
  EXPECT_THAT(done_.refusal, HasSubstr("a: Redis runs in protected mode"));
}

TEST_F(Recognition, ASecondKnownServerGetsItsInvariants) {
  networks_ = "  web2: { image: it }";
  other_program_ = "consul";
  senders_ = {{1}, {0}, {0}, {4}, {3}};
  ports_ = {{6379}, {6379}, {6379}, {8500}, {8500}};
  const Scenario it = completed("redis-server");
  EXPECT_TRUE(on(it, 0).members && on(it, 4).invariants.contains("leader"));
  EXPECT_FALSE(on(it, 4).is_member);
}

TEST_F(Recognition, ADraftHasNoGuessThatFailed) {
  const auto fails = [](const DraftedRequests&, std::string_view) { return TrialResult{"refused"}; };
  const DraftedRequests drafted = tried_requests({}, {.tcp = {80}, .http = {80}}, 80, fails, false);
  const std::string draft = "[nodes]\ncommand = 'it'\nport = 80\n" + drafted.versions + drafted.members;
  EXPECT_THROW(runner::load_text(draft, "it", {}), InputError);
  EXPECT_FALSE(runner::load_text(draft + "agree = { http = 'GET /' }", "it", {}).programs.server->write);
}

}  // namespace
}  // namespace hearsay::discovery
