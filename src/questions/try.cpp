#include "questions/try.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include "base/units.hpp"
#include "questions/ladder.hpp"
#include "runner/load.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::questions {
namespace {

constexpr Duration kToShrink = 15 * kSecond;

std::string held(const measure::Outcome& outcome) {
  const measure::Summary summary = measure::summarize(outcome);
  std::string text = fmt::format("all {} versions on all nodes", summary.published);
  if (const auto median = measure::latency(summary, 0.5))
    text +=
        ", half of them within " + format_duration(std::max<Duration>(*median / 1000 * 1000, kMillisecond));
  return text;
}

/// A warning if a run without faults sent far more messages than five nodes need. Else empty.
std::string waste(const measure::Outcome& calm) {
  constexpr std::uint64_t kMany = 200;  // ten on each link
  const std::uint64_t each = calm.messages.sent / std::max<std::size_t>(calm.versions.size(), 1);
  if (each < kMany) return "";
  return fmt::format(
      "but that took {} messages for each version: do nodes send on versions that they already know?", each);
}

/// What the program did wrong first.
std::string failed(const measure::Programs& programs, const verdict::Judgement& judgement) {
  for (const auto* findings : {&programs.crashes, &programs.gone, &programs.missing}) {
    if (findings->empty()) continue;
    std::set<std::string_view> different;
    for (const measure::Finding& finding : *findings) different.insert(finding.text);
    const std::size_t more = different.size() - 1;
    return findings->front().text + (more == 0 ? "" : fmt::format("; {} more like this", more));
  }
  for (const verdict::Judged& judged : judgement.expectations)
    if (judged.verdict != verdict::Verdict::pass) return judged.why;
  return judgement.reasons.empty() ? "" : judgement.reasons.front();
}

/// How long a version may take. A program that gossips rarely needs more time when messages are dropped.
Duration patience_for(const measure::Outcome& calm) {
  const auto slowest = measure::latency(measure::summarize(calm), 1);
  return std::clamp<Duration>(4 * slowest.value_or(0) / kSecond * kSecond, kPatience, 4 * kPatience);
}

class ProgramTrial {
 public:
  ProgramTrial(runner::Runner& runner, const TryPlan& plan, TryListener& listener)
      : runner_(runner), plan_(plan), listener_(listener), limit_(plan.time) {}

  Trial run() {
    climb();
    while (!withstood_.empty() && trial_.has_virtual_time && !limit_.interrupted() && !runner_.interrupted())
      search();
    if (trial_.has_virtual_time && trial_.failed && !runner_.interrupted())
      trial_.smallest = shrink(runner_, *trial_.failed, listener_, kToShrink);
    return std::move(trial_);
  }

 private:
  /// Runs each scenario once, but only the first one if the program fails even there.
  void climb() {
    const std::vector<Rung> rungs = ladder(plan_.crash, plan_.seed);
    runner::ProgressLine line(listener_);
    line.say("trying " + std::string(rungs.front().name));
    const scenario::Scenario first = scenario_on(rungs.front().name, plan_.seed);
    const measure::Outcome calm = runner::run_once(runner_, first);
    if (calm.interrupted) return;
    tell_rung(first, calm);
    if (trial_.failed) return;
    if (const std::string warning = waste(calm); !warning.empty())
      listener_.found({TryLine::Kind::warning, "", warning});
    patience_ = patience_for(calm);
    std::vector<scenario::Scenario> scenarios;
    for (std::size_t i = 1; i < rungs.size(); ++i)
      scenarios.push_back(scenario_on(rungs[i].name, plan_.seed));
    const auto take = [&](std::size_t i, const runner::Runs& run) {
      if (runner_.interrupted()) return false;
      if (run.thrown) std::rethrow_exception(run.thrown);
      if (run.outcome) tell_rung(scenarios[i], *run.outcome);
      if (i + 1 < scenarios.size())
        line.say("trying " + scenarios[i + 1].name,
                 static_cast<double>(i + 2) / static_cast<double>(rungs.size()));
      return true;
    };
    runner::Watch watch;
    runner_.run_each(scenarios, take, watch);
  }

