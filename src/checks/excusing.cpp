#include "checks/excusing.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/text.hpp"
#include "checks/flaws.hpp"
#include "checks/kinds.hpp"
#include "checks/signature.hpp"

namespace hearsay::checks {
namespace {

using history::Excuse;
using measure::Finding;

/// The figure and the kind of the warning that an excuse gives.
std::pair<std::string_view, const measure::Flaw*> warning_of(const Excuse& excuse) {
  switch (excuse.cause) {
    case Excuse::Cause::lost_data:
      return {kUnsynced, &kNotSynced};
    case Excuse::Cause::outsider:
      return {kOutsiders, &kStaysOutside};
    case Excuse::Cause::failed_join:
      return {kOutsiders, &kGivesUpJoining};
    case Excuse::Cause::damage:
      return {kDamaged, &kTrustsBytes};
    case Excuse::Cause::wrong_clock:
      return {kMisordered, &kTrustsClock};
    case Excuse::Cause::death:
      break;
  }
  return {kFewerWriters, &kNeedsTheDead};
}

bool reaches(const Excuse& excuse, const Finding& finding) {
  const Tick until = finding.scope.until == kNever ? finding.at : finding.scope.until;
  return excuse.from <= until && std::min(finding.scope.since, until) <= excuse.until &&
         std::ranges::any_of(finding.scope.symptoms,
                             [&](measure::Symptom each) { return excuse.explains(each); });
}

/// An excuse of each node; nothing if some node has none.
std::optional<std::vector<const Excuse*>> excuses_of_side(const std::vector<NodeId>& side,
                                                          const std::vector<const Excuse*>& excuses) {
  std::vector<const Excuse*> used;
  for (const NodeId node : side) {
    const auto own = std::ranges::find_if(excuses, [node](const Excuse* each) {
      return !each->node || node == kInitiator || each->node == node;
    });
    if (own == excuses.end()) return {};
    used.push_back(*own);
  }
  return used;
}

bool can_fail(const Finding& finding, const scenario::Scenario& scenario) {
  const scenario::Expectation* const expectation = expectation_on(finding.figure, scenario);
  return expectation != nullptr && expectation->severity == scenario::Severity::fail;
}

/// A plain warning without a moment is advice about the description.
bool is_mistake(const Finding& finding) {
  const Figure* const figure = figure_named(finding.figure);
  return figure == nullptr ? finding.at != kNever : figure->counts_findings();
}

void excuse(Finding& finding, const std::vector<const Excuse*>& used, const scenario::Scenario& scenario) {
  std::set<std::string> faults;
  for (const Excuse* each : used)
    for (const Fate fault : each->faults)
      if (fault != kGoesOn) faults.insert(scenario.faults.at(fault - 1U).name);
  finding.excused = {finding.figure, finding.flaw.kind, {faults.begin(), faults.end()}};
  const std::string& lead = used.front()->text;
  finding.text = lead + (lead.ends_with(". ") ? capitalized(finding.text) : finding.text);
  const auto [figure, flaw] = warning_of(*used.front());
  finding.figure = figure;
  finding.flaw = *flaw;
  finding.mark = used.front()->cause == Excuse::Cause::lost_data && finding.excused->figure == kCrashes
                     ? "no start"
                     : used.front()->mark;
}

/// The faults that the words of a finding name.
std::set<Fate> faults_in(const Finding& finding, const scenario::Scenario& scenario) {
  std::set<Fate> named;
  for (std::size_t i = 0; i < scenario.faults.size(); ++i)
    if (finding.text.find(quote(scenario.faults[i].name)) != std::string::npos)
      named.insert(static_cast<Fate>(i + 1));
  return named;
}

std::optional<Finding> one_like(const Finding& finding, const std::optional<std::vector<Finding>>& others) {
  if (!others) return {};
  const auto found =
      std::ranges::find_if(*others, [&](const Finding& each) { return are_alike(finding, each); });
  return found == others->end() ? std::nullopt : std::optional(*found);
}

}  // namespace

/// A difference is explained if at most one side is left once the excused nodes are taken out.
std::vector<const Excuse*> excuses_for(const Finding& finding, std::span<const Excuse> excuses) {
  std::vector<const Excuse*> reaching;
  for (const Excuse& each : excuses)
    if (reaches(each, finding)) reaching.push_back(&each);
  // The likeliest comes first: the next one after the moment of the finding, or else the last one before it.
  std::ranges::stable_sort(reaching, {}, [&](const Excuse* each) {
    return std::pair(each->from < finding.at, std::abs(each->from - finding.at));
  });
  std::vector<std::vector<NodeId>> sides = finding.scope.sides;
  if (sides.empty()) sides = {{finding.node}};
  std::vector<const Excuse*> used;
  std::size_t left = 0;
  for (const std::vector<NodeId>& side : sides)
    if (const auto own = excuses_of_side(side, reaching))
      used.insert(used.end(), own->begin(), own->end());
    else
      ++left;
  return left <= 1 ? used : std::vector<const Excuse*>();
}

bool would_fail(const scenario::Scenario& scenario, std::span<const Excuse> excuses,
                const std::vector<Finding>& findings) {
  return std::ranges::any_of(findings, [&](const Finding& each) {
    return is_mistake(each) && can_fail(each, scenario) && excuses_for(each, excuses).empty();
  });
}

std::set<std::string> gravest_signatures(const scenario::Scenario& scenario, std::span<const Excuse> excuses,
                                         const std::vector<Finding>& findings) {
  std::map<int, std::set<std::string>> by_gravity;
  for (const Finding& each : findings)
    if (const Figure* const figure = figure_named(each.figure);
        figure != nullptr && would_fail(scenario, excuses, {each}))
      by_gravity[figure->gravity].insert(signature_of(each));
  return by_gravity.empty() ? std::set<std::string>() : by_gravity.rbegin()->second;
}

bool are_alike(const Finding& one, const Finding& other) {
  const Figure* const first = figure_named(one.figure);
  const Figure* const second = figure_named(other.figure);
  if (first == nullptr || second == nullptr) return false;
  return (first->is_loss && second->is_loss) ||
         (first == second && one.scope.symptoms.front() == other.scope.symptoms.front());
}

void apply_excuses(const scenario::Scenario& scenario, std::span<const Excuse> excuses,
                   const RunWithout& run_without, measure::Programs& found) {
  std::optional<std::optional<std::vector<Finding>>> control;
  std::set<Fate> faults;
  for (const Excuse& each : excuses) faults.insert(each.faults.begin(), each.faults.end());
  for (Finding& finding : found.findings) {
    // Whoever writes an expectation on the writers means it also beside a dead node.
    const scenario::Expectation* const expectation = expectation_on(finding.figure, scenario);
    std::vector<Excuse> valid(excuses.begin(), excuses.end());
    if (expectation != nullptr && expectation->source == scenario::Expectation::Source::written)
      std::erase_if(valid, [](const Excuse& each) { return each.cause == Excuse::Cause::death; });
    const std::vector<const Excuse*> used = excuses_for(finding, valid);
    if (used.empty() || !is_mistake(finding)) continue;
    if (!control && can_fail(finding, scenario)) control = run_without(faults);
    if (!control || !one_like(finding, *control)) excuse(finding, used, scenario);
  }
}

void verify_causes(const scenario::Scenario& scenario, const RunWithout& run_without,
                   measure::Programs& found) {
  const std::vector<Finding> failures = failures_in(found);
  const auto gravest =
      std::ranges::find_if(failures, [&](const Finding& each) { return can_fail(each, scenario); });
  if (gravest == failures.end()) return;
  std::set<Fate> innocent;
  std::optional<Finding> without;
  for (std::set<Fate> named = faults_in(*gravest, scenario); !std::ranges::includes(innocent, named);) {
    named.insert(innocent.begin(), innocent.end());
    const std::optional<Finding> alike = one_like(*gravest, run_without(named));
    if (!alike) break;
    without = alike;
    innocent = std::exchange(named, faults_in(*alike, scenario));
  }
  if (!without) return;
  const auto is_innocent = [&](Fate fault) { return innocent.contains(fault); };
  for (Finding& finding : found.findings)
    if (are_alike(finding, *gravest) && std::ranges::any_of(faults_in(finding, scenario), is_innocent)) {
      finding.text =
          fmt::format("{}. A run {} showed this; the run with all faults fails alike", without->text,
                      innocent.size() == scenario.faults.size() ? "of this seed without faults"
                                                                : "of this seed with fewer faults");
      finding.flaw = without->flaw;
    }
}

}  // namespace hearsay::checks
