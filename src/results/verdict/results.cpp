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

}  // namespace

void add_results(const measure::Outcome& outcome, Figures& figures) {
  if (!outcome.programs) return;
  for (const checks::Figure* figure : checks::figures()) {
    add_row_of(*figure, *outcome.programs, figures);
    if (figure->is_traffic) add_row_of({.name = figure->per, .meaning = ""}, *outcome.programs, figures);
  }
  std::map<std::string, Figures::Row>& findings = figures.findings.emplace();
  // An endless exchange only restates the traffic, which has its own metrics.
  for (const measure::Finding& finding : outcome.programs->findings)
    if (const checks::Figure* const figure = checks::figure_named(finding.figure);
        figure == nullptr ? finding.flaw.kind != checks::kEndlessExchange.kind : figure->counts_findings())
      findings.try_emplace(checks::signature_of(finding), figures.runs()).first->second.at(finding.run) = 1;
  figures.slowest.assign(figures.runs(), 0);
  for (const measure::VersionRecord& version : outcome.versions)
    if (std::uint64_t& slowest = figures.slowest.at(version.run); version.latency() != kNever)
      slowest = std::max(slowest, static_cast<std::uint64_t>(version.latency()));
}

const Figures::Row& crashes_of(const Figures& figures) {
  static const Figures::Row unknown;
  const auto crashes = figures.named.find(std::string(checks::kCrashes));
  return crashes == figures.named.end() ? unknown : crashes->second;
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
