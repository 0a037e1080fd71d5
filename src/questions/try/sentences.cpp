#include "questions/try/sentences.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>
#include <string_view>
#include <vector>

#include "base/units.hpp"
#include "report/result_tables.hpp"

namespace hearsay::questions {

namespace {

std::string rounded_up(Duration time) {
  const Duration unit = time < kSecond ? kMillisecond : time < 10 * kSecond ? 100 * kMillisecond : kSecond;
  return format_duration(std::max((time + unit - 1) / unit, Duration{1}) * unit);
}

std::string of_versions(const Attempt& attempt, const measure::Outcome& outcome) {
  const measure::Programs& programs = outcome.programs.value();
  const measure::Summary summary = measure::summarize(outcome);
  if (loses_versions(outcome))
    return fmt::format("{} of {} acknowledged versions had not reached all nodes {} after the {}",
                       programs.count_of("gone") + programs.count_of("missing"), summary.published,
                       rounded_up(attempt.deadline + attempt.clients.quiet.value_or(kUsualQuiet)),
                       attempt.faults.empty() ? "last write" : "faults");
  std::string text = fmt::format("all {} versions on all nodes", summary.published);
  const auto median = measure::latency(summary, 0.5);
  if (!attempt.clients.timed || !median) return text;
  const Duration rounded = std::max((*median + kMillisecond - 1) / kMillisecond, Duration{1}) * kMillisecond;
  return text + ", half of them within " +
         (attempt.length > 0 ? rounded_up(*median) : format_duration(rounded));
}

void add_beliefs(const measure::Programs& members, std::vector<std::string>& parts) {
  const auto add = [&](const measure::Tally& waits, std::string_view what) {
    if (waits.count > 0 && waits.greatest > 0 && waits.greatest != kNever)
      parts.push_back(fmt::format("{} after {}", what, rounded_up(waits.greatest)));
  };
  add(*members.tally_of("detection"), "all see the kill");
  add(*members.tally_of("merge"), "all see all again");
  parts.push_back(members.tally_of("false_deaths")->sum == 0
                      ? "no false death"
                      : report::plural(members.tally_of("false_deaths")->sum, "false death"));
}

}  // namespace

bool loses_versions(const measure::Outcome& outcome) {
  return outcome.programs.value().count_of("gone") + outcome.programs.value().count_of("missing") > 0;
}

std::string what_held(const Attempt& attempt, const measure::Outcome& outcome) {
  std::vector<std::string> parts;
  if (!outcome.versions.empty()) parts.push_back(of_versions(attempt, outcome));
  if (outcome.programs.value().tally_of("merge")) add_beliefs(*outcome.programs, parts);
  return fmt::format("{}", fmt::join(parts, "; "));
}

std::string how_late(const Waited& waited) {
  return fmt::format("after more than {} and at most {} without faults", format_duration(waited.too_short),
                     format_duration(waited.quiet));
}

std::string what_failed(const Subject& subject, const measure::Outcome& outcome) {
  const measure::Programs& programs = outcome.programs.value();
  for (const std::string figure : {"crashes", "mistaken", "gone", "missing"}) {
    const auto all = programs.findings_of(figure);
    const auto* findings = &all;
    const bool is_of_versions = figure == "gone" || figure == "missing";
    if (findings->empty() || (is_of_versions && may_lose(subject, outcome))) continue;
    std::set<std::string_view> different;
    for (const measure::Finding& finding : *findings) different.insert(finding.text);
    const std::size_t more = different.size() - 1;
    const measure::Finding& first = findings->front();
    return first.text + (more == 0 ? "" : fmt::format("; {} more like this", more)) +
           (figure == "mistaken" ? "; " + first.flaw.should : "");
  }
  for (const measure::Finding& each : programs.findings)
    if (each.flaw.kind == "false_deaths") return "without any fault, " + each.text;
  return "";
}

std::string why_untested(const verdict::Judgement& judgement) {
  for (const verdict::Judged& judged : judgement.expectations)
    if (judged.verdict != verdict::Verdict::pass) return judged.why;
  return judgement.reasons.empty() ? "" : judgement.reasons.front();
}

std::string traffic_lacked_by(const measure::Outcome& outcome) {
  if (outcome.faults.size() != 1 || outcome.faults[0].eligible > 0) return "";
  const std::string& kind = outcome.faults[0].kind;
  return kind == "duplicate" ? "no datagrams" : kind == "reset" ? "nothing over TCP" : "";
}

std::string waste_in(const Attempt& calm, const measure::Outcome& outcome) {
  const std::uint64_t many =
      std::max<std::uint64_t>(200, 10ULL * calm.nodes * (calm.nodes - 1));  // ten on each link
  const std::uint64_t each = outcome.messages.sent / std::max<std::size_t>(outcome.versions.size(), 1);
  if (each < many) return "";
  return fmt::format(
      "but that took {} messages for each version: do nodes send on versions that they already know?", each);
}

std::string in_short(const Attempt& attempt) {
  constexpr std::array kOld = {"", " (one old)", " (half old)", " (all but one old)", ""};
  const std::string size = report::plural(attempt.nodes, "node") +
                           kOld.at(static_cast<std::size_t>(attempt.old)) +
                           (attempt.versions == 0 ? "" : fmt::format(", {} writes", attempt.versions));
  std::vector<std::string_view> parts = {size};
  for (const PlannedFault& fault : attempt.faults)
    if (attempt.nodes >= fault.least_nodes && parts.back() != fault.noun) parts.emplace_back(fault.noun);
  return fmt::format("{}", fmt::join(parts, ", "));
}

void Reach::add(const Attempt& attempt, const measure::Outcome& outcome) {
  least_nodes_ = ++runs_ == 1 ? attempt.nodes : std::min(least_nodes_, attempt.nodes);
  most_nodes_ = std::max(most_nodes_, attempt.nodes);
  writes_ = std::max<std::uint64_t>(writes_, outcome.versions.size());
  lossy_ += loses_versions(outcome) ? 1 : 0;
  if (const auto merge = outcome.programs.value().tally_of("merge"); merge && merge->greatest != kNever)
    merge_ = std::max(merge_, merge->greatest);
  for (const measure::Evidence& evidence : outcome.faults) {
    const auto fault = std::ranges::find(attempt.faults, evidence.name, &PlannedFault::name);
    if (evidence.hit > 0 && fault != attempt.faults.end())
      fault_ = std::max(fault_, fault->length.value_or(0));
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
  const std::string merge = merge_ == 0 ? "" : "; all see all again after at most " + rounded_up(merge_);
  const std::string lossy =
      lossy_ == 0 ? "" : fmt::format("; {} lost versions", report::plural(lossy_, "run"));
  return fmt::format("{} run{} with {}{} node{}{}{}{}{}{}", runs_, runs_ == 1 ? "" : "s", nodes, most_nodes_,
                     most_nodes_ == 1 ? "" : "s", writes, faults, merge, lossy, cut);
}

}  // namespace hearsay::questions
