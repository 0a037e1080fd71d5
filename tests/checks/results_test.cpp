// Each check ends as held, broken or not judged.

#include <gtest/gtest.h>

#include <functional>
#include <string>
#include <vector>

#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

using history::NodeChange;

/// A server that all checks apply to. It writes versions, or keys.
scenario::Scenario fully_checked(const std::string& workload) {
  scenario::Scenario scenario = written_server(workload, [](scenario::Server& server) {
    server.members = scenario::RequestSpec{.every = kSecond};
    server.agree = scenario::RequestSpec{};
  });
  scenario.programs.checks.parameters = {{"forbid", std::string("panic")}, {"check", std::string("true")}};
  scenario::Fault& fault = scenario.faults.emplace_back();
  fault.name = "fault";
  fault.effect = scenario::Effect::pauses;
  fault.changes_cluster = true;
  fault.window.every = 10 * kSecond;
  return scenario;
}

/// A history up to the end. It has a mistake if `breaks`.
struct Plot {
  std::string figure;
  std::function<void(Written& run, bool breaks)> before_the_end;
  std::function<void(Written& run, bool breaks)> after_the_end = [](Written&, bool) {};
  std::string workload = "versions";
};

void write_again(Written& run, bool breaks) {
  run.add(history::PhaseChange{.at = kMinute, .phase = history::Phase::after, .writers = 3});
  for (NodeId node = 0; node < 3; ++node)
    run.add(history::Operation{
        .function = history::Operation::Function::write,
        .node = node,
        .purpose = history::Purpose::after,
        .result = breaks && node == 1 ? history::Operation::Result::failed : history::Operation::Result::ok});
}

std::vector<Plot> plots() {
  using Slots = std::vector<VersionIndex>;
  return {
      {"missing",
       [](Written& run, bool breaks) {
         run.read_all(2 * kSecond, {run.write(kSecond, 0)});
         if (breaks) run.read(3 * kSecond, 1, {});
       }},
      {"gone",
       [](Written& run, bool breaks) {
         run.write(kSecond, 0);
         run.read_all(2 * kSecond, breaks ? Slots() : Slots{0});
       }},
      {"diverged",
       [](Written& run, bool breaks) {
         run.read_all(2 * kSecond, {run.write(kSecond, 0, 1)});
         if (breaks) run.read(3 * kSecond, 1, {});
       },
       [](Written&, bool) {}, "map"},
      {"undone",
       [](Written& run, bool breaks) {
         run.read_all(2 * kSecond, {run.write(kSecond, 0, 1)});
         run.write(9 * kSecond, 0, 1);
         run.read_all(10 * kSecond, breaks ? Slots{0} : Slots{1});
       },
       [](Written&, bool) {}, "map"},
      {"crashes", [](Written&, bool) {},
       [](Written& run, bool breaks) {
         if (breaks)
           run.add(NodeChange{.at = kMinute,
                              .node = 1,
                              .what = NodeChange::Type::crashed,
                              .exit = ProcessExit::of_wait(1 << 8)});
       }},
      {"forbidden", [](Written&, bool) {},
       [](Written& run, bool breaks) { run.add(history::LogLine{kMinute, 0, breaks ? "panic" : "calm"}); }},
      {"violations",
       [](Written& run, bool breaks) {
         run.add(history::Assertion{kSecond, 0,
                                    breaks
                                        ? R"({"antithesis_assert": {"message": "m", "condition": false}})"
                                        : R"({"antithesis_assert": {"message": "m", "condition": true}})"});
       }},
      {"objections",
       [](Written& run, bool breaks) {
         if (breaks) run.add(metrics::Finding{.metric = "objections"});
       }},
      {"mistaken",
       [](Written& run, bool breaks) {
         for (NodeId pair = breaks ? 2 : 0; pair < 9; ++pair)
           run.add(history::ViewChange{kSecond, pair / 3, pair % 3, true});
       }},
      {"disagreements",
       [](Written& run, bool breaks) {
         for (NodeId node = 0; node < 3; ++node)
           run.add(history::AgreementReply{kSecond, node, {breaks && node == 1 ? "b" : "a"}});
       }},
      {"read_only", [](Written&, bool) {}, write_again},
      {"overdue",
       [](Written& run, bool breaks) {
         run.add(NodeChange{kSecond, 1, NodeChange::Type::leaves});
         run.add(NodeChange{
             .at = 31 * kSecond, .node = 1, .what = NodeChange::Type::killed, .is_overdue = breaks});
       }},
      {"duplicates",
       [](Written& run, bool breaks) {
         for (int i = 0; i < 2; ++i) run.write(kSecond, 0);
         run.read(2 * kSecond, 1, breaks ? Slots{0, 0, 1} : Slots{0, 1});
       }},
      {"stalled",
       [](Written& run, bool breaks) {
         run.add(NodeChange{kSecond, 2, NodeChange::Type::paused});
         run.add(history::Sample{(breaks ? 31 : 3) * kSecond, 1, {run.write(2 * kSecond, 0)}, false});
         run.add(NodeChange{31 * kSecond, 2, NodeChange::Type::resumed});
       },
       [](Written& run, bool) { run.add(history::FaultFreeReference{true, 0, kSecond}); }}};
}

