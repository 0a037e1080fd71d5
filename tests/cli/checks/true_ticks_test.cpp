// Holds the verdicts on writes against what the nodes of tests/programs/truthful.cpp really hold.

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>

#include <filesystem>
#include <random>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class TrueTicks : public WithServers {
 protected:
  static constexpr int kWrites = 12;
  static constexpr const char* kCut = "{ kind = 'partition', between = [1, '*'], at = '1s', for = '2s' }";
  static constexpr const char* kRestart = "{ kind = 'kill', nodes = 3, at = '4.2s', restart_after = '2s' }";
  static constexpr const char* kWipe =
      "{ kind = 'power-off', nodes = 2, at = '8s', restart_after = '2s', state = 'wipe' }";

  TrueTicks() { std::filesystem::create_symlink(HEARSAY_TRUTHFUL, directory_.path("truthful")); }

  static std::string truthful(const std::string& kind, const std::vector<std::string>& faults,
                              const std::string& more, bool follows_log = false) {
    const bool is_map = kind == "map";
    return fmt::format(
        "cluster.nodes = 4\nclients.quiet = '24s'\npublish = {{ versions = {}, interval = '500ms' }}\n"
        "fault = [{}]\n[nodes]\ncommand = './truthful {} {{address}} {{peer}}'\nport = 7000\nowned = {}\n"
        "write = {{ send = \"put {{{}}} {{version}}\\n\", match = '^ok' }}\n{}read = {}\n{}",
        kWrites, fmt::join(faults, ", "), kind, kind == "owners", is_map ? "key" : "version",
        is_map ? "delete = { send = \"del {key} 0\\n\", match = '^ok' }\n" : "",
        follows_log ? R"({ log = '^stored (\d+)' })"
        : is_map    ? R"({ send = "all\n", match = '^k(\d+)=(\d+)', every = '2s' })"
                    : R"({ send = "all\n", match = '^v(\d+)', every = '2s' })",
        more);
  }

  /// Node 3 counts as a new member for ten seconds, but it misses the same keys without its restart.
  Ended run_diverging(const std::string& more = "", const std::string& heading = "") const {
    return command("run",
                   heading + truthful("map",
                                      {"{ kind = 'kill', nodes = 3, at = '100ms', restart_after = '200ms' }",
                                       "{ kind = 'drop', probability = 1, to = 3, at = '7.2s', for = '2s' }"},
                                      "durable = false\n" + more),
                   {"--set=publish.versions=16", "--set=publish.keys=16", "--repeat=1"});
  }

  static std::string released(const std::string& name) {
    return HEARSAY_SOURCE_DIR "/tests/support/released/" + name;
  }

  Ended check_earlier(const std::vector<std::string>& options) const {
    return command("check", text_of(released("earlier.toml")), options);
  }
};

TEST_F(TrueTicks, AKillDoesNotHideWhatACutHasLost) {
  const Ended ended = command("run", truthful("set", {kCut, kRestart}, "durable = false\n"));
  EXPECT_EQ(ended.exit_code, 1);
  EXPECT_THAT(ended.out, HasSubstr("✗ every node has every write missing == 0 nodes lack 4 writes. For "
                                   "example, node 0 lacks version 2"));
  EXPECT_EQ(command("run", truthful("map", {kCut, kRestart}, "durable = false\n"), {"--set=publish.keys=12"})
                .exit_code,
            1);
}

TEST_F(TrueTicks, ARestartExcusesNoKeyThatAlsoDiffersWithoutIt) {
  const Ended ended = run_diverging();
  EXPECT_EQ(ended.exit_code, 1) << ended.out;
  EXPECT_THAT(ended.out, HasSubstr("✗ all nodes serve the same values"));
}

TEST_F(TrueTicks, AnEntryForNoCatchUpDoesNotAcceptDiverges) {
  const auto knowing = [this](const std::string& signature) {
    return run_diverging("[[expect]]\nabsent = 'crash'\n[[known]]\nwhy = 'later'\nsignature = '" + signature +
                         "'\n")
        .exit_code;
  };
  EXPECT_EQ(knowing("no-catch-up"), 1);
  EXPECT_EQ(knowing("diverges, after a fault"), 0);
}

