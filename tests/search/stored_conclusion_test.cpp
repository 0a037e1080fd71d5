// A store keeps all that a conclusion reads.

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "compare/relative_result.hpp"
#include "runner/load.hpp"
#include "store/store.hpp"
#include "tests/support/scripted_runner.hpp"

namespace hearsay::search {
namespace {

template <typename Value>
Value one_among(const std::vector<Value>& values) {
  return *rc::gen::elementOf(values);
}

metrics::Finding any_finding() {
  metrics::Finding finding = {
      .text = "it went wrong", .kind = {"odd", ""}, .node = one_among<NodeId>({0, 1, kInitiator})};
  finding.mark = one_among<std::string>({"", "one", "two"});
  finding.frame = one_among<std::optional<std::string>>({{}, "main"});
  finding.needs_a_fault = one_among<std::optional<bool>>({{}, true, false});
  finding.exit = one_among<std::optional<ProcessExit>>({{}, ProcessExit::of_wait(SIGABRT)});
  finding.takes_out = one_among<std::optional<NodeId>>({{}, 1});
  finding.scope = {{metrics::Symptom::peer_view}, {{0}, {1}}, one_among<Tick>({-kSecond, kNever})};
  if (*rc::gen::arbitrary<bool>()) finding.part_of = {"crashes", 1};
  return finding;
}

metrics::Outcome any_outcome_of(const scenario::Scenario& scenario) {
  metrics::Outcome outcome = outcome_with(scenario);
  outcome.messages = {};
  for (int left = one_among<int>({0, 1, 3}); left > 0; --left)
    add_finding(outcome, one_among<const char*>({"", "crashes", "reports", "mistaken"}), any_finding());
  metrics::ProgramResult& programs = outcome.programs.value();
  programs.description_error = one_among<std::string>({"", "the filter failed"});
  programs.unevaluated_steps = one_among<std::size_t>({0, 2});
  programs.bounds["the time"] = one_among<std::string>({"", "it never began"});
  programs.inapplicable[one_among<std::string>({"reports", "violations"})] = "nothing reports";
  if (*rc::gen::arbitrary<bool>()) {
    programs.stats.at(0).erase("mistaken");
    programs.cannot_evaluate("mistaken", "no node answered");
  }
  return outcome;
}

RC_GTEST_PROP(StoredRows, GiveTheSameConclusion, ()) {
  static const scenario::Scenario scenario = runner::load_text(
      "[nodes]\ncommand = 'it'\nport = 1\nmembers = { http = 'GET /', match = '.+', every = '1s' }",
      "it.toml", {});
  store::Store store("", {"hearsay", "", "it.toml", "", 1, {{{"seed", "1"}}, {{"seed", "2"}}}},
                     store::Store::InMemory{});
  report::ComparisonResult measured = {.rows = {}, .has_gate = true};
  report::ComparisonResult loaded = measured;
  for (std::size_t row = 0; row < 2; ++row) {
    const metrics::Outcome outcome = any_outcome_of(scenario);
    store.keep(row, {outcome});
    const metrics::Outcome stored = store.load({&row, 1}).front().outcome;
    measured.rows.push_back({.result = {scenario, outcome, verdict::evaluate(scenario, outcome)}});
    loaded.rows.push_back({.result = {scenario, stored, verdict::evaluate(scenario, stored)}});
  }
  compare::set_against(measured, 0);
  compare::set_against(loaded, 0);
  RC_ASSERT(conclude(measured) == conclude(loaded));
  RC_ASSERT(to_json(measured, {}) == to_json(loaded, {}));
}

}  // namespace
}  // namespace hearsay::search
