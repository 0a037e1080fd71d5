// What `hearsay try` does after a failure, with servers that a script stands for.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "report/search/result.hpp"
#include "runner/load.hpp"
#include "tests/search/searching.hpp"

namespace hearsay::search {
namespace {

class AfterAFailure : public Searching {
 protected:
  using Outcome = metrics::Outcome;
  using Scenario = scenario::Scenario;

  AfterAFailure() {
    plan_ = {.program = program_of(runner::load_text("[nodes]\ncommand = 'it'\nport = 80\nwrite = { run = "
                                                     "'put {version}' }\nread = { log = 'got (.+)' }",
                                                     "it", {})),
             .rounds = 12};
  }

  static bool has(const Scenario& scenario, const char* kind) {
    return std::ranges::contains(scenario.faults, kind, &scenario::Fault::kind);
  }
  static bool is_candidate(const Scenario& scenario) { return !scenario.plan.limits.wanted.empty(); }

  static void crash(Outcome& outcome, const char* mark, const char* kind = "crash") {
    add_finding(outcome, "crashes",
                {.text = "it ended",
                 .kind = {kind, ""},
                 .node = 1,
                 .scope = {{metrics::Symptom::crash}},
                 .mark = mark,
                 .frame = ""});
  }

  /// A partition crashes a node. So does a cluster of two, which only the minimizer tries.
  static Outcome with_a_hidden_crash(const Scenario& scenario) {
    Outcome outcome = outcome_with(scenario);
    if (scenario.cluster.nodes == 2)
      crash(outcome, "pair");
    else if (has(scenario, "partition"))
      crash(outcome, "split");
    return outcome;
  }

  static std::vector<std::string> failures_in(const Searched& searched) {
    std::vector<std::string> all;
    for (const record::Bug& bug : searched.summary.bugs)
      if (bug.is_new()) all.push_back(bug.reproducer.signature);
    return all;
  }

  void shrinks(double share) override { shares_.push_back(share); }