/// Release 0.11 called this bug "no-catch-up".
TEST_F(TrueTicks, AKeptTestStillFailsOnItsBugUnderAGraverSignature) {
  const std::string heading = "# A regression test for this bug: no-catch-up\n";
  EXPECT_EQ(run_diverging("[[expect]]\nabsent = 'no-catch-up'\nothers = 'warn'\n", heading).exit_code, 1);
  EXPECT_EQ(run_diverging("[[expect]]\nabsent = 'crash'\nothers = 'warn'\n", heading).exit_code, 0);
}

TEST_F(TrueTicks, ACorrectServerThatIsNotDurablePassesIfAllWritesPredateAKill) {
  for (const auto& [kind, figure] : {std::pair("set", "missing"), {"map", "diverged"}}) {
    const nlohmann::json result = result_of(
        truthful(kind, {"{ kind = 'kill', nodes = 3, at = '7s' }"}, "durable = false\n"), {"--repeat=1"});
    EXPECT_EQ(result["verdict"], "pass") << kind << result["expectations"];
    EXPECT_EQ(result["programs"]["figures"][figure], 0) << kind << result["programs"]["not_judged"];
  }
}

/// The repair comes 90 s after the start, long after the deadline of the writes that the cut has lost.
TEST_F(TrueTicks, TheWaitForEarlierWritesAddsNoLateWriteToTheRates) {
  const nlohmann::json result =
      result_of(truthful("set", {kCut, "{ kind = 'kill', nodes = 3, at = '7s' }"},
                         "durable = false\nenv.REPAIR = 90\n" + expect("lost == 0")),
                {"--set=clients.quiet=3m", "--set=cluster.commit=alive", "--set=publish.deadline=5s"});
  EXPECT_EQ(result["verdict"], "pass") << result["expectations"];
  EXPECT_EQ(result["programs"]["figures"]["unrelayed"], 0);
}

/// Without its hub, the cluster also delivers no new write. Only that fails.
TEST_F(TrueTicks, WhatADeadHubTookOnlyWarns) {
  const std::string scenario =
      truthful("set", {"{ kind = 'kill', nodes = 0, at = '6.2s' }"}, "durable = false\nenv.HUB = 1\n");
  EXPECT_EQ(command("run", scenario, {"--repeat=1"}).exit_code, 1);
  const nlohmann::json result = result_of(scenario + expect("undelivered == 0") + "severity = 'warn'\n");
  EXPECT_EQ(result["verdict"], "pass");
  EXPECT_EQ(result["programs"]["figures"]["missing"], 0);
  EXPECT_EQ(result["programs"]["figures"]["unrelayed"], 6);
}

TEST_F(TrueTicks, ALineSaysWhatItHasToleratedOrNotChecked) {
  const Ended polled = command("run", truthful("set", {kRestart}, "durable = false\n" + expect("lost == 0")));
  EXPECT_EQ(polled.exit_code, 0);
  EXPECT_THAT(polled.out,
              AllOf(HasSubstr("(✓) every node has every write missing == 0 nodes lack 12 writes, which is "
                              "tolerated (node 3 lacks write 1)"),
                    HasSubstr("(✓) lost == 0 it is 0; that leaves out 4 writes"),
                    HasSubstr(" ✓ no acknowledged write is lost")));
  const Ended followed = command("run", truthful("set", {kRestart}, "durable = false\n", true));
  EXPECT_THAT(followed.out,
              HasSubstr("missing == 0 this check leaves out 12 writes (node 3 started at 6.2s"));
  EXPECT_THAT(command("run", truthful("set", {kRestart}, "durable = false\nenv.REPAIR = 1\n", true)).out,
              Not(HasSubstr("(✓)")));
}

