#include "triage/explain.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "checks/evaluation/evaluate.hpp"
#include "triage/failure_timeline.hpp"
#include "triage/shrink.hpp"
#include "triage/suggestions.hpp"

namespace hearsay::triage {
namespace {

using metrics::Event;
using scenario::Scenario;

/// Records how one version spreads.
class SpreadRecorder final : public metrics::EventSink {
 public:
  explicit SpreadRecorder(Version version) : version_(version) {}

  /// Returns the event in which the last node learned the version. Empty if no node did.
  const std::optional<Event>& last() const { return last_; }

  /// Returns the messages that would have delivered the version to nodes that are missing it.
  std::vector<MissedMessage> missed() const {
    std::vector<MissedMessage> all = missed_;
    std::erase_if(all, [this](const MissedMessage& missed) { return holders_.contains(missed.to); });
    return all;
  }

 private:
  bool is_about_it(const Event& event) const {
    return event.version == version_ || std::ranges::contains(event.more, version_);
  }

  void happened(const Event& event) override {
    if (event.kind == Event::Kind::up || event.kind == Event::Kind::down) {
      const auto holder = holders_.find(event.to);
      // The node was wiped, and has lost the version.
      if (holder != holders_.end() && holder->second != event.incarnation) holders_.erase(holder);
    }
    if (!is_about_it(event)) return;
    if (event.kind == Event::Kind::learn) {
      holders_[event.to] = event.incarnation;
      last_ = event;
    }
    const bool garbled = event.kind == Event::Kind::send && (event.marks & kCorrupted) != 0;
    const bool taken = event.kind == Event::Kind::send && event.fault != kNoFault;
    if (taken || garbled || event.kind == Event::Kind::fail)
      missed_.push_back({event.at, event.from, event.to, event.fault, garbled});
  }

