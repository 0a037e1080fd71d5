#include "store/earlier.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <ranges>

namespace hearsay::store {
namespace {

constexpr std::array<std::string_view, 6> kLists = {"gone",     "missing",  "crashes",
                                                    "warnings", "mistaken", "cases"};

}  // namespace

std::span<const std::string_view> lists_of(Schema schema) {
  constexpr std::size_t kOfThird = 4;
  return std::span(kLists).first(schema == Schema::third ? kOfThird : kLists.size());
}

std::string_view list_of(const metrics::Finding& finding) {
  if (finding.metric.empty()) return "warnings";
  const auto* const list = std::ranges::find(kLists, finding.metric);
  return list == kLists.end() ? "cases" : *list;
}

std::string metric_in(std::string_view list, const metrics::Finding& finding) {
  return list == "warnings" ? "" : list == "cases" ? finding.kind.name : std::string(list);
}

void add_metrics(const std::vector<Members>& members, metrics::Outcome& outcome) {
  metrics::ProgramResult& programs = outcome.programs.value();
  std::vector<std::map<std::string, std::int64_t>> counts(outcome.runs, {{"crashes", 0}});
  for (const metrics::VersionRecord& version : outcome.versions)
    if (version.run < counts.size()) counts[version.run].insert({{"gone", 0}, {"missing", 0}});
  for (std::size_t run = 0; run < std::min(members.size(), counts.size()); ++run) counts[run]["mistaken"] = 0;
  for (const metrics::Finding& finding : programs.findings)
    if (finding.run < counts.size() && list_of(finding) == finding.metric)
      ++counts[finding.run][finding.metric];
  programs.stats.resize(std::max(counts.size(), members.size()));
  for (std::size_t run = 0; run < counts.size(); ++run)
    for (const auto& [name, count] : counts[run]) programs.stats[run][name].add(count);
  for (auto [seen, stats] : std::views::zip(members, programs.stats)) {
    stats["detection"] = seen.detection;
    stats["merge"] = seen.merge;
    stats["false_deaths"].add(seen.false_deaths);
    stats["watched"].add(seen.watched);
  }
}

std::vector<Members> members_in(const metrics::ProgramResult& programs) {
  std::vector<Members> all;
  for (const metrics::StatsByMetric& run : programs.stats)
    if (run.contains("watched"))
      all.push_back(
          {run.at("detection"), run.at("merge"), run.at("false_deaths").sum, run.at("watched").sum});
  return all;
}

}  // namespace hearsay::store