/// The last write comes before the loss of power, so only the new writes show that node 2 has rejoined.
TEST_F(TrueTicks, ALostDiskNeedsRepair) {
  const Ended ended = command("run", truthful("set", {kWipe}, "env.SAVE = 1\n"));
  EXPECT_EQ(ended.exit_code, 1);
  EXPECT_THAT(ended.out, HasSubstr("nodes lack 12 writes. For example, node 2 lacks version 1"));
  EXPECT_EQ(command("run", truthful("map", {kWipe}, "env.SAVE = 1\n")).exit_code, 1);
  EXPECT_EQ(command("run", truthful("owners", {kWipe}, "env.SAVE = 1\n")).exit_code, 1);
  EXPECT_EQ(
      command("run", truthful("set", {"{ kind = 'join', nodes = 2, at = '100ms' }", kWipe}, "env.SAVE = 1\n"))
          .exit_code,
      1);
  EXPECT_EQ(command("run", truthful("set", {kWipe}, "env = { SAVE = 1, REPAIR = 1 }\n")).exit_code, 0);
}

TEST_F(TrueTicks, AProgramsOwnNumbersRepairNothing_AndTheAdviceTellsThemApart) {
  const std::string scenario =
      truthful("set", {"{ kind = 'drop', probability = '100%', for = '2s' }"}, "env.COUNTS = 1\n");
  const std::vector<std::string> counts = {"--set=publish.versions=4", "--set=clients.quiet=60s"};
  const auto run_with = [&](std::vector<std::string> options) {
    options.append_range(counts);
    return command("run", scenario, options);
  };
  const Ended ambiguous = run_with({R"(--set=nodes.read.match=\d+)"});
  EXPECT_EQ(ambiguous.exit_code, 2);
  EXPECT_THAT(ambiguous.out, AllOf(HasSubstr("showed the number 5"), HasSubstr("send 9000{version}")));
  EXPECT_EQ(run_with({R"(--set=nodes.read.match=9000(\d+))",
                      R"(--set=nodes.write.send="put 9000{version} 9000{version}\n")"})
                .exit_code,
            1);
}

/// The run ends before the program has counted to 21.
TEST_F(TrueTicks, ARunWithLargerNumbersShowsTheNumbersOfASlowProgram) {
  const std::string scenario = text_of(released("counting.toml"));
  const Ended ambiguous = command("run", scenario);
  EXPECT_EQ(ambiguous.exit_code, 2);
  EXPECT_THAT(ambiguous.out, HasSubstr("in a run with larger numbers, node 0 showed the number 1"));
  EXPECT_EQ(command("run", scenario, {"--set=nodes.env={ REPAIR = 1 }"}).exit_code, 0);
}

TEST_F(TrueTicks, AProgramsOwnNumbersAreNoPassBesideABaselineOfRelease011) {
  const Ended unchanged =
      command("check", text_of(released("counting.toml")), {"--baseline=" + released("counting-9.json")});
  EXPECT_EQ(unchanged.exit_code, 2) << unchanged.out;
  EXPECT_THAT(unchanged.out, HasSubstr("Hearsay cannot tell which writes the nodes have"));
}

TEST_F(TrueTicks, WhatRelease011DidNotCheckIsInconclusiveBesideItsBaseline) {
  const Ended unchanged = check_earlier({"--baseline=" + released("earlier-9.json")});
  EXPECT_EQ(unchanged.exit_code, 2) << unchanged.out;
  EXPECT_THAT(unchanged.out, HasSubstr("--update"));
}

TEST_F(TrueTicks, ANewBaselineGuardsTheEarlierWrites) {
  ASSERT_EQ(check_earlier({"--set=nodes.env.REPAIR=1", "--update", "--repeat=24"}).exit_code, 0);
  EXPECT_EQ(check_earlier({"--set=nodes.env.REPAIR=1"}).exit_code, 0);
  const Ended worse = check_earlier({"--details"});
  EXPECT_EQ(worse.exit_code, 1);
  EXPECT_THAT(worse.out, HasSubstr("commit rate 100% 66.67%"));
}

