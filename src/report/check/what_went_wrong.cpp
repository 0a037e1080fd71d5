#include "report/check/what_went_wrong.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <set>
#include <vector>

#include "base/formatting.hpp"
#include "base/rounded.hpp"
#include "base/text.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/finding_kinds.hpp"
#include "regression/amounts.hpp"
#include "regression/samples.hpp"

namespace hearsay::report {
namespace {

using regression::Change;
using regression::Reason;

std::uint64_t runs_with(double share, std::size_t runs) {
  return static_cast<std::uint64_t>(std::llround(share * static_cast<double>(runs)));
}

/// Returns a parenthesis that counts the runs with this signature whose recovery period was shortened, since
/// those might have recovered later. Returns "" if there are none.
std::string shortened_runs_in_words(const CheckResult& check, const Change& change) {
  const std::optional<metrics::ProgramResult>& run_result = check.result.outcome.programs;
  if (!run_result) return "";
  std::set<std::size_t> runs;
  for (const metrics::Finding& each : run_result->findings)
    if (each.run < run_result->stats.size() && run_result->stats[each.run].contains(checks::kShortenedWait) &&
        checks::signature_of(each) == change.name)
      runs.insert(each.run);
  return runs.empty() ? "" : fmt::format(" ({} of them after a shortened wait)", runs.size());
}

std::string frequency_in_words(const CheckResult& check, const Change& change) {
  const bool is_warning = change.spec == nullptr || change.spec->zero != scenario::MetricSpec::Zero::always;
  const std::uint64_t now = runs_with(change.now, change.runs_now);
  return fmt::format(
      "{} of {} {} {}{}, and {}", now, format_count(change.runs_now, "run"), now == 1 ? "has" : "have",
      is_warning ? "this warning" : "this failure", shortened_runs_in_words(check, change),
      change.before > 0 ? fmt::format("{} of {} in the baseline",
                                      runs_with(change.before, change.runs_before), change.runs_before)
                        : "none in the baseline");
}

std::string growth_in_words(const Change& change) {
  if (change.reason == Reason::new_expectation || change.is_consequence() ||
      has_same_formatted_values(change))
    return change_text(change);
  if (change.kind == regression::Kind::bound)
    return fmt::format("{} held for {} in the baseline, and now for {}", quote(change.name),
                       format_value(change, change.before), format_value(change, change.now));
  if (const scenario::MetricSpec* const metric = change.spec; metric != nullptr && !metric->breach.empty() &&
                                                              !metric->counts_findings() &&
                                                              change.statistic == Change::Statistic::usual)
    return fmt::format("{} {} {}{} a run, against {} in the baseline", metric->breach,
                       format_value(change, change.now), metric->item, change.now == 1 ? "" : "s",
                       format_value(change, change.before));
  return fmt::format("{} {} from {} in the baseline to {}{}", plain_name(change, false),
                     change.now < change.before ? "fell" : "grew", format_value(change, change.before),
                     change.is_lower_bound ? "more than " : "", format_value(change, change.now));
}

/// Describes the slowest version of `run`. A lost version counts as the slowest.
std::string slowest_version_in(const metrics::Outcome& outcome, std::size_t run) {
  const metrics::VersionRecord* slowest = nullptr;
  for (const metrics::VersionRecord& each : outcome.versions)
    if (each.run == run && (slowest == nullptr || each.latency() > slowest->latency())) slowest = &each;
  if (slowest == nullptr) return "";
  std::string text =
      fmt::format("version {} was published at {}, and ", slowest->version, format_time(slowest->published));
  if (slowest->latency() != kNever)
    return text + "needed " + rounded_duration(slowest->latency()) + " to commit";
  text += fmt::format("reached {} of {} nodes in time", slowest->holding, slowest->required);
  const auto max = std::ranges::max_element(slowest->dropped, {}, &metrics::DroppedMessages::messages);
  if (max == slowest->dropped.end()) return text;
  return fmt::format("{}. {} dropped {} of its messages", text, quote(outcome.faults.at(max->fault).name),
                     max->messages);
}

/// Describes what happened in the worst run of a change, or returns "" if there are no details.
std::string worst_case_in_words(const CheckResult& check, const Change& change) {
  const metrics::Outcome& outcome = check.result.outcome;
  const std::size_t run = change.seeds.front() - outcome.seed;
  if (change.is_any_traffic()) return moved_traffic_in_words(change, check.result.scenario);
  if (change.kind == regression::Kind::bound && change.spec == nullptr)
    for (const verdict::ExpectationResult& evaluated : check.result.evaluation.expectations)
      if (regression::same_expectation(regression::text_of(evaluated.that, evaluated.during), change.name))
        return evaluated.why;
  if (!outcome.programs) return slowest_version_in(outcome, run);
  const metrics::ProgramResult& run_result = *outcome.programs;
  if (change.kind == regression::Kind::signature) {
    const auto own = std::ranges::find_if(run_result.findings, [&](const metrics::Finding& each) {
      return each.run == run && checks::signature_of(each) == change.name;
    });
    return own == run_result.findings.end() ? change.name : own->text;
  }
  if (change.reason == Reason::no_longer_measured && run_result.unevaluated.contains(change.name))
    return run_result.unevaluated.at(change.name);
  if (change.spec != nullptr) return run_result.worst_case_of(change.spec->name, run);
  if (change.name == checks::kUnobservedWrite) return run_result.worst_case_of(change.name, run);
  return run_result.worst_case_of(change.name == "acknowledged" ? checks::kRefused : checks::kSlowestWrite,
                                  run);
}

std::string storm_in_words(const CheckResult& check, const Change& storm) {
  std::string text = "a traffic storm: " + worst_case_in_words(check, storm);
  const auto sent = std::ranges::find(check.changes, regression::Kind::messages, &Change::kind);
  if (sent == check.changes.end()) return text;
  text += fmt::format(". The busiest run of the baseline sent {}", rounded_number(sent->before));
  // `sent->part` is the kind of traffic that changed most. Mention it only if it has at least doubled or has
  // no baseline value, and so shows the storm. It may not, since traffic before time 0 is not broken down by
  // kind.
  const bool shows_storm = sent->part && !(sent->part->now < 2 * sent->part->before);
  return shows_storm ? text + sentence_on_traffic(*sent, check.result.scenario) : text;
}

/// Returns the words that connect the change's value, which summarizes many runs, to the details of its worst
/// run.
std::string lead_to_worst_run(const Change& change) {
  if (change.kind == regression::Kind::signature || change.reason == Reason::new_expectation ||
      change.reason == Reason::no_longer_measured)
    return ": ";
  if (std::isnan(change.in_worst_run)) return ". In one run, ";
  const std::string value = format_value(change, change.in_worst_run);
  return (value == format_value(change, change.now) && !shows_tail(change)) || change.is_lower_bound
             ? ": "
             : fmt::format(
                   ". {} {}: ", change.kind == regression::Kind::count ? "One run had" : "In one run, it was",
                   value);
}

}  // namespace

std::string moved_traffic_in_words(const Change& change, const scenario::Scenario& scenario) {
  constexpr std::array kTimes = {"before the faults, ", "during the faults, ", "after the faults, "};
  if (!change.part) return "";
  const regression::TrafficPart& part = *change.part;
  const std::string_view unit = !scenario.programs.server ? "messages"
                                : change.spec != nullptr  ? change.spec->counted
                                                          : "packets";
  const char* const when = scenario.faults.empty() ? "" : kTimes.at(static_cast<std::size_t>(part.time));
  if (std::isnan(part.before))
    return fmt::format("{}most of it is {}, with {} {} a second", when, part.kind, rounded_number(part.now),
                       unit);
  if (rounded_number(part.before) == rounded_number(part.now)) return "";
  return fmt::format("{}traffic {} {} {} from {} to {} {} a second", when,
                     scenario.programs.server ? "on" : "of type", part.kind,
                     part.now > part.before ? "grew" : "fell", rounded_number(part.before),
                     rounded_number(part.now), unit);
}

std::string sentence_on_traffic(const Change& change, const scenario::Scenario& scenario) {
  const std::string moved = moved_traffic_in_words(change, scenario);
  return moved.empty() ? "" : ". " + capitalized(moved);
}

std::string change_of_most_scenarios(const CheckResults& checks) {
  constexpr std::size_t kMinScenarios = 3;
  std::map<std::string, std::vector<const Change*>> by_metric;
  for (const CheckResult& check : checks.all)
    for (const Change& each : check.changes)
      if (each.status >= regression::Status::undecided && each.statistics.loss > regression::Strength::none &&
          each.kind != regression::Kind::signature && each.kind != regression::Kind::bound &&
          each.kind != regression::Kind::rate && each.now > each.before && !has_same_formatted_values(each))
        by_metric[each.name].push_back(&each);
  const auto growth = [](const Change* each) { return each->now / regression::at_least_small(each->before); };
  const Change* typical = nullptr;
  std::size_t scenarios = 0;
  for (auto& [name, changes] : by_metric) {
    std::ranges::sort(changes, {}, growth);
    const Change* const median = changes[changes.size() / 2];
    if (changes.size() < kMinScenarios || 2 * changes.size() <= checks.all.size() ||
        (typical != nullptr && growth(median) <= growth(typical)))
      continue;
    typical = median;
    scenarios = changes.size();
  }
  if (typical == nullptr) return "";
  return fmt::format("{} grew in {} of {} scenarios, typically from {} to {}. ",
                     capitalized(plain_name(*typical, false)), scenarios, checks.all.size(),
                     format_value(*typical, typical->before), format_new_value(*typical));
}

std::string what_went_wrong(const CheckResult& check, const Change& change) {
  const std::string where = fmt::format("In {}, ", quote(check.result.scenario.name));
  const std::string seed = fmt::format(" (seed {})", change.seeds.front());
  if (change.reason == Reason::storm && change.kind == regression::Kind::signature)
    return where + "there is " + storm_in_words(check, change) + seed;
  const std::string head = change.kind == regression::Kind::signature ? frequency_in_words(check, change)
                                                                      : growth_in_words(change);
  const std::string worst = worst_case_in_words(check, change);
  if (worst.empty()) return where + head;
  const bool is_of_one_run =
      !change.is_any_traffic() && (change.kind != regression::Kind::bound || change.spec != nullptr);
  if (!is_of_one_run) return where + head + ": " + worst;
  return where + head + lead_to_worst_run(change) + worst + seed;
}

}  // namespace hearsay::report
