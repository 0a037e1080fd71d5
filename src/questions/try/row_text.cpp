#include "questions/try/row_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>
#include <string_view>
#include <vector>

#include "base/shown.hpp"
#include "base/units.hpp"
#include "checks/beliefs.hpp"
#include "checks/flaws.hpp"
#include "checks/kinds.hpp"
#include "faults/kinds.hpp"
#include "report/result_tables.hpp"

namespace hearsay::questions {

namespace {

std::string rounded_up(Duration time) {
  const Duration unit = time < kSecond ? kMillisecond : time < 10 * kSecond ? 100 * kMillisecond : kSecond;
  return format_duration(std::max((time + unit - 1) / unit, Duration{1}) * unit);
}

std::string of_versions(const TestCase& test, const measure::Outcome& outcome) {
  const measure::Programs& programs = outcome.programs.value();
  const measure::Summary summary = measure::summarize(outcome);
  if (checks::losses_in(programs) > 0)
    return fmt::format("{} of {} acknowledged versions had not reached all nodes {} after the {}",
                       checks::losses_in(programs), summary.published,
                       rounded_up(test.deadline + test.clients.quiet.value_or(kUsualQuiet)),
                       test.faults.empty() ? "last write" : "faults");
  if (programs.count_of(checks::kDiverged) + programs.count_of(checks::kUndone) +
          programs.count_of(checks::kMisordered) >
      0)
    return fmt::format("some keys are wrong after {} writes", summary.published);
  const bool has_excuses = programs.count_of(checks::kBehind) + programs.count_of(checks::kOutsiders) +
                               programs.count_of(checks::kUnsynced) >
                           0;
  if (!test.is_durable || has_excuses) return "all nodes have the later versions";
  std::string text = programs.tally_of(checks::kDiverged)
                         ? fmt::format("all nodes serve the same after {} writes", summary.published)
                         : fmt::format("all {} versions on all nodes", summary.published);
  const auto median = measure::latency(summary, 0.5);
  if (!test.clients.timed || !median) return text;
  const Duration rounded = std::max((*median + kMillisecond - 1) / kMillisecond, Duration{1}) * kMillisecond;
  return text + ", half of them within " + (test.length > 0 ? rounded_up(*median) : format_duration(rounded));
}

/// "all see the kill after 6s", or "2 false deaths". Empty if the run does not show the figure.
std::string of_figure(const checks::Figure& figure, const measure::Programs& found) {
  const std::optional<measure::Tally> tally = found.tally_of(figure.name);
  if (figure.in_row.empty() || !tally || tally->count == 0) return "";
  const std::int64_t value = figure.value_of(*tally);
  if (figure.unit == checks::Figure::Unit::count)
    return value == 0 ? fmt::format("no {}", figure.in_row)
                      : report::plural(static_cast<std::uint64_t>(value), figure.in_row);
  return value == 0 || value == kNever ? "" : fmt::format("{} after {}", figure.in_row, rounded_up(value));
}

}  // namespace

bool goes_unnoticed(const TestCase& test, const TestResult& result) {
  const auto silences = [](const PlannedFault& fault) {
    const faults::Effect effect = faults::kind_named(fault.kind).known.effect;
    return effect == faults::Effect::stops || effect == faults::Effect::pauses ||
           effect == faults::Effect::separates;
  };
  const std::optional<measure::Tally> deaths = result.found().tally_of(checks::kDeaths);
  return deaths && deaths->sum == 0 && std::ranges::any_of(test.faults, silences);
}

std::string refusals_in(const TestResult& result) {
  const std::vector<measure::Finding> refused = result.found().findings_of(checks::kRefused);
  return refused.empty() ? "" : ". " + capitalized(refused.front().text);
}

std::string what_held(const TestCase& test, const TestResult& result) {
  std::vector<std::string> parts;
  if (!result.outcome.versions.empty() && (test.is_durable || result.has_judged_versions()))
    parts.push_back(of_versions(test, result.outcome));
  for (const checks::Figure* figure : checks::figures()) parts.push_back(of_figure(*figure, result.found()));
  if (const auto differences = result.found().tally_of(checks::kDisagreements);
      differences && differences->sum == 0 &&
      result.found().count_of(checks::kBehind) + result.found().count_of(checks::kOutsiders) +
              result.found().count_of(checks::kUnsynced) ==
          0)
    parts.emplace_back("all agree");
  if (goes_unnoticed(test, result))
    parts.emplace_back(test.versions == 0 ? "no node noticed the fault"
                                          : "no node noticed that another one was away");
  std::erase(parts, "");
  if (std::ranges::count(test.faults, "kill", &PlannedFault::kind) == 0)
    for (std::string& part : parts)
      if (constexpr std::string_view kKill = "all see the kill"; part.starts_with(kKill))
        part.replace(0, kKill.size(), "all see it gone");
  return fmt::format("{}{}", fmt::join(parts, "; "), refusals_in(result));
}

std::string how_late(const Waited& waited) {
  return fmt::format("after more than {} and at most {} without faults", format_duration(waited.too_short),
                     format_duration(waited.quiet));
}

std::string what_failed(const TestResult& result) {
  const verdict::Failure& failure = result.failures.front();
  const measure::Finding& first = failure.finding;
  if (!failure.is_mistake()) return first.text.empty() ? failure.text() : "without any fault, " + first.text;
  std::set<std::string> different;
  for (const measure::Finding& finding : result.found().findings_of(first.figure))
    different.insert(finding.text);
  const bool advises = failure.figure->story == checks::Figure::Story::members;
  return first.text +
         (different.size() == 1
              ? ""
              : fmt::format(". There {} like this", different.size() == 2
                                                        ? "is 1 more"
                                                        : fmt::format("are {} more", different.size() - 1))) +
         (advises ? ". " + capitalized(first.flaw.should) : "");
}

std::string why_untested(const verdict::Judgement& judgement) {
  for (const verdict::Judged& judged : judgement.expectations)
    if (judged.verdict != verdict::Verdict::pass) return judged.why;
  return judgement.reasons.empty() ? "" : judgement.reasons.front();
}

std::string waste_in(const TestCase& calm, const measure::Outcome& outcome) {
  const std::uint64_t many =
      std::max<std::uint64_t>(200, 10ULL * calm.nodes * (calm.nodes - 1));  // ten on each link
  const std::uint64_t each = outcome.messages.sent / std::max<std::size_t>(outcome.versions.size(), 1);
  if (each < many) return "";
  return fmt::format(
      "but that took {} messages for each version: do nodes send on versions that they already know?", each);
}

std::string in_short(const TestCase& test) {
  constexpr std::array kOld = {"", " (one old)", " (half old)", " (all but one old)", ""};
  const std::string size = report::plural(test.nodes, "node") + kOld.at(static_cast<std::size_t>(test.old)) +
                           (test.versions == 0 ? "" : fmt::format(", {} writes", test.versions));
  std::vector<std::string_view> parts = {size};
  for (const PlannedFault& fault : test.faults)
    if (test.nodes >= fault.least_nodes && std::ranges::count(parts, fault.noun) == 0)
      parts.emplace_back(fault.noun);
  return fmt::format("{}", fmt::join(parts, ", "));
}

void Reach::add(const TestCase& test, const TestResult& result) {
  const measure::Outcome& outcome = result.outcome;
  least_nodes_ = ++runs_ == 1 ? test.nodes : std::min(least_nodes_, test.nodes);
  most_nodes_ = std::max(most_nodes_, test.nodes);
  writes_ = std::max<std::uint64_t>(writes_, outcome.versions.size());
  if (test.only_crashes_fail) return;
  lossy_ += result.loses_versions() ? 1 : 0;
  for (const checks::Figure* figure : checks::figures())
    if (const auto tally = result.found().tally_of(figure->name);
        tally && !figure->in_row.empty() && figure->unit == checks::Figure::Unit::time &&
        tally->greatest != kNever)
      waits_[figure] = std::max(waits_[figure], tally->greatest);
  for (const measure::Evidence& evidence : outcome.faults) {
    const auto fault = std::ranges::find(test.faults, evidence.name, &PlannedFault::name);
    if (evidence.hit > 0 && fault != test.faults.end()) fault_ = std::max(fault_, fault->length.value_or(0));
  }
}

std::string Reach::text() const {
  const std::string cut = unjudged_ == 0 ? "" : fmt::format("; {} more ended without a verdict", unjudged_);
  if (runs_ == 0) return "no run came to a verdict; give it more time with --for";
  const std::string nodes = least_nodes_ == most_nodes_ ? "" : fmt::format("{} to ", least_nodes_);
  const std::string faults =
      fault_ < kSecond ? ""
                       : fmt::format(", faults of up to {}", format_duration(fault_ / kSecond * kSecond));
  const std::string writes = writes_ == 0 ? "" : fmt::format(", up to {} writes", writes_);
  std::string waits;
  for (const checks::Figure* figure : checks::figures())
    if (const auto wait = waits_.find(figure); wait != waits_.end() && wait->second > 0)
      waits += fmt::format("; {} after at most {}", figure->in_row, rounded_up(wait->second));
  const std::string lossy =
      lossy_ == 0 ? "" : fmt::format("; {} lost versions", report::plural(lossy_, "run"));
  return fmt::format("{} run{} with {}{} node{}{}{}{}{}{}", runs_, runs_ == 1 ? "" : "s", nodes, most_nodes_,
                     most_nodes_ == 1 ? "" : "s", writes, faults, waits, lossy, cut);
}

}  // namespace hearsay::questions