  Version version_;
  std::map<NodeId, Incarnation> holders_;
  std::optional<Event> last_;
  std::vector<MissedMessage> missed_;
};

/// Returns the text of the first violation that concerns this version, or "".
std::string wrong_with(Version version, const metrics::Outcome& outcome) {
  if (outcome.programs)
    for (const metrics::Finding& finding : checks::violations_in(*outcome.programs))
      if (finding.version == version) return finding.text;
  return "";
}

std::optional<VersionSpread> follow(runner::Runner& runner, Scenario scenario, Version version) {
  scenario.programs.logs.clear();
  SpreadRecorder spread_recorder(version);
  const metrics::Outcome outcome = run_again(runner, scenario, &spread_recorder);
  if (runner.interrupted()) return {};
  const auto record = std::ranges::find(outcome.versions, version, &metrics::VersionRecord::version);
  if (record == outcome.versions.end()) return VersionSpread{version};
  return VersionSpread{version, *record, spread_recorder.last(), wrong_with(version, outcome),
                       spread_recorder.missed()};
}

OtherSeeds try_seeds_in_simulation(runner::Runner& runner, Scenario scenario) {
  constexpr std::uint64_t kMaxSeeds = 1'000;
  constexpr std::uint64_t kMaxMessages = 20'000'000;
  OtherSeeds seed_trials;
  std::uint64_t messages = 0;
  while (seed_trials.seeds + 1 < kMaxSeeds && messages < kMaxMessages && !runner.interrupted()) {
    ++scenario.seed;
    const metrics::Outcome outcome = run_again(runner, scenario);
    messages += outcome.messages.sent;
    if (!lost_in(outcome).empty()) return {seed_trials.seeds, scenario.seed};
    ++seed_trials.seeds;
  }
  return seed_trials;
}

OtherSeeds try_seeds_on_programs(runner::Runner& runner, Scenario scenario) {
  constexpr std::uint32_t kSeeds = 20;
  scenario.programs.logs.clear();  // The log files belong to the original seed, and must not be overwritten.
  ++scenario.seed;
  const auto outcome = runner::run_merged(runner, scenario, kSeeds);
  if (!outcome) return {};
  const auto lost =
      std::ranges::find(outcome->versions, metrics::VersionEnd::lost, &metrics::VersionRecord::end);
  if (lost != outcome->versions.end()) return {lost->run, scenario.seed + lost->run};
  const std::vector<metrics::Finding> violations = checks::violations_in(outcome->programs.value());
  if (violations.empty()) return {kSeeds};
  return {violations.front().run, scenario.seed + violations.front().run};
}

std::vector<verdict::Failure> failures_to_report(const Scenario& scenario, const metrics::Outcome& outcome) {
  std::vector<verdict::Failure> all = verdict::failures_of(scenario, outcome);
  const bool loses = !lost_in(outcome).empty();
  std::erase_if(all, [&](const verdict::Failure& each) {
    return loses && each.spec == nullptr && (each.is_loss || !outcome.programs);
  });
  return all;
}

FailureCause cause_of(runner::Runner& runner, const Scenario& scenario, const verdict::Failure& failure) {
  testgen::TestCase test = testgen::TestCase::of(scenario);
  test.expectations = {failure.expectation};
  FailureCause cause;
  std::vector<Scenario> fewer;
  std::vector<std::string> left_out;
  for (std::size_t i = 0; i < test.steps.size(); ++i) {
    testgen::TestCase other = test;
    other.steps.erase(other.steps.begin() + static_cast<std::ptrdiff_t>(i));
    if (std::optional<Scenario> without = variant_of(scenario, other)) {
      fewer.push_back(*std::move(without));
      left_out.push_back(test.steps[i].name);
    }
  }
  const auto take = [&](std::size_t i, const runner::Runs& run) {
    const metrics::Outcome* const outcome = runner::outcome_unless_refused(run);
    if (outcome == nullptr) return true;
    const bool fails =
        verdict::evaluate(fewer[i], *outcome).expectations.front().verdict == verdict::Verdict::fail;
    (fails ? cause.spares : cause.needs).push_back(left_out[i]);
    return true;
  };
  runner::RunWatcher watch;
  runner.run_each(fewer, take, watch);
  if (scenario.programs.command.empty() || failure.finding.node == kInitiator) return cause;
  FailureTimeline timeline;
  runner::run_once(runner, variant_of(scenario, test).value(), &timeline);
  cause.timeline = timeline.lines(scenario, failure.finding);
  return cause;
}

}  // namespace

std::optional<Explanation> explain(runner::Runner& runner, const Scenario& scenario,
                                   std::optional<Version> version, runner::Listener& listener) {
  const metrics::Outcome before = run_again(runner, scenario);
  Explanation found = {.versions = before.versions.size(),
                       .lost = lost_in(before),
                       .has_real_time = before.programs && before.lag};
  if (scenario.programs.command.empty() && scenario.world != "sim" && !runner.interrupted())
    if (const auto live = runner::run_merged(runner, scenario, 1, listener)) found.lost_live = lost_in(*live);
  if (runner.interrupted()) return {};
  found.failures = failures_to_report(scenario, before);
  for (const metrics::VersionRecord& each : before.versions)
    if (metrics::is_late(each)) found.late.push_back(each.version);
  if (found.lost.empty() && !found.has_real_time) {
    if (!found.failures.empty())
      found.cause = cause_of(runner, scenario, found.failures.front());
    else
      found.other_seeds = before.programs ? try_seeds_on_programs(runner, scenario)
                                          : try_seeds_in_simulation(runner, scenario);
  }
  if (runner.interrupted()) {
    found.cause.reset();
    found.other_seeds.reset();
  }
  if (version) found.followed = follow(runner, scenario, *version);
  if (!found.lost.empty()) found.suggestions = suggestions(runner, scenario, before, listener);
  if (!found.suggestions.empty()) found.usual = usual_rate(runner, scenario);
  if (runner.interrupted()) found.suggestions.clear();
  return found;
}

}  // namespace hearsay::triage