  /// Repeats the scenarios that the program survived under their next seeds. Every second run has a new
  /// mixture of faults. Leaves out a run that needs real time.
  void search() {
    std::vector<scenario::Scenario> scenarios;
    const auto mixed = withstood_.find(kMixed);
    for (auto& [name, seed] : withstood_) {
      if (name != kMixed) scenarios.push_back(scenario_on(name, ++seed));
      if (mixed != withstood_.end()) scenarios.push_back(scenario_on(kMixed, ++mixed->second));
    }
    runner::ProgressLine line(listener_);
    const auto take = [&](std::size_t i, const runner::Runs& run) {
      const measure::Outcome* const outcome = runner::outcome_unless_refused(run);
      if (outcome == nullptr) return true;
      const verdict::Judgement judgement = verdict::judge(scenarios[i], *outcome);
      if (judgement.verdict == verdict::Verdict::pass) trial_.untested.erase(scenarios[i].name);
      if (withstood_.contains(scenarios[i].name) && note_failure(scenarios[i], *outcome, judgement))
        withstood_.erase(scenarios[i].name);
      line.say(fmt::format("{} runs done, now with other seeds", ++trial_.runs));
      return true;
    };
    runner_.run_each(scenarios, take, limit_);
  }

  scenario::Scenario scenario_on(std::string_view name, std::uint64_t seed) const {
    const std::vector<Rung> rungs = ladder(plan_.crash, seed);
    const Rung& rung = *std::ranges::find(rungs, name, &Rung::name);
    return runner::load_text(scenario_of(rung, plan_.command, plan_.workload, seed, patience_),
                             std::string(name), {});
  }

  void tell_rung(const scenario::Scenario& scenario, const measure::Outcome& outcome) {
    ++trial_.runs;
    trial_.has_virtual_time = !outcome.lag;
    const verdict::Judgement judgement = verdict::judge(scenario, outcome);
    if (judgement.verdict == verdict::Verdict::pass)
      listener_.found({TryLine::Kind::passed, scenario.name, held(outcome)});
    else if (!note_failure(scenario, outcome, judgement))
      listener_.found({TryLine::Kind::untested, scenario.name,
                       outcome.messages.sent == 0 ? "nothing to break: nodes sent each other no messages"
                                                  : "not tested: " + failed(*outcome.programs, judgement)});
    if (judgement.verdict == verdict::Verdict::inconclusive && outcome.messages.sent > 0)
      trial_.untested.insert(scenario.name);
    if (judgement.verdict != verdict::Verdict::fail) withstood_[scenario.name] = scenario.seed;
  }

  /// Returns whether the run failed.
  bool note_failure(const scenario::Scenario& scenario, const measure::Outcome& outcome,
                    const verdict::Judgement& judgement) {
    if (judgement.verdict != verdict::Verdict::fail) return false;
    const std::string seed = scenario.seed == plan_.seed ? "" : fmt::format("with seed {}: ", scenario.seed);
    listener_.found({TryLine::Kind::failed, scenario.name, seed + failed(*outcome.programs, judgement)});
    if (!trial_.failed) trial_.failed = scenario;
    return true;
  }

  runner::Runner& runner_;
  const TryPlan& plan_;
  TryListener& listener_;
  runner::TimeLimit limit_;
  Duration patience_ = kPatience;
  std::map<std::string, std::uint64_t, std::less<>> withstood_;  // survived scenarios, with their last seeds
  Trial trial_;
};

}  // namespace

Trial try_program(runner::Runner& runner, const TryPlan& plan, TryListener& listener) {
  return ProgramTrial(runner, plan, listener).run();
}

}  // namespace hearsay::questions
