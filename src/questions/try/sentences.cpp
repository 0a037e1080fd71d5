#include "questions/try/sentences.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string_view>
#include <vector>

#include "base/units.hpp"

namespace hearsay::questions {

std::string what_held(const Attempt& attempt, const measure::Outcome& outcome) {
  const measure::Summary summary = measure::summarize(outcome);
  std::string text = fmt::format("all {} versions on all nodes", summary.published);
  const auto median = measure::latency(summary, 0.5);
  if (!attempt.clients.timed || !median) return text;
  const Duration rounded = std::max((*median + kMillisecond - 1) / kMillisecond, Duration{1}) * kMillisecond;
  return text + ", half of them within " + format_duration(rounded);
}

std::string how_late(const Waited& waited) {
  return fmt::format("after more than {} and at most {} without faults", format_duration(waited.too_short),
                     format_duration(waited.quiet));
}

std::string what_failed(const measure::Programs& programs) {
  for (const auto* findings : {&programs.crashes, &programs.gone, &programs.missing}) {
    if (findings->empty()) continue;
    std::set<std::string_view> different;
    for (const measure::Finding& finding : *findings) different.insert(finding.text);
    const std::size_t more = different.size() - 1;
    return findings->front().text + (more == 0 ? "" : fmt::format("; {} more like this", more));
  }
  return "";
}

std::string why_untested(const verdict::Judgement& judgement) {
  for (const verdict::Judged& judged : judgement.expectations)
    if (judged.verdict != verdict::Verdict::pass) return judged.why;
  return judgement.reasons.empty() ? "" : judgement.reasons.front();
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
  const std::string size =
      fmt::format("{} node{}, {} writes", attempt.nodes, attempt.nodes == 1 ? "" : "s", attempt.versions);
  std::vector<std::string_view> parts = {size};
  for (const PlannedFault& fault : attempt.faults)
    if (attempt.nodes >= fault.least_nodes && parts.back() != fault.noun) parts.emplace_back(fault.noun);
  return fmt::format("{}", fmt::join(parts, ", "));
}

void Reach::add(const Attempt& attempt, const measure::Outcome& outcome) {
  least_nodes_ = ++runs_ == 1 ? attempt.nodes : std::min(least_nodes_, attempt.nodes);
  most_nodes_ = std::max(most_nodes_, attempt.nodes);
  writes_ = std::max<std::uint64_t>(writes_, outcome.versions.size());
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
  return fmt::format("{} run{} with {}{} node{}, up to {} writes{}{}", runs_, runs_ == 1 ? "" : "s", nodes,
                     most_nodes_, most_nodes_ == 1 ? "" : "s", writes_, faults, cut);
}

}  // namespace hearsay::questions
