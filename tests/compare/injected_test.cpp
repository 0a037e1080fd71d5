// A result says how each fault was understood, and how much all faults have dropped.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <rapidcheck/gtest.h>

#include <nlohmann/json.hpp>

#include "faults/wording.hpp"
#include "report/chart/chart.hpp"
#include "report/compare/comparison.hpp"
#include "report/loss_words.hpp"
#include "runner/load.hpp"
#include "runner/local.hpp"
#include "tests/report/formats.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::report {
namespace {

using ::testing::HasSubstr;

scenario::Scenario six_nodes_with(const std::string& faults, const std::vector<std::string>& settings = {}) {
  return runner::load_text(
      "world = 'sim'\ncluster.nodes = 6\ngossip.interval = '10ms'\npublish = { versions = 10, interval = "
      "'1s' }\n"
      "fault = [" +
          faults + "]\n",
      "it.toml", settings);
}

Result simulated(const scenario::Scenario& scenario, metrics::EventSink* events = nullptr) {
  runner::LocalRunner local(1);
  const metrics::Outcome outcome = runner::run_once(local, scenario, events);
  return {scenario, outcome, verdict::evaluate(scenario, outcome)};
}

TEST(Injected, EachFaultIsToldAsItWasUnderstood) {
  const std::pair<std::string, std::string> cases[] = {
      {"kind = 'drop', probability = 0.3", "During the whole run: drop 30% of the messages."},
      {"kind = 'drop', probability = 1, from = 'initiator', to = '0..4', at = '1s..2s', for = '3s'",
       "At 1s..2s: drop 100% of the messages from the initiator to nodes 0..4 for 3s."},
      {"kind = 'kill', nodes = 2, at = '1s'", "At 1s: kill node 2, permanently."},
      {"kind = 'kill', nodes = { share = '50%' }, at = '1s', restart_after = '2s'",
       "At 1s: kill 3 random nodes. Start again after 2s, with an empty state."},
      {"kind = 'partition', between = [[[0], [1]], [[2], [3]]], at = '1s'",
       "From 1s to the end: cut the network between node 0 and node 1, and between node 2 and node 3. These "
       "links alone do not split the cluster."},
      {"kind = 'kill', nodes = 1, at = '1s', every = '1s', limit = 2, restart_after = '10ms'",
       "At 1s: kill node 1, every 1s, for at most 2 hits. Start again after 10ms, with an empty state."},
      {"kind = 'churn', nodes = '0..4', rate = '2/s'",
       "During the whole run: kill and restart random nodes out of nodes 0..4. Start again after 1s, with an "
       "empty state (rate = 2/s)."},
      {"kind = 'partition', between = ['initiator', '*']",
       "During the whole run: cut the network between the initiator on one side and nodes 0..5 on the "
       "other."},
      {"kind = 'partition', between = [{ count = 4 }, { count = 4 }]",
       "During the whole run: cut the network between 4 random nodes on one side and 2 random nodes on the "
       "other."},
      {"kind = 'partition', between = [0, '*']",
       "During the whole run: cut the network between node 0 on one side and nodes 1..5 with the initiator "
       "on the other."}};
  for (const auto& [fault, words] : cases) {
    const scenario::Scenario scenario = six_nodes_with("{ " + fault + " }");
    EXPECT_EQ(faults::description_of(scenario.faults.front(), scenario, false), words);
  }
}

TEST(Injected, OnlyAPartitionThatSplitsTheClusterGetsAdviceOnTheInitiator) {
  const auto text_of = [](const std::string& sides) {
    return to_text(simulated(six_nodes_with("{ kind = 'partition', between = " + sides + " }")),
                   {.width = 200});
  };
  EXPECT_THAT(text_of("['0..2', '3..5']"), HasSubstr("does not cut off the initiator"));
  EXPECT_THAT(text_of("[[[0], [1]], [[2], [3]]]"), ::testing::Not(HasSubstr("initiator")));
}

TEST(Injected, AFaultThatOutlastsTheRunSaysSo) {
  const auto text_of = [](const std::string& keys) {
    return to_text(simulated(six_nodes_with("{ kind = 'drop', " + keys + " }")), {.width = 200});
  };
  EXPECT_THAT(text_of("ramp = { from = '0%', to = '80%', over = '10m' }"), HasSubstr("before the ramp did."));
  EXPECT_THAT(text_of("probability = '1%', for = '10m'"), HasSubstr("before the fault did."));
  EXPECT_THAT(text_of("probability = '1%', for = '1s'"), ::testing::Not(HasSubstr("The run ended")));
  EXPECT_THAT(text_of("ramp = { from = '0%', to = '80%', over = '10m' }, for = '1s'"),
              ::testing::Not(HasSubstr("The run ended")));
}

TEST(Injected, ARandomVictimIsNamedInTheFaultAndInTheVersionsThatMissedIt) {
  const Result result = simulated(six_nodes_with("{ kind = 'kill', nodes = { count = 1 }, at = '3500ms' }"));
  const NodeId victim = result.outcome.versions.back().down_nodes.at(0);
  const std::string text = to_text(result, {.width = 200});
  EXPECT_THAT(text, HasSubstr(fmt::format("kill node {},", victim)));
  EXPECT_THAT(text, HasSubstr(fmt::format("7 versions (4 to 10) missed only node {},", victim)));
}

TEST(Injected, AVersionNamesOnlyTheKillThatHasCostIt) {
  const auto text_with = [](const std::string& first) {
    return to_text(simulated(six_nodes_with(first + ", { name = 'blip', kind = 'kill', nodes = 3, at = '8s', "
                                                    "restart_after = '1ms', state = 'keep' }")),
                   {.width = 200});
  };
  EXPECT_THAT(text_with("{ name = 'early', kind = 'kill', nodes = 3, at = '2500ms', restart_after = '2s' }"),
              HasSubstr("2 versions (3 to 4) missed only node 3, which was down (fault \"early\")"));
  EXPECT_THAT(text_with("{ kind = 'partition', between = [3, '*'], at = '2500ms', for = '2s' }"),
              ::testing::AllOf(HasSubstr("lost version 3: reached 5 of 6 nodes; \"partition\" dropped"),
                               ::testing::Not(HasSubstr("was down"))));
}

TEST(Injected, AWipeBetweenTwoVersionsGetsAdvice) {
  const Result result =
      simulated(six_nodes_with("{ kind = 'kill', nodes = 3, at = '2500ms', restart_after = '1ms' }"));
  EXPECT_THAT(result.evaluation.reasons,
              ::testing::ElementsAre(HasSubstr("the commit rate cannot show its effect")));
}

TEST(Injected, ABoundOnLostVersionsThatHoldsSaysWhyOthersDoNotCount) {
  const Result result = simulated(six_nodes_with(
      "{ kind = 'delay', delay = '1ms', for = '3s' }, { kind = 'kill', nodes = 1, at = '8500ms' }",
      {"expect=[{ that = 'lost == 0', during = 'delay' }]"}));
  EXPECT_EQ(result.evaluation.verdict, verdict::Verdict::pass);
  EXPECT_THAT(result.evaluation.expectations.at(0).why, HasSubstr("2 versions were lost in all, but only"));
}

struct SendCounter final : metrics::EventSink {
  void happened(const metrics::Event& event) override {
    if (event.kind == metrics::Event::Kind::send) ++(event.fault == kNoFault ? passed : dropped);
  }