  std::vector<double> shares_;
};

TEST_F(AfterAFailure, NoOtherTestHasItsFaults) {
  const Searched searched = tried(
      [](const Scenario& scenario) { return outcome_with(scenario, has(scenario, "partition") ? 1 : 0); });
  for (const Scenario& each : started_)
    EXPECT_TRUE(each.name == "partition" || !has(each, "partition")) << each.name;
  EXPECT_TRUE(std::ranges::contains(started_, "loss", &Scenario::name));
  EXPECT_THAT(searched.example().timeline, ::testing::Not(::testing::IsEmpty()));
  EXPECT_FALSE(searched.example().may_shrink);
  EXPECT_THAT(shares_, ::testing::Contains(::testing::Gt(0.5)));
}

TEST_F(AfterAFailure, ASearchThatKeepsGoingShrinksItAtOnce) {
  plan_.keeps_going = true;
  EXPECT_EQ(tried(with_a_hidden_crash).rounds(), 12U);
  EXPECT_TRUE(is_candidate(std::ranges::find(started_, "partition", &Scenario::name)[1]));
}

TEST_F(AfterAFailure, ShrinkingLeavesTheTestsTheirShare) {
  plan_.keeps_going = true;
  const Searched searched = tried([](const Scenario& scenario) {
    Outcome outcome = outcome_with(scenario);
    if (is_candidate(scenario)) outcome.programs->work = 1'000'000;
    if (has(scenario, "partition")) crash(outcome, "split");
    if (has(scenario, "drop")) crash(outcome, "loss");
    return outcome;
  });
  const auto second = std::ranges::find_if(started_, [&](const Scenario& each) {
    return each.plan.limits.wanted == searched.failures.at(1).bug.name;
  });
  EXPECT_GT(second, std::ranges::find(started_, "flapping", &Scenario::name));
  for (const std::size_t i : {0U, 1U}) {
    EXPECT_TRUE(searched.failures[i].smallest.has_value());
    EXPECT_FALSE(searched.example(i).may_shrink);  // One step needs fewer than the least candidates.
  }
}

TEST_F(AfterAFailure, ShrinkingSaysThatItsBudgetRanOut) {
  plan_.only = {"search"};
  plan_.rounds = 9;
  const Searched searched = tried([](const Scenario& scenario) {
    Outcome outcome = outcome_with(scenario);
    if (is_candidate(scenario))
      outcome.programs->work = 1'000'000;
    else if (scenario.faults.size() > 12)
      crash(outcome, "many");
    return outcome;
  });
  EXPECT_TRUE(searched.failures.at(0).smallest.value().may_shrink);
  EXPECT_TRUE(searched.example().may_shrink);
}

TEST_F(AfterAFailure, AnotherOneThatTheMinimizerMeetsIsReported) {
  const Searched plain = tried(with_a_hidden_crash);
  EXPECT_THAT(failures_in(plain), ::testing::ElementsAre("crash: split", "crash: pair"));
  plan_.keeps_going = true;
  const Searched all = tried(with_a_hidden_crash);
  EXPECT_EQ(all.example(1).test, kShrinking);
  EXPECT_THAT(all.failures.at(1).smallest.value().steps, ::testing::IsEmpty());
}

TEST_F(AfterAFailure, WhatOnlyACandidateShowsIsNoFailure) {
  const Searched searched = tried([](const Scenario& scenario) {
    Outcome outcome = outcome_with(scenario);
    if (has(scenario, "partition")) crash(outcome, "split");
    if (is_candidate(scenario)) crash(outcome, "haste");
    return outcome;
  });
  EXPECT_THAT(failures_in(searched), ::testing::ElementsAre("crash: split"));
}

TEST_F(AfterAFailure, ALossInTooSmallAClusterOnlyWarns) {
  const Searched searched = tried([](const Scenario& scenario) {
    Outcome outcome = outcome_with(scenario, scenario.cluster.nodes == 2 ? 1 : 0);
    if (scenario.cluster.nodes > 2 && has(scenario, "partition")) crash(outcome, "split");
    return outcome;
  });
  EXPECT_THAT(failures_in(searched), ::testing::ElementsAre("crash: split"));
  EXPECT_THAT(lines_, ::testing::Contains(::testing::StartsWith("! shrinking: with 2 nodes")));
}

TEST_F(AfterAFailure, AHangIsConfirmedOnOneNode) {
  const Searched searched = tried([](const Scenario& scenario) {
    Outcome outcome = outcome_with(scenario);
    if (has(scenario, "partition")) crash(outcome, "loop", "hang");
    return outcome;
  });
  EXPECT_THAT(failures_in(searched), ::testing::ElementsAre("hang: loop"));
  const auto waits_for = [this](NodeId node) {
    return std::ranges::count_if(started_, [node](const Scenario& each) {
      return each.plan.bound_of_hang(node, each.programs.hangs_after) == each.programs.hangs_after;
    });
  };
  EXPECT_EQ(waits_for(0), 0);
  EXPECT_EQ(waits_for(1), 2) << "before the verdict, and for the smallest run";
}

TEST_F(AfterAFailure, ALongComputationIsNoHang) {
  const Searched searched = tried([](const Scenario& scenario) {
    Outcome outcome = outcome_with(scenario);
    if (has(scenario, "partition") &&
        scenario.plan.bound_of_hang(1, scenario.programs.hangs_after) < 5 * kSecond)
      crash(outcome, "work", "hang");
    return outcome;
  });
  EXPECT_THAT(failures_in(searched), ::testing::IsEmpty());
  EXPECT_EQ(searched.rounds(), 12U);
  EXPECT_FALSE(started_.back().plan.limits.has_short_hangs);
}

TEST_F(AfterAFailure, OnlyTheSmallestRunNamesTheCauseOfAGeneratedOne) {
  const Searched searched = tried([](const Scenario& scenario) {
    Outcome outcome = outcome_with(scenario, scenario.name == kSearch && !scenario.faults.empty() ? 1 : 0);
    for (metrics::Finding& finding : outcome.programs->findings) {
      finding.text = "a fault took it";
      finding.has_untested_attribution =
          scenario.plan.limits.follow_up_level < scenario::FollowUpLevel::causes;
    }
    return outcome;
  });
  EXPECT_THAT(lines_, ::testing::Contains(::testing::AllOf(::testing::StartsWith("x search"),
                                                           ::testing::EndsWith("node 0 lacks write 1"))));
  EXPECT_EQ(searched.example().text, "a fault took it");
}

/// Node `about` is missed by node `by`.
void add_split(metrics::Outcome& outcome, NodeId about, NodeId by, const char* mark) {
  add_finding(outcome, "mistaken",
              {.text = "they stay apart",
               .kind = {"never-merges", ""},
               .node = by,
               .scope = {{metrics::Symptom::peer_view}, {{about}, {by}}},
               .mark = mark});
}

class OneBug : public AfterAFailure {
 protected:
  OneBug() {
    plan_ = {.program = program_of(runner::load_text("[nodes]\ncommand = 'it'\nport = 80\nwrite = { run = "
                                                     "'put {version}' }\nread = { log = 'got (.+)' }\n"
                                                     "members = { log = 'up (.+)', gone = 'down (.+)' }",
                                                     "it", {})),
             .rounds = 0,
             .keeps_going = true,
             .only = {"partition", "frozen node", "flapping"}};
  }

