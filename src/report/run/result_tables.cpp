#include "report/run/result_tables.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <tuple>

#include "base/formatting.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/gaps.hpp"

namespace hearsay::report {
namespace {

using metrics::Outcome;
using metrics::VersionRecord;

constexpr std::size_t kMaxLostShown = 10;

/// Whether no node has the version any more, up or down.
bool wiped_out(const Outcome& outcome, const VersionRecord& version) {
  return !version.never_entered() && version.holding == 0 && version.required == outcome.nodes;
}

std::string reach(const Outcome& outcome, const VersionRecord& version) {
  if (version.never_entered()) return "reached no node";
  if (wiped_out(outcome, version)) return "every node that had it lost its data";
  if (metrics::is_late(version) || (version.required > 0 && version.holding == version.required))
    return "reached every node, but too late";
  return fmt::format("reached {} of {} nodes", version.holding, version.required);
}

/// Returns the number of nodes that are missing the version and were down while it spread.
std::uint32_t absent(const VersionRecord& version) { return version.down + version.returned; }

/// Whether the version was lost only because nodes were down. Returns false if one of those nodes came back,
/// no message to the missing nodes failed, and faults dropped some, since the drops are then the likelier
/// cause.
bool missed_only_down_nodes(const Outcome& outcome, const VersionRecord& version) {
  if (version.returned > 0 && version.refused == 0 && !version.dropped.empty()) return false;
  return version.end == metrics::VersionEnd::lost && absent(version) > 0 &&
         absent(version) == version.required - version.holding && !wiped_out(outcome, version);
}

/// Names the nodes that `absent` counts: "node 2", "nodes 1 and 2", or "9 nodes (1, 2, 3, 4, 5, 6, …)".
std::string down_nodes_of(const VersionRecord& version) {
  if (version.down_nodes.size() == absent(version)) return nodes_in_words(version.down_nodes);
  return format_count(absent(version), "node") +
         (version.down_nodes.empty() ? "" : fmt::format(" ({}, …)", fmt::join(version.down_nodes, ", ")));
}

/// Returns `was down (fault "crash")`, or `were down for a while`.
std::string absence_in_words(const Outcome& outcome, const VersionRecord& version) {
  std::vector<std::string> kills;
  for (std::uint32_t i = 0; i < outcome.faults.size(); ++i)
    if (std::ranges::contains(version.kills, i)) kills.push_back(quote(outcome.faults[i].name));
  return fmt::format("{} down{}{}", absent(version) == 1 ? "was" : "were",
                     version.returned > 0 ? " for a while" : "",
                     kills.empty() ? "" : fmt::format(" (fault {})", fmt::join(kills, " or ")));
}

std::string noun_of(const Outcome& outcome) { return outcome.programs ? "write" : "version"; }

/// Returns "version 8", "23 versions (8 to 30)", or just "46 versions" unless they are consecutive in a
/// single run.
std::string versions_in_words(const Outcome& outcome, const std::vector<const VersionRecord*>& all) {
  const Version first = all.front()->version;
  const Version last = all.back()->version;
  if (outcome.runs > 1 || last - first + 1 != std::ssize(all))
    return format_count(all.size(), noun_of(outcome));
  return first == last
             ? fmt::format("{} {}", noun_of(outcome), first)
             : fmt::format("{} ({} to {})", format_count(all.size(), noun_of(outcome)), first, last);
}

std::string obstacles(const Outcome& outcome, const VersionRecord& version) {
  if (wiped_out(outcome, version)) return "";
  std::string text;
  if (absent(version) > 0)
    text += fmt::format("; {} {}", down_nodes_of(version), absence_in_words(outcome, version));
  for (const metrics::DroppedMessages& taken : version.dropped) {
    text += fmt::format("; {} dropped {} to nodes that lack it", quote(outcome.faults.at(taken.fault).name),
                        format_count(taken.messages, "message"));
  }
  if (version.refused > 0)
    text += fmt::format("; {} to nodes that lack it failed", format_count(version.refused, "message"));
  return text;
}

std::string lost_version(const Outcome& outcome, const VersionRecord& version) {
  const std::string run = outcome.runs == 1 ? "" : fmt::format(" of seed {}", outcome.seed + version.run);
  return fmt::format("{} version {}{}: {}{}", metrics::is_late(version) ? "late" : "lost", version.version,
                     run, reach(outcome, version), obstacles(outcome, version));
}

}  // namespace

/// A failed expectation with the severity `warn` gets "!" instead of "✗".
std::string mark_of(const verdict::ExpectationResult& evaluated, const TextStyle& style) {
  if (evaluated.is_waived) return "–";
  if (evaluated.has_gaps) return coloured(evaluated.verdict, "(✓)", style);
  const bool warns =
      evaluated.severity == scenario::Severity::warn && evaluated.verdict == verdict::Verdict::fail;
  return warns ? coloured(verdict::Verdict::inconclusive, "!", style)
               : coloured(evaluated.verdict, word_for(evaluated.verdict, "✓", "✗", "?"), style);
}

std::string in_full(const verdict::ExpectationResult& evaluated) {
  std::string text = printable(evaluated.that);
  if (!evaluated.during.empty()) text += " during " + quote(evaluated.during);
  if (evaluated.severity == scenario::Severity::warn) text += " (warn)";
  return text;
}

const scenario::MetricSpec* metric_of(const Result& result, std::size_t expectation) {
  const std::vector<scenario::Expectation>& all = result.scenario.expectations;
  return expectation < all.size() && result.outcome.programs ? all[expectation].condition.spec : nullptr;
}

/// For a metric that counts findings, `MetricSpec::plain` names the property that holds if the count is 0,
/// such as "membership converges". So that name is returned only for a bound that allows 0 but not 1.
std::string_view plain_name_of(const Result& result, std::size_t expectation) {
  const scenario::MetricSpec* const metric = metric_of(result, expectation);
  if (metric == nullptr) return "";
  const scenario::Condition& condition = result.scenario.expectations[expectation].condition;
  return metric->counts_findings() && (!condition.holds(0) || condition.holds(1)) ? "" : metric->plain;
}

Table expectations_of(const Result& result) {
  Table table({{"", Align::left}, {"", Align::left}, {"", Align::left}});
  for (std::size_t i = 0; i < result.evaluation.expectations.size(); ++i) {
    const verdict::ExpectationResult& evaluated = result.evaluation.expectations[i];
    const std::string_view name = plain_name_of(result, i);
    table.add({mark_of(evaluated, {}),
               name.empty() ? in_full(evaluated) : fmt::format("{}: {}", name, in_full(evaluated)),
               evaluated.why});
  }
  return table;
}

std::vector<std::string> lost_to_down_nodes(const Outcome& outcome) {
  constexpr std::size_t kMaxGroups = 5;
  std::map<std::tuple<std::uint32_t, std::vector<NodeId>, std::vector<std::uint32_t>>,
           std::vector<const VersionRecord*>>
      groups;
  for (const VersionRecord& version : outcome.versions)
    if (missed_only_down_nodes(outcome, version))
      groups[{absent(version), version.down_nodes, version.kills}].push_back(&version);
  std::vector<std::string> sentences;
  std::size_t unreported = 0;
  for (const auto& [nodes, all] : groups) {
    if (sentences.size() == kMaxGroups)
      unreported += all.size();
    else
      sentences.push_back(fmt::format(
          "{} missed only {}, which {}", versions_in_words(outcome, all), down_nodes_of(*all.front()),
          absence_in_words(outcome, *std::ranges::max(all, {}, &VersionRecord::returned))));
  }
  if (unreported > 0)
    sentences.push_back(format_count(unreported, "more " + noun_of(outcome)) +
                        " missed only nodes that were down");
  if (!groups.empty() && outcome.messages.dropped > 0)
    sentences.emplace_back("faults also dropped messages, so these nodes might lack " + noun_of(outcome) +
                           "s even if they were up");
  if (!groups.empty() &&
      std::ranges::none_of(outcome.versions, [](const VersionRecord& each) { return each.returned > 0; }))
    sentences.emplace_back("to ignore nodes that are down, set cluster.commit = \"alive\"");
  return sentences;
}

std::uint64_t unchecked_writes(const Outcome& outcome) {
  return outcome.programs ? checks::gaps_of(checks::kCommits, *outcome.programs).unchecked : 0;
}

std::uint64_t count_lost_to_down_nodes(const Outcome& outcome) {
  return static_cast<std::uint64_t>(std::ranges::count_if(
      outcome.versions, [&](const VersionRecord& each) { return missed_only_down_nodes(outcome, each); }));
}

std::string describe_missing_after_restart(const Outcome& outcome) {
  if (outcome.programs || outcome.restarted.named.empty()) return "";
  std::vector<std::string> parts;
  parts.reserve(outcome.restarted.named.size() + 1);
  for (const auto& [node, versions] : outcome.restarted.named)
    parts.push_back(fmt::format("node {} lacks {}", node, format_count(versions, "version")));
  if (outcome.restarted.of_others > 0)
    parts.push_back(fmt::format("the others lack {} in all", outcome.restarted.of_others));
  return fmt::format("restarted nodes still lack versions from before their restart{}: {}",
                     outcome.runs > 1 ? fmt::format(", summed over {} runs", outcome.runs) : "",
                     fmt::join(parts, ", "));
}

std::vector<std::string> lost_versions(const Outcome& outcome) {
  std::vector<std::string> sentences = lost_to_down_nodes(outcome);
  if (std::string missing_text = describe_missing_after_restart(outcome); !missing_text.empty())
    sentences.insert(sentences.begin(), std::move(missing_text));
  std::size_t all_lost = 0;
  std::size_t lost = 0;
  std::size_t perhaps_late = 0;
  for (const VersionRecord& version : outcome.versions) {
    if (version.end != metrics::VersionEnd::lost) continue;
    if (version.unsure || version.earliest != kNever) ++perhaps_late;
    ++all_lost;
    if (missed_only_down_nodes(outcome, version)) continue;
    if (++lost <= kMaxLostShown) sentences.push_back(lost_version(outcome, version));
  }
  if (lost > kMaxLostShown)
    sentences.push_back(fmt::format("and {} more; --json and --csv list all", lost - kMaxLostShown));
  if (outcome.lag && !outcome.programs && perhaps_late > 0)
    sentences.push_back(fmt::format(
        "{} of the lost versions may have committed on a faster machine; --world sim is never late",
        perhaps_late == all_lost ? "all" : std::to_string(perhaps_late)));
  return sentences;
}

}  // namespace hearsay::report