  std::uint64_t passed = 0;
  std::uint64_t dropped = 0;
};

RC_GTEST_PROP(Injected, EachFormatHasTheLossOfTheLedger, ()) {
  const auto number = [](int least, int most) {
    return *rc::gen::resize(100, rc::gen::inRange(least, most + 1));
  };
  const std::string kinds[] = {fmt::format("kind = 'drop', probability = '{}%'", number(1, 50)),
                               fmt::format("kind = 'drop', probability = 1, to = {}", number(0, 5)),
                               "kind = 'partition', between = [0, '*']",
                               "kind = 'reset', probability = '20%'",
                               "kind = 'duplicate', probability = '50%'"};
  std::string faults = "{ name = 'radio', kind = 'drop', probability = '10%' }";
  for (int count = number(0, 2); count > 0; --count) {
    faults += ", { " + kinds[number(0, 4)];
    faults += fmt::format(", at = '{}s', for = '4s' }}", number(0, 5));
  }
  const Setting loss = {"fault.loss.probability", fmt::format("{}%", number(0, 70))};
  SendCounter sends;
  const Result result = simulated(
      six_nodes_with(faults, {loss.key + '=' + loss.value, fmt::format("seed={}", number(1, 999))}), &sends);
  RC_ASSERT(sends.dropped == result.outcome.messages.dropped);
  const double rate = static_cast<double>(sends.dropped) / static_cast<double>(sends.dropped + sends.passed);

  const ComparisonResult comparison = {.rows = {{.settings = {loss}, .result = result}}};
  RC_ASSERT(nlohmann::json::parse(to_json(comparison, {}))[0]["measured_loss"]["message_loss"]["rate"]
                .get<double>() == rate);
  RC_ASSERT(to_csv(comparison).contains(fmt::format(",{},,,", rate)));
  RC_ASSERT(to_csv(comparison).contains("radio"));
  RC_ASSERT(as_junit(comparison).contains(fmt::format(R"("message_loss" value="{}")", rate)));
  std::string shown = fmt::format("{:.1f}%", 100 * rate);
  RC_ASSERT(to_text(result, {}).contains(shown));
  RC_ASSERT(to_text(result, {}).contains("radio"));
  if (faults.contains("partition")) {  // A comparison leaves it out.
    const double uncut = losses_without_cuts(result.scenario, result.outcome).begin()->second.rate().value();
    RC_ASSERT(uncut <= rate);
    RC_ASSERT(to_csv(comparison).ends_with(fmt::format(",{},0,0,,\r\n", uncut)));
    shown = fmt::format("{:.1f}%", 100 * uncut);
  }
  RC_ASSERT(to_svg(chart_of(comparison)).contains("radio"));
  for (const std::string& text : {on_terminal(comparison, {}), as_markdown(comparison)}) {
    RC_ASSERT(text.contains(shown));
    RC_ASSERT(text.contains("radio"));
  }
}

}  // namespace
}  // namespace hearsay::report
