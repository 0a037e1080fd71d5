#include "checks/judge.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "checks/excusing.hpp"
#include "checks/flaws.hpp"
#include "checks/kinds.hpp"
#include "checks/old_signature.hpp"
#include "checks/same_failure.hpp"
#include "checks/signature.hpp"
#include "scenario/secrets.hpp"

namespace hearsay::checks {
namespace {

using history::Excuse;
using metrics::Finding;

/// `rulings` are those of one figure in one run, without the excused ones.
void apply_bounds(const std::vector<Ruling*>& rulings, const scenario::Scenario& scenario) {
  metrics::Count all;
  metrics::Count unknown;
  for (Ruling* ruling : rulings) {
    ruling->entry = entry_for(ruling->finding, scenario.search);
    all.add(ruling->finding);
    if (ruling->entry.empty()) unknown.add(ruling->finding);
  }
  const Standing of_all = standing_of(all.value(), *rulings.front()->figure, scenario);
  const Standing of_unknown = standing_of(unknown.value(), *rulings.front()->figure, scenario);
  for (Ruling* ruling : rulings)
    ruling->standing = ruling->entry.empty()       ? of_unknown
                       : of_all == Standing::fails ? Standing::known
                                                   : of_all;
}

/// A program for Maelstrom needs all its nodes. A server needs a majority, its only contact, and what
/// `destroys` says.
bool cannot_go_on(const scenario::Scenario& scenario, const std::set<NodeId>& crashed) {
  const NodeId minority = scenario.programs.server ? (scenario.cluster.nodes - 1) / 2 : 0;
  return crashed.size() > std::min(minority, scenario.search.destroys.value_or(minority)) ||
         (crashed.contains(0) && scenario::has_one_contact(scenario.programs));
}

/// A failure explains what a node lacks or withholds that it has taken out of the cluster. Once the cluster
/// cannot go on, it explains that of all nodes. `rulings` are those of one run. Returns when that was.
Tick find_consequences(const std::vector<Ruling*>& rulings, const scenario::Scenario& scenario) {
  std::set<std::pair<std::string_view, NodeId>> causes;
  std::vector<Excuse> absences;
  std::set<NodeId> crashed;
  Tick fell_at = kNever;
  for (const Ruling* cause : rulings) {
    if (cause->standing > Standing::known) continue;
    causes.emplace(cause->figure->name, cause->finding.node);
    std::optional<NodeId> node = cause->finding.takes_out;
    if (!node) continue;
    const bool is_end = cause->figure->name == kCrashes;
    if (is_end && crashed.insert(*node).second && cannot_go_on(scenario, crashed)) {
      fell_at = std::min(fell_at, cause->finding.at);
      node.reset();
    }
    absences.push_back({Excuse::Cause::failure, {}, node, "", is_end ? cause->finding.at : 0});
  }
  for (Ruling* ruling : rulings)
    if (const Finding& finding = ruling->finding;
        ruling->standing <= Standing::known &&
        ((finding.part_of && causes.contains(*finding.part_of)) ||
         (ruling->figure->may_mend && fell_at != kNever && fell_at <= finding.scope.until) ||
         (!finding.takes_out && !excuses_for(finding, absences).empty())))
      ruling->standing = Standing::follows;
  return fell_at;
}

}  // namespace

Standing standing_of(std::uint64_t count, const Figure& figure, const scenario::Scenario& scenario) {
  if (scenario::expectation_on(figure.name, scenario) == nullptr)
    return figure.zero == Figure::Zero::always ? Standing::fails : Standing::warns;
  Standing standing = Standing::allowed;
  for (const scenario::Expectation& each : scenario.expectations) {
    const auto seen = static_cast<double>(count);
    if (each.condition.figure != &figure || each.condition.holds(seen) || each.condition.holds(seen + 1) ||
        seen < each.condition.bound)
      continue;
    if (each.severity == scenario::Severity::fail) return Standing::fails;
    standing = Standing::warns;
  }
  return standing;
}

Standing Rulings::gravest() const {
  return all.empty() ? Standing::warns : std::ranges::min_element(all, {}, &Ruling::standing)->standing;
}

std::vector<Finding> Rulings::failures() const {
  std::vector<Finding> failures;
  for (const Standing standing : {Standing::fails, Standing::known, Standing::follows})
    for (const Ruling& ruling : all)
      if (ruling.standing == standing) failures.push_back(ruling.finding);
  return failures;
}

Rulings judge(const scenario::Scenario& scenario, std::span<const Finding> findings,
              std::span<const Excuse> excuses) {
  Rulings rulings;
  for (const Finding& finding : findings)
    if (const Figure* const figure = figure_named(finding.figure);
        figure != nullptr && figure->counts_findings())
      rulings.all.push_back({finding, figure, Standing::excused});
  std::ranges::stable_sort(rulings.all, {}, [](const Ruling& each) { return -each.figure->gravity; });

  std::map<std::uint32_t, std::vector<Ruling*>> of_run;
  std::map<std::pair<std::uint32_t, std::string_view>, std::vector<Ruling*>> of_figure;
  for (Ruling& ruling : rulings.all)
    if (excuses_for(ruling.finding, excuses).empty()) {
      of_run[ruling.finding.run].push_back(&ruling);
      of_figure[{ruling.finding.run, ruling.figure->name}].push_back(&ruling);
    }
  for (const auto& [key, own] : of_figure) apply_bounds(own, scenario);
  for (const auto& [run, own] : of_run)
    rulings.fell_at = std::min(rulings.fell_at, find_consequences(own, scenario));
  return rulings;
}

Rulings judge(const scenario::Scenario& scenario, const metrics::Outcome& outcome) {
  return outcome.programs ? judge(scenario, outcome.programs->findings) : Rulings();
}

std::vector<Finding> mistakes_in(const metrics::Programs& found) {
  return judge(scenario::Scenario(), found.findings).failures();
}

std::string entry_for(const Finding& finding, const scenario::Search& search) {
  if (search.known.empty()) return "";
  for (std::string own : {signature_of(finding), old_signature_of(finding)})
    if (search.known.contains(own)) return own;
  for (const auto& [signature, why] : search.known)
    if ((finding.lacks_frame() && has_signature(finding, signature)) ||
        finding.old_signatures.contains(signature) || may_have_had(finding, signature) ||
        scenario::is_masked_form(signature, signature_of(finding)))
      return signature;
  return "";
}

}  // namespace hearsay::checks