TEST(Results, AFigureIsZeroIfItHeldAndMoreIfItBroke) {
  for (const Plot& plot : plots())
    for (const bool breaks : {false, true}) {
      Written run(fully_checked(plot.workload));
      plot.before_the_end(run, breaks);
      run.conclude();
      plot.after_the_end(run, breaks);
      const metrics::ProgramResult found = run.finish();
      ASSERT_TRUE(found.stats_of(plot.figure)) << plot.figure;
      EXPECT_EQ(found.stats_of(plot.figure).value().sum, breaks ? 1 : 0) << plot.figure;
    }
}

TEST(Results, ARunThatIsBrokenOffJudgesNothingAndSaysWhy) {
  for (const char* workload : {"versions", "map"}) {
    const scenario::Scenario scenario = fully_checked(workload);
    const metrics::ProgramResult found = Written(scenario).finish("the budget is spent");
    for (const Kind& kind : kinds())
      for (const MetricSpec& figure : kind.metrics) {
        EXPECT_FALSE(found.stats_of(figure.name)) << figure.name;
        EXPECT_EQ(found.unevaluated.contains(figure.name), applies(kind, scenario)) << figure.name;
      }
  }
}

TEST(Results, WhatWentWrongOnceCountsAlsoIfTheRunIsBrokenOff) {
  Written run(fully_checked("versions"));
  run.add(history::LogLine{kSecond, 0, "panic"});
  EXPECT_EQ(run.finish("the budget is spent").stats_of("forbidden").value().sum, 1);
}

TEST(Results, ACheckWithNothingToLookAtIsNotJudged) {
  Written run(fully_checked("versions"));
  for (NodeId node = 0; node < 3; ++node) run.add(history::AgreementReply{kSecond, node, {}});
  const metrics::ProgramResult found = run.end();
  for (const char* figure :
       {"gone", "missing", "disagreements", "violations", "read_only", "leaks", "bloat", "stalled"}) {
    EXPECT_FALSE(found.stats_of(figure)) << figure;
    EXPECT_TRUE(found.unevaluated.contains(figure)) << figure;
  }
}

TEST(Results, AComplaintBeginsTheStretchAnew) {
  Written run(written_server());
  run.read_all(2 * kSecond, {run.write(kSecond, 0)});
  run.checks().take_sample(2 * kSecond);
  EXPECT_EQ(run.checks().correct_since(), 2 * kSecond);
  run.read(5 * kSecond, 1, {});
  run.checks().take_sample(5 * kSecond);
  EXPECT_EQ(run.checks().correct_since(), kNever);
  run.read(7 * kSecond, 1, {0});
  run.checks().take_sample(7 * kSecond);
  EXPECT_EQ(run.checks().correct_since(), 7 * kSecond);
  EXPECT_EQ(run.checks().relapses(), 1U);
}

TEST(Results, NoNodeNeedsAVersionThatHasExpired) {
  for (const Tick end : {15 * kSecond, 25 * kSecond}) {
    scenario::Scenario scenario = written_server();
    scenario.programs.expires = 20 * kSecond;
    Written run(scenario);
    run.read_all(2 * kSecond, {run.write(kSecond, 0)});
    run.read_all(end, {});
    run.add(history::InstantEnd{end});
    EXPECT_EQ(run.end(end).stats_of("gone").value().sum, end < 21 * kSecond ? 1 : 0);
  }
}

}  // namespace
}  // namespace hearsay::checks
