#include "questions/shrink/shrinker.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "faults/kinds.hpp"

namespace hearsay::questions {

Shrinker::Shrinker(runner::Runner& runner, runner::Listener& listener, Draft draft, verdict::Failure failure)
    : runner_(runner),
      draft_(std::move(draft)),
      scenario_(draft_.scenario().value()),
      failure_(std::move(failure)),
      progress_(listener) {}

void Shrinker::begin_stage(std::optional<Duration> most, bool allows_other_losses) {
  limit_ = runner::TimeLimit(most);
  allows_other_losses_ = allows_other_losses;
}

Shrinker::End Shrinker::judge(const scenario::Scenario& scenario, const measure::Outcome& outcome) {
  const verdict::Judgement judgement = verdict::judge(scenario, outcome);
  const std::vector<verdict::Failure> failures = verdict::failures_in(judgement, scenario, outcome);
  if (failures.empty() || failures.front().warns()) {
    const auto own =
        std::ranges::find(judgement.expectations, failure_.expectation.that, &verdict::Judged::that);
    return own != judgement.expectations.end() && own->verdict == verdict::Verdict::pass ? End::passes
                                                                                         : End::unknown;
  }
  const verdict::Failure& first = failures.front();
  const bool are_losses = first.is_loss && failure_.is_loss;
  if (!are_losses && first.expectation.that != failure_.expectation.that) return End::unknown;
  if (first.finding.flaw.kind != failure_.finding.flaw.kind && !(are_losses && allows_other_losses_))
    return End::unknown;
  failure_ = first;
  return End::fails;
}

std::vector<Shrinker::End> Shrinker::take_first(const std::vector<Draft>& smaller) {
  std::vector<scenario::Scenario> scenarios;
  std::vector<std::size_t> indices;  // in `smaller`
  const std::string now = draft_.toml();
  for (std::size_t i = 0; i < smaller.size() && !is_over(); ++i)
    if (std::optional<scenario::Scenario> valid =
            smaller[i].toml() == now ? std::nullopt : smaller[i].scenario()) {
      scenarios.push_back(*std::move(valid));
      indices.push_back(i);
    }
  const auto tell_progress = [&](std::size_t done) {
    progress_.say(fmt::format("run {}; {} nodes and {} versions still fail; this step: up to {} more",
                              runs_ + 1, scenario_.cluster.nodes, scenario_.publish.versions,
                              stopwatch_.time_for(scenarios.size() - done, runs_)));
  };
  std::vector<End> ends(smaller.size(), End::unknown);
  const auto take = [&](std::size_t i, const runner::Runs& run) {
    ++runs_;
    tell_progress(i + 1);
    const measure::Outcome* const outcome = runner::outcome_unless_refused(run);  // it may need real time
    if (outcome != nullptr) ends[indices[i]] = judge(scenarios[i], *outcome);
    if (ends[indices[i]] != End::fails) return true;
    draft_ = smaller[indices[i]];
    scenario_ = scenarios[i];
    return false;
  };
  tell_progress(0);
  runner_.run_each(scenarios, take, limit_);
  return ends;
}

void Shrinker::leave_out_faults() {
  for (std::size_t first = 0; first < draft_.faults();) {
    std::vector<Draft> smaller;
    for (std::size_t i = first; i < draft_.faults(); ++i) smaller.push_back(draft().erase_fault(i));
    const std::vector<End> ends = take_first(smaller);
    first += static_cast<std::size_t>(std::ranges::find(ends, End::fails) - ends.begin());
  }
}

Draft Shrinker::with_nodes(NodeId nodes) const {
  Draft smaller = draft().keep_nodes(nodes, scenario_.cluster.nodes);
  if (const std::uint32_t each = scenario_.clients.count.value_or(0) / scenario_.cluster.nodes;
      each > 0 && scenario_.publish.interval > 0)
    smaller.set("clients", "count", std::int64_t{each} * nodes);
  return smaller;
}

std::string Shrinker::length_key(std::size_t fault) const {
  return std::string(faults::kind_of(scenario_.faults.at(fault)).length_key);
}

}  // namespace hearsay::questions
