#include "search/fixed_rows.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <exception>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/errors.hpp"
#include "base/shown.hpp"
#include "base/units.hpp"
#include "checks/beliefs.hpp"
#include "checks/bounds.hpp"
#include "checks/flaws.hpp"
#include "checks/signature.hpp"
#include "search/coverage.hpp"
#include "search/list.hpp"
#include "search/longer_fault.hpp"
#include "search/releases.hpp"
#include "search/row_text.hpp"
#include "search/suite/profile.hpp"

namespace hearsay::search {
namespace {

using TestEnd = record::Test::End;

/// Returns why a test of actions has judged none of their bounds. The text is empty if it has judged one.
std::string why_no_bound(const Test& row, const TestResult& result) {
  const auto is_late_overlap = [](const metrics::Finding& each) {
    return each.flaw.kind == checks::kLateOverlap;
  };
  if (std::ranges::any_of(result.found().findings, is_late_overlap)) return "";
  const std::map<std::string, std::string>& bounds = result.found().bounds;
  std::string why;
  for (const testgen::Step& step : row.test.steps) {
    if (!row.times_actions || step.effect != scenario::Effect::asks) continue;
    if (const auto own = bounds.find(checks::bound_of_action(scenario::action_of(step))); own != bounds.end())
      why = own->second;
    if (why.empty()) break;
  }
  return why;
}

/// That of the first version that a run has lost, though that is no failure.
std::string signature_of_loss(const TestResult& result) {
  return checks::signature_of(
      *std::ranges::find_if(result.found().findings, [](const metrics::Finding& each) {
        const checks::Figure* const figure = checks::figure_named(each.figure);
        return figure != nullptr && figure->is_loss;
      }));
}

}  // namespace

std::optional<std::vector<Test>> FixedRows::begin() {
  const runner::Stopwatch stopwatch;
  constexpr std::uint64_t kWorkOfNode = 100'000;
  Subject seen = subject_;  // The first run may add rows for the names that nodes use.
  seen.most_named.reset();
  seen.seeds.clear();
  std::vector<Test> rows = fixed_tests(seen, tester_.plan.seed);
  const std::uint64_t budget =
      std::max(kWorkOfNode * rows.front().test.nodes, subject_.file.clients.budget.value_or(0));
  rows.front().test.budget = budget;
  plan(rows);
  if (tester_.plan.only.empty()) want_entries_of(subject_, recorder_);

  const std::optional<metrics::Outcome> calm = run_calm(rows.front());
  if (!calm) return {};
  const Duration calm_time = stopwatch.passed();
  const std::uint64_t calm_size = rows.front().size();

  seen.most_named = tester_.traffic.most_named;
  seen.seeds = tester_.traffic.seeds;
  rows = fixed_tests(seen, tester_.plan.seed);
  plan(rows);
  if (const auto death = std::ranges::find(rows, kDeadNode, &Test::name); death != rows.end())
    death_ = *death;
  slow_membership_.plan(rows);
  keep_chosen(rows);
  if (trial_.has_virtual_time && is_slow_) tester_.confirmer.raise_quiet(2 * kUsualDeadline);
  for (Test& row : rows) {
    row.test.budget = subject_.server() ? tester_.budget_by_time(row) : budget + 10 * tester_.calm_work;
    if (!trial_.has_virtual_time) {
      row.test.deadline = deadline_for(*calm);
      if (row.test.has(scenario::Effect::settles)) row.why_not = "its rounds take too long in real time";
    } else if (!subject_.server()) {
      row.test.quiet = tester_.confirmer.quiet();
      if (row.test.latency == testgen::kFastLinks) row.test.is_timed = false;  // timing takes a second run
    }
  }
  for (const Test& row : rows)
    if (!row.why_not.empty()) end(row.name, {TestEnd::untested, "does not apply: " + row.why_not});
  if (!trial_.has_virtual_time && tester_.plan.rounds != 0U)
    end(std::string(kSearch), {TestEnd::untested, "does not apply: the program has no virtual time"});
  std::erase_if(rows, [](const Test& row) { return !row.why_not.empty(); });

  tell_time(calm_time, calm_size, rows);
  return rows;
}

/// A poll shows a change half a period late, on average.
void FixedRows::note_detection(const TestResult& result) {
  death_.reset();
  if (const std::optional<Duration> time = result.longest(checks::kDetection))
    tester_.detection = std::max(*time - scenario::period_of_members(subject_.file) / 2, *time / 2);
}

/// Half of that time after the death, the node has been silent for a while, but is not yet believed dead.
void FixedRows::aim(std::span<Test> rows) {
  for (Test& row : rows) {
    if (!row.races_detection || tester_.has_stopped_here()) continue;
    if (death_) {
      death_->test.budget = tester_.budget_by_time(*death_);
      if (!tester_.plan.has(death_->name)) recorder_.leave_uncounted(death_->name);
      if (const std::optional<Confirmed> run = tester_.confirmer.test(*death_, Purpose::fixed_test))
        note_detection(run->before_wait);
    }
    if (tester_.detection)
      row.test.steps.back().set_at(row.test.steps.front().at() +
                                   (*tester_.detection / 2 / kMillisecond + 1) * kMillisecond);
  }
}

void FixedRows::plan(const std::vector<Test>& rows) {
  std::vector<std::string> names;
  names.reserve(rows.size() + 1);
  for (const Test& row : rows) names.push_back(row.name);
  if (tester_.plan.rounds != 0U || !tester_.plan.only.empty()) names.emplace_back(kSearch);
  recorder_.plan(names);
  for (const std::string& name : names)
    if (!tester_.plan.has(name)) recorder_.leave_out(name);
}

/// Takes out the first row, which has run, and those that the plan leaves out.
void FixedRows::keep_chosen(std::vector<Test>& rows) const {
  for (const std::string& name : tester_.plan.only)
    if (name != kSearch) test_among(rows, name);
  rows.erase(rows.begin());
  std::erase_if(rows, [this](const Test& row) { return !tester_.plan.has(row.name); });
}

/// A test that the user has chosen must come to a verdict.
void FixedRows::end(const std::string& name, record::Test test) {
  if (!tester_.plan.only.empty() && test.end == TestEnd::untested) test.end = TestEnd::undecided;
  recorder_.end_test(name, std::move(test));
}

/// Returns nothing if the other rows are not worth a run.
std::optional<metrics::Outcome> FixedRows::run_calm(const Test& row) {
  runner::ProgressLine line(tester_.listener);
  line.say("trying " + row.name);
  const RunRequest request = tester_.confirmer.request_for(Purpose::calm_test);
  metrics::Outcome outcome =
      runner::run_once(tester_.runner, harness::prepare(scenario_of(row, subject_), request));
  if (outcome.interrupted) return {};
  trial_.has_virtual_time = !outcome.lag;
  if (tester_.plan.shard && !trial_.has_virtual_time)
    throw CannotRun("the program has no virtual time on this machine, and a search needs it");
  const std::optional<Confirmed> confirmed =
      tester_.confirmer.confirm(row, request, TestResult(row, subject_, std::move(outcome)));
  if (!confirmed) return {};
  const TestResult& calm = confirmed->before_wait;
  outcome = calm.outcome;
  tester_.calm_work = calm.found().work;
  tester_.calm_phrases = calm.found().phrases;
  tester_.traffic = calm.found().traffic;
  want_features_of(subject_, calm.found().builds, trial_.has_virtual_time && tester_.plan.has(kSearch),
                   recorder_);
  recorder_.set_conditions(tester_.plan.conditions +
                           (calm.found().builds.contains(Build::with_detector) ? ", with a detector" : ""));
  tester_.work_of_second = tester_.calm_work / static_cast<std::uint64_t>(outcome.duration / kSecond + 1);
  if (calm.found().cut_short && !calm.fails()) {
    give_up(row, outcome);
    return {};
  }
  if (!tester_.plan.has(row.name) && calm.bugs.empty()) {
    recorder_.leave_uncounted(row.name);
    return outcome;
  }
  const record::Test test = judge(*confirmed);
  if (const std::string waste = waste_in(row, outcome);
      !waste.empty() && !subject_.server() && trial_.first_new() == nullptr)
    tester_.warn("many-messages", *confirmed, waste);
  is_slow_ = recorder_.facts().bugs.contains({record::Item::Of::warning, checks::kSlow.kind});
  end(row.name, test);
  if (tester_.has_stopped_here()) return {};
  return outcome;
}

/// Nodes that work without end even without faults would use up the budget of every run.
void FixedRows::give_up(const Test& calm, const metrics::Outcome& outcome) {
  recorder_.end_test(
      calm.name,
      {TestEnd::undecided,
       fmt::format("not tested: the nodes cause a traffic storm, and sent {} messages in {} without faults; "
                   "does a node answer each answer?",
                   outcome.messages.sent, format_duration(outcome.duration / kMillisecond * kMillisecond))});
}

/// In virtual time the first row of a Maelstrom program had two runs. A run takes less than its size says
/// if the start is dear.
void FixedRows::tell_time(Duration calm, std::uint64_t calm_size, const std::vector<Test>& rows) {
  constexpr double kLong = 40;
  constexpr double kOfSearch = 6;
  double runs = 0;
  for (const Test& row : rows)
    runs += subject_.server() ? static_cast<double>(row.size()) / static_cast<double>(calm_size) : 1;
  if (trial_.has_virtual_time && !subject_.server()) runs += kOfSearch;
  const double one = static_cast<double>(calm) / kSecond;
  if (one * runs > kLong)
    tester_.listener.takes_long(
        fmt::format("this program is slow: a run without faults took {}, so the next {} may take up to {} "
                    "on one processor",
                    runner::in_words(one), shown_count(rows.size(), "test"), runner::in_words(one * runs)));
}

void FixedRows::take(const Test& row, const RunRequest& request, runner::Runs run) {
  if (!run.thrown) {
    std::optional<Confirmed> confirmed =
        tester_.confirmer.confirm(row, request, TestResult(row, subject_, std::move(run.outcome).value()));
    end(row.name, confirmed ? judge(*std::move(confirmed))
                            : record::Test{TestEnd::undecided, "not tested: its cluster could not run"});
  } else if (row.has_late_nodes() && runner::outcome_unless_refused(run) == nullptr) {
    end(row.name,
        {TestEnd::untested, "does not apply: the other nodes form no cluster without the late one"});
  } else if (recorder_.has_new_failure()) {
    end(row.name, {TestEnd::untested, "not tested: its cluster could not run"});
  } else {
    judge_refused(row, run.thrown);
  }
}

/// A program with a fixed list of peers is correct, though no stranger can join it.
bool FixedRows::passes_if_listed(const Test& row) {
  if (!row.has_late_nodes() || !scenario::knows_only_listed_peers(subject_.file.programs)) return false;
  Test listed = row;
  std::ranges::find(listed.test.steps, scenario::Effect::joins, &testgen::Step::effect)->set("peers", "all");
  const std::optional<Confirmed> run = tester_.confirmer.test(listed, Purpose::fixed_test);
  if (!run || run->result.outcome.duration == 0) return true;  // it does not even start without all of them
  return !run->result.fails();
}

/// Two releases that run alone, but form no cluster together, fail. Every other refusal ends the trial.
void FixedRows::judge_refused(const Test& row, const std::exception_ptr& thrown) {
  try {
    std::rethrow_exception(thrown);
  } catch (const CannotRun& error) {
    if (row.name != kOldAndNew) throw;
    const std::string alone = how_each_does_alone(tester_.runner, subject_, row);
    if (alone != kEachPasses) throw;
    const std::string_view why = error.what();
    tester_.note_failure(
        {.row = row, .bug = {record::Item::Of::failure, "no-cluster"}, .can_shrink = false, .has_run = false},
        {.kind = "no-cluster", .text = fmt::format("{}; {}", why.substr(0, why.find('\n')), alone)}, true);
    recorder_.end_test(row.name, {TestEnd::flawed});
  }
}

record::Test FixedRows::judge(Confirmed run) {
  work_ += run.before_wait.found().work;
  if (run.row.name == kDeadNode) note_detection(run.before_wait);
  if (trial_.has_virtual_time && !run.result.fails() && needs_longer_fault(run, tester_))
    if (std::optional<Confirmed> longer = run_with_longer_fault(run, tester_)) run = *std::move(longer);
  if (!run.result.fails()) slow_membership_.look_at(run);
  if (tester_.runner.interrupted()) return {};  // more time might have mended it
  const Test& row = run.row;
  const TestResult& last = run.result;
  tester_.note_rare_lines(row, last);
  note_coverage(row, last, subject_, recorder_);
  record::Test test = {TestEnd::flawed};
  if (!last.fails()) {
    test = judge_held(run);
  } else if (run.end == Confirmed::End::still_mending) {
    test = {row.only_warns ? TestEnd::untested : TestEnd::undecided,
            fmt::format("not tested: after {} without faults, nodes were still catching up",
                        format_duration(run.waited.value().quiet))};
  } else if (row.only_warns && !last.is_grave()) {
    tester_.warn(
        last.bugs.front().signature(), run,
        fmt::format("with {} nodes in all, {}", row.test.nodes, what_failed(last.bugs.front(), last)), true);
  } else if (!last.is_grave() && passes_if_listed(row)) {
    tester_.warn(last.bugs.front().signature(), run,
                 "the nodes take in only peers that they were started with: " + last.bugs.front().text(),
                 true);
    return test;
  } else {
    tester_.note_bugs(run);
  }
  tester_.warn(run);
  if (test.end == TestEnd::undecided) test.stands_for = faults_to_survive(row);
  return test;
}

/// A row whose fault has nothing to break is no pass, but it leaves the verdict alone.
record::Test FixedRows::judge_held(const Confirmed& run) {
  const Test& row = run.row;
  const TestResult& result = run.result;
  const bool is_late = run.waited.has_value();
  const std::vector<metrics::Evidence>& faults = result.outcome.faults;
  const bool has_hit =
      std::ranges::any_of(faults, [](const metrics::Evidence& fault) { return fault.hit > 0; });
  tester_.note_bugs(run);
  if (!result.is_judged() || result.found().busy) {
    const bool decides =
        !row.only_warns && (result.lacks_verdict() || (row.name != kMixed && !row.may_not_apply));
    return {decides ? TestEnd::undecided : TestEnd::untested,
            "not tested: " + why_untested(result.judgement) + refusals_in(result)};
  }
  if (result.found().has_fallen)
    return {TestEnd::untested, "not tested: a known crash left no cluster to check"};
  if (!result.bugs.empty()) {
    note_survival(run.result, tester_.recorder.facts());
    return {TestEnd::flawed};
  }
  if (const std::string why = why_no_bound(row, result); !why.empty())
    return {TestEnd::untested, "not tested: " + why};
  if (!row.test.steps.empty() && !has_hit && !result.loses_versions()) {
    const bool lacks_traffic = !row.if_idle.empty() && faults.size() == 1 && faults[0].eligible == 0;
    return {TestEnd::untested,
            result.outcome.messages.sent == 0 ? "does not apply: nodes sent each other no messages"
            : lacks_traffic
                ? fmt::format("does not apply: nodes sent each other {} in {}", row.if_idle,
                              format_duration(row.test.steps[0].length().value_or(result.outcome.duration)))
                : "no node noticed the fault: it hit no message"};
  }

  if (is_late || result.loses_versions() || has_wrong_keys(result.found()))
    note_survival(run.result, tester_.recorder.facts());
  if (has_wrong_keys(result.found()) && !result.loses_versions()) return {TestEnd::flawed};
  const std::string text = (is_late ? how_it_held_late(run) : what_held(row, result)) + row.remark;
  if (result.loses_versions()) {
    tester_.warn(signature_of_loss(result), run, text, true, of_versions(row, result.outcome));
    return {TestEnd::flawed};
  }
  const bool is_idle = result.outcome.versions.empty() && goes_unnoticed(row, result);
  return {is_idle ? TestEnd::untested : TestEnd::passed, text, in_brief(row, result, run.waited)};
}

std::string FixedRows::how_it_held_late(const Confirmed& run) const {
  if (subject_.has_members() || subject_.has_agree() || subject_.is_map() || run.result.loses_versions())
    return what_held(run.row, run.result) + "; the cluster recovered only " + how_late(run.waited.value());
  return "all writes reached all nodes, but only " + how_late(run.waited.value()) + refusals_in(run.result);
}

}  // namespace hearsay::search
