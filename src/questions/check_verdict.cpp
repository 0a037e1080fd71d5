// The verdict of `check` on one scenario, and its advice.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "base/shown.hpp"
#include "base/units.hpp"
#include "questions/check_sides.hpp"
#include "results/verdict/doubt.hpp"
#include "results/verdict/results.hpp"
#include "results/verdict/sequential.hpp"

namespace hearsay::questions {
namespace {

using scenario::Scenario;
using verdict::Verdict;

/// Whether the faults and the requests of two scenarios are the same. The program itself may differ.
bool asks_the_same(Keys before, Keys now) {
  const auto is_other = [](const auto& key) {
    constexpr std::array kParts = {"fault.",       "publish.versions", "nodes.write",  "nodes.read",
                                   "nodes.delete", "nodes.members",    "nodes.agree",  "nodes.forbid",
                                   "nodes.check",  "nodes.durable",    "nodes.expires"};
    return std::ranges::none_of(kParts, [&](const char* part) { return key.first.starts_with(part); });
  };
  std::erase_if(before, is_other);
  std::erase_if(now, is_other);
  return before == now;
}

/// An expectation that held before the change and fails now is no pass, even if it fails in few runs. `least`
/// such runs would show the change.
void doubt_what_no_longer_holds(const Comparison& work, std::uint64_t least, report::Check& check) {
  const std::vector<verdict::Judged>& all = check.result.judgement.expectations;
  for (std::size_t i = 0; i < all.size(); ++i) {
    const bool fails = all[i].verdict == Verdict::fail && all[i].severity == scenario::Severity::fail;
    if (!fails || !verdict::held(work.before->figures, work.scenario, i)) continue;
    check.reasons.push_back(all[i].that + " held before the change");
    const auto change = std::ranges::find(check.changes, verdict::text_of(all[i].that, all[i].during),
                                          &verdict::Change::subject);
    if (change == check.changes.end() || change->unsure || change->now >= change->before) continue;
    change->unsure = change->is_suspect = true;
    change->seeds = {failing_seed(check.result, i)};
    change->runs = check.result.outcome.programs
                       ? verdict::more_runs_than(
                             std::min<std::size_t>(work.before->figures.runs(), check.result.outcome.runs))
                       : 2 * least * change->pairs / std::max<std::uint64_t>(change->fell, 1);
  }
}

/// Why the reads of a server are too coarse to show a change of latency. Empty if they are not.
std::string coarse_reads(const Scenario& scenario, const measure::Outcome& now) {
  const std::optional<Duration> median = measure::latency(measure::summarize(now), 0.5);
  if (!scenario.programs.server || !median) return "";
  const bool is_by_choice = !scenario.clients.timed || scenario.clients.precision > *median / 10;
  return is_by_choice && now.programs.value().precision > *median / 10 ? verdict::why_unsure(scenario, now)
                                                                       : "";
}

/// Says why it is not sure that nothing got worse, and which runs would decide. Fewer runs than `least`
/// cannot show any change.
void add_doubts(const Comparison& work, std::uint64_t least, std::uint32_t most, report::Check& check) {
  const measure::Outcome& now = check.result.outcome;
  const std::size_t there = work.against ? most : work.before->figures.runs();
  const bool has_too_few = std::min<std::size_t>(there, most) < least;
  std::uint64_t runs = !has_too_few ? 0 : now.programs ? verdict::kFirstRuns : least;
  for (const verdict::Change& change : check.changes) {
    if (change.unsure && change.runs == 0)
      return check.reasons.push_back(report::name(change) + " may be worse; " +
                                     verdict::why_unsure(work.scenario, now));
    if (change.unsure) runs = std::max(runs, change.runs);
  }
  if (runs == 0) return;
  if (now.programs && now.runs < there && there >= least) runs = std::min<std::uint64_t>(runs, there);
  check.advised_runs = runs;
  check.needs_larger_baseline = runs > there && !work.against;
  const std::string what =
      has_too_few ? shown_count(std::min<std::size_t>(there, most), "run") + " cannot show a change"
                  : "not statistically significant yet";
  check.reasons.push_back(check.needs_larger_baseline
                              ? fmt::format("{}, and the baseline has only {}: go back to before the change, "
                                            "and measure with --update --repeat {}",
                                            what, shown_count(there, "run"), runs)
                              : fmt::format("{}; give --repeat {}", what, runs));
}

}  // namespace

report::Check judged_check(const Comparison& work, measure::Outcome outcome, const CheckTerms& terms,
                           double error, std::uint32_t most) {
  report::Check check{.result = {work.scenario, std::move(outcome), {}, ""},
                      .against = work.against ? terms.against : terms.baseline,
                      .told = work.told,
                      .gaps = work.gaps};
  check.result.judgement = verdict::judge(work.scenario, check.result.outcome);
  check.reasons = check.result.judgement.reasons;
  const verdict::Figures& before = work.before->figures;
  const measure::Outcome& now = check.result.outcome;
  if (const std::string outsiders = verdict::interference(now); !outsiders.empty()) {
    check.reasons.push_back(outsiders + ", so these runs are not checked; keep other clients away");
    return check;
  }
  if (const std::vector<std::string> lacking = verdict::lacking_results(before, now); !lacking.empty())
    check.gaps.push_back(fmt::format("not compared, since the baseline lacks them: {}; --update adds them",
                                     fmt::join(lacking, ", ")));
  check.changes = changes_since(before, work.before->keys, check.result, error);
  if (const auto median = before.pace.find("p50");
      now.clock && median != before.pace.end() && now.clock->slack > median->second.latency / 10)
    check.gaps.push_back(
        fmt::format("the machine can add up to {} to these live latencies, so a smaller change may pass; "
                    "--world sim is exact",
                    format_duration(now.clock->slack)));
  if (asks_the_same(work.before->keys, work.keys))
    std::ranges::move(verdict::no_longer_judged(before, now), std::back_inserter(check.changes));
  if (work.scenario.programs.server && work.before->program != terms.program &&
      report::most_telling(check.changes) != nullptr)
    check.told.emplace_back(
        "the upgrade of Hearsay may be the cause, since a release may correct the network of servers. To "
        "find out, check the code from before the change; if that fails too, renew the baseline with "
        "--update");
  if (std::ranges::any_of(check.changes, &verdict::Change::worse)) {
    check.verdict = Verdict::fail;
    return check;
  }
  doubt_what_no_longer_holds(work, verdict::least_runs(error), check);
  add_doubts(work, verdict::least_runs(error), most, check);
  if (std::string why = coarse_reads(work.scenario, now); !why.empty() && check.reasons.empty())
    check.reasons.push_back(std::move(why));
  check.verdict = check.reasons.empty() ? Verdict::pass : Verdict::inconclusive;
  check.visible_share =
      verdict::visible_share(now, before.runs(), work.against ? most : before.runs(), most, error);
  return check;
}

}  // namespace hearsay::questions
