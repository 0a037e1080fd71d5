#include "results/verdict/results.hpp"

#include <algorithm>

#include "programs/checks/flaws.hpp"
#include "programs/checks/kinds.hpp"
#include "programs/checks/signature.hpp"

namespace hearsay::verdict {
namespace {

/// A time that was broken off counts with its lower bound. A figure that no run has observed gets no row.
void add_row_of(const checks::Figure& figure, const measure::Programs& programs, Figures& figures) {
  Figures::Row row(figures.runs(), kNotJudged);
  bool is_observed = false;
  for (std::size_t run = 0; run < std::min(row.size(), programs.figures.size()); ++run) {
    const auto found = programs.figures[run].find(figure.name);
    if (found == programs.figures[run].end() || found->second.count + found->second.censored == 0) continue;
    const measure::Tally& tally = found->second;
    is_observed |= tally.count > 0;
    row[run] = static_cast<std::uint64_t>(tally.count > 0 ? checks::value_of(figure, tally)
                                                          : tally.greatest_censored);
  }
  if (is_observed) figures.named.emplace(figure.name, std::move(row));
}

/// Lowers the count of the longer run by the ratio of the times, but not below that of the other run.
void discount(std::uint64_t& count, std::uint64_t time, std::uint64_t other_count, std::uint64_t other_time) {
  if (count <= other_count || time <= other_time) return;
  const double ratio = static_cast<double>(other_time) / static_cast<double>(time);
  count = std::max(other_count, static_cast<std::uint64_t>(static_cast<double>(count) * ratio));
}

}  // namespace

void add_results(const measure::Outcome& outcome, Figures& figures) {
  if (!outcome.programs) return;
  for (const checks::Figure* figure : checks::figures()) {
    add_row_of(*figure, *outcome.programs, figures);
    if (figure->is_traffic) add_row_of({.name = figure->per, .meaning = ""}, *outcome.programs, figures);
  }
  std::map<std::string, Figures::Row>& findings = figures.findings.emplace();
  for (const measure::Finding& finding : outcome.programs->findings)
    if (const checks::Figure* const figure = checks::figure_named(finding.figure);
        figure == nullptr || figure->counts_findings())
      findings.try_emplace(checks::signature_of(finding), figures.runs()).first->second.at(finding.run) = 1;
  figures.slowest.assign(figures.runs(), 0);
  for (const measure::VersionRecord& version : outcome.versions)
    if (std::uint64_t& slowest = figures.slowest.at(version.run); version.latency() != kNever)
      slowest = std::max(slowest, static_cast<std::uint64_t>(version.latency()));
}

bool has_crash(const Figures& figures, std::size_t run) {
  const auto crashes = figures.named.find(std::string(checks::kCrashes));
  return crashes != figures.named.end() && crashes->second.at(run) > 0 &&
         crashes->second.at(run) != kNotJudged;
}

bool Pairs::has_any_above_zero() const {
  return !runs.empty() && (std::ranges::max(before) > 0 || std::ranges::max(now) > 0);
}

Pairs pairs_of(const Figures::Row& before, const Figures::Row& now) {
  Pairs pairs;
  for (std::size_t run = 0; run < std::min(before.size(), now.size()); ++run)
    if (before[run] != kNotJudged && now[run] != kNotJudged) {
      pairs.before.push_back(before[run]);
      pairs.now.push_back(now[run]);
      pairs.runs.push_back(run);
    }
  return pairs;
}

Pairs pairs_of(const scenario::Figure& figure, const Figures& before, const Figures& now) {
  const std::string name(figure.name);
  const std::string per(figure.per);
  if (!before.named.contains(name) || !now.named.contains(name)) return {};
  Figures::Row earlier = before.named.at(name);
  // Before schema 7, a baseline had 0 for a time that a run did not show.
  if (!before.findings && figure.unit == scenario::Figure::Unit::time)
    std::ranges::replace(earlier, 0U, kNotJudged);
  for (std::size_t run = 0; !figure.counts_findings() && run < std::min(before.runs(), now.runs()); ++run)
    if (has_crash(before, run) != has_crash(now, run)) earlier[run] = kNotJudged;
  Pairs pairs = pairs_of(earlier, now.named.at(name));
  if (!figure.grows_with_run || !before.named.contains(per) || !now.named.contains(per)) return pairs;
  for (std::size_t i = 0; i < pairs.runs.size(); ++i) {
    const std::uint64_t time_before = before.named.at(per)[pairs.runs[i]];
    const std::uint64_t time_now = now.named.at(per)[pairs.runs[i]];
    discount(pairs.now[i], time_now, pairs.before[i], time_before);
    discount(pairs.before[i], time_before, pairs.now[i], time_now);
  }
  return pairs;
}

std::map<std::string, Pairs> pairs_by_signature(const Figures& before, const Figures& now) {
  if (!before.findings || !now.findings) return {};
  std::map<std::string, Pairs> all;
  const Figures::Row none(std::min(before.runs(), now.runs()));
  for (const auto& [signature, row] : *before.findings) all[signature] = pairs_of(row, none);
  for (const auto& [signature, row] : *now.findings)
    all[signature] = pairs_of(all.contains(signature) ? all.at(signature).before : none, row);
  for (std::size_t run = 0; run < none.size(); ++run) {
    const auto has_gone = [run](const auto& each) { return each.second.before[run] > each.second.now[run]; };
    const auto has_come = [run](const auto& each) { return each.second.before[run] < each.second.now[run]; };
    if (std::ranges::any_of(all, has_gone) && std::ranges::any_of(all, has_come))
      for (auto& [signature, pairs] : all) pairs.before[run] = pairs.now[run] = 0;
  }
  return all;
}

std::vector<std::string> lacking_results(const Figures& before, const measure::Outcome& now) {
  Figures today = {.committed = Figures::Row(now.runs)};
  add_results(now, today);
  std::vector<std::string> names;
  for (const checks::Figure* figure : checks::figures())
    if (const std::string name(figure->name); today.named.contains(name) && !before.named.contains(name) &&
                                              !before.facts.contains(figure->expectation()))
      names.emplace_back(figure->label.empty() ? figure->name : figure->label);
  if (today.findings && !before.findings)
    names.insert(names.end(), {"the slowest commit", "the signatures of warnings"});
  return names;
}

}  // namespace hearsay::verdict