  static std::map<std::string, std::string> leaders_in(const Searched& searched) {
    std::map<std::string, std::string> all;
    for (const record::Bug& bug : searched.summary.bugs)
      if (bug.is_new()) all[bug.reproducer.signature] = bug.reproducer.same_as;
    return all;
  }
};

TEST_F(OneBug, HasBothSidesOfItsSplit) {
  const Searched searched = tried([](const Scenario& scenario) {
    Outcome outcome = outcome_with(scenario);
    if (has(scenario, "partition")) add_split(outcome, 0, 1, "left"), add_split(outcome, 1, 0, "right");
    return outcome;
  });
  EXPECT_EQ(leaders_in(searched),
            (std::map<std::string, std::string>{
                {"never-merges: left (with partition)", ""},
                {"never-merges: right (with partition)", "never-merges: left (with partition)"}}));

  const record::Nights nights = {{{searched.record}}};
  EXPECT_THAT(report::to_html(nights, record::histories_of(nights), ""),
              ::testing::ContainsRegex(">also<td><code>never-merges: right[^\n]*A further symptom of "
                                       "<code>never-merges: left"));
}

TEST_F(OneBug, HasASymptomThatShrinksToTheSameRun_ButNoneThatNeedsLess) {
  for (const Duration to_lose : {20 * kSecond, kSecond}) {
    const Searched searched = tried([=](const Scenario& scenario) {
      const Duration cut = has(scenario, "partition") ? scenario.faults.front().window.length : 0;
      Outcome outcome = outcome_with(scenario, cut >= to_lose && scenario.publish.versions > 0 ? 1 : 0);
      if (cut >= 20 * kSecond && scenario.publish.versions > 0) add_split(outcome, 0, 1, "left");
      return outcome;
    });
    EXPECT_EQ(leaders_in(searched).size(), 2U);
    EXPECT_EQ(std::ranges::count_if(searched.summary.bugs, &record::Bug::is_distinct),
              to_lose == kSecond ? 2 : 1);
  }
}

TEST_F(OneBug, HasAPauseThatAPartitionCanReplace) {
  const Searched searched = tried([](const Scenario& scenario) {
    Outcome outcome = outcome_with(scenario);
    if (has(scenario, "partition") || has(scenario, "pause")) add_split(outcome, 0, 1, "left");
    return outcome;
  });
  EXPECT_EQ(leaders_in(searched),
            (std::map<std::string, std::string>{
                {"never-merges: left (with partition)", ""},
                {"never-merges: left (with pause)", "never-merges: left (with partition)"}}));
}

TEST_F(OneBug, HasOneBudget_EvenIfTheMinimizerMustBeginAgain) {
  constexpr std::uint64_t kOfCandidate = 30'000;
  plan_.only = {"partition"};
  std::uint64_t work = 0;
  const Searched searched = tried([&](const Scenario& scenario) {
    Outcome outcome = outcome_with(scenario);
    if (is_candidate(scenario)) work += outcome.programs->work = kOfCandidate;
    // Time mends each smaller run.
    if (has(scenario, "partition") && (is_candidate(scenario) || scenario.publish.versions == 20))
      add_split(outcome, 0, 1, "left");
    return outcome;
  });
  EXPECT_GT(work, 0U);
  EXPECT_LE(work, (kMinCandidates + 1) * kOfCandidate);
  EXPECT_FALSE(searched.example().timeline.empty());
}

TEST_F(OneBug, ShrinksEvenIfOneCandidateSpendsTheBudget) {
  plan_.only = {"mixed faults"};
  const Searched searched = tried([&](const Scenario& scenario) {
    Outcome outcome = outcome_with(scenario);
    if (is_candidate(scenario)) outcome.programs->work = kShrinkBudget;
    if (!scenario.faults.empty()) add_split(outcome, 0, 1, "left");
    return outcome;
  });
  EXPECT_EQ(searched.failures.at(0).smallest.value().test.steps.size(), 1U);
}

TEST_F(OneBug, AfterAShortRoundOnlyACrashNeedsNoConfirmation) {
  plan_.only = {"search"};
  plan_.rounds = 1;
  const Searched searched = tried([&](const Scenario& scenario) {
    Outcome outcome = outcome_with(scenario);
    if (scenario.plan.limits.name != "generated") return outcome;
    outcome.programs->waits.has_short_round = true;
    add_split(outcome, 0, 1, "left");
    add_finding(outcome, "crashes", {.text = "it crashed", .kind = {"crash"}, .node = 2});
    return outcome;
  });
  ASSERT_EQ(searched.failures.size(), 1U);
  EXPECT_EQ(searched.failures.front().bug.name, "crash");
}

TEST_F(OneBug, AWarningKnowsHowUrgentItIs) {
  const Searched searched = tried([](const Scenario& scenario) {
    Outcome outcome = outcome_with(scenario);
    outcome.programs->add("", {.text = "late", .kind = {"late"}, .request = "sync"});
    outcome.programs->add("", {.text = "odd", .kind = {"odd"}});
    outcome.programs->add("",
                          {.text = "moved", .kind = {"moved"}, .tolerated = metrics::Finding::Tolerated()});
    return outcome;
  });
  using Urgency = record::Reproducer::Urgency;
  EXPECT_EQ(searched.summary.warning("late")->reproducer.urgency, Urgency::broken);
  EXPECT_EQ(searched.summary.warning("odd")->reproducer.urgency, Urgency::usual);
  EXPECT_EQ(searched.summary.warning("moved")->reproducer.urgency, Urgency::expected);
}

}  // namespace
}  // namespace hearsay::search