/// What one node served when clients began their last writes, and the writes that it took before.
struct TrueState {
  std::set<std::string> served;
  std::set<std::string> taken;
};

class RandomTicks : public TrueTicks, public ::testing::WithParamInterface<const char*> {
 protected:
  TrueState true_state_of(int node) const {
    TrueState state;
    for (const std::string& line : lines_of(text_of(directory_.path(fmt::format("logs/n{}.log", node))))) {
      std::istringstream words(line);
      std::string word;
      words >> word >> word;
      if (int version = 0; (word == "took" || word == "stored") && words >> version) {
        if (version > kWrites) break;
        if (word == "took") state.taken.insert(fmt::format("v{}", version));
      }
      if (word == "truth") state.served = {std::istream_iterator<std::string>(words), {}};
    }
    return state;
  }

  static bool holds_in_full(const nlohmann::json& result, const std::string& that) {
    return std::ranges::any_of(result["expectations"], [&](const nlohmann::json& each) {
      return each["that"] == that && each["in_full"] == true;
    });
  }
};

TEST_P(RandomTicks, AgreeWithWhatTheNodesHold) {
  const std::string kind = GetParam();
  std::mt19937 random(static_cast<unsigned>(kind.size()));
  const auto one_in = [&random](unsigned count) { return random() % count == 0; };
  std::set<bool> ticks;
  for (int draw = 0; draw < 8; ++draw) {
    const bool repairs = one_in(2);
    const bool is_durable = one_in(2);
    const bool is_cut = !one_in(3);
    const bool comes_back = !one_in(4);
    const bool follows_log = kind == "set" && one_in(3);
    const char* const end = std::array{"kill", "stop", "power-off"}.at(random() % 3);
    const auto at = 3'200 + random() % 5'000;
    std::vector<std::string> faults = {fmt::format("{{ kind = '{}', nodes = 3, at = '{}ms'{} }}", end, at,
                                                   !comes_back ? ""
                                                   : one_in(2) ? ", restart_after = '1s'"
                                                               : ", restart_after = '3s', state = 'wipe'")};
    if (is_cut) faults.emplace_back(kCut);
    const std::string scenario =
        truthful(kind, faults,
                 fmt::format("logs = 'logs'\ndurable = {}\n{}{}", is_durable,
                             repairs ? "env.REPAIR = 1\n" : "", is_durable ? "env.SAVE = 1\n" : ""),
                 follows_log);
    SCOPED_TRACE(scenario);
    const nlohmann::json result = result_of(scenario, {"--repeat=1", fmt::format("--seed={}", draw)});

    std::set<std::set<std::string>> states;
    std::set<std::string> taken;
    std::set<std::string> kept;
    for (int node = 0; node < 4; ++node) {
      const TrueState state = true_state_of(node);
      taken.insert_range(state.taken);
      if (node == 3 && !comes_back) continue;
      states.insert(state.served);
      kept.insert_range(state.served);
    }
    const bool is_ticked = holds_in_full(result, kind == "map" ? "converged" : "missing == 0");
    const bool has_all = kind == "map" || kept == taken;
    const bool is_complete = states.size() == 1 && has_all;
    ticks.insert(is_ticked);
    EXPECT_TRUE(is_ticked ? is_complete : !is_complete || follows_log) << result["expectations"];
    EXPECT_TRUE(has_all || !holds_in_full(result, "gone == 0"));
    EXPECT_TRUE(!repairs || result["verdict"] == "pass") << result["expectations"];
    // Node 1 has stayed up, and the cut has ended before node 3 went down.
    EXPECT_TRUE(repairs || !is_cut || kind == "map" || result["verdict"] == "fail");
  }
  EXPECT_EQ(ticks.size(), 2U) << "the draws must have runs with a plain tick, and runs without";
}

INSTANTIATE_TEST_SUITE_P(All, RandomTicks, ::testing::Values("set", "map", "owners"));

}  // namespace
}  // namespace hearsay::cli
