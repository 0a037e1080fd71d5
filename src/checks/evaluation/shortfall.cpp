#include "checks/evaluation/shortfall.hpp"

#include <algorithm>
#include <cmath>

#include "checks/evaluation/evaluate.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/kinds.hpp"

namespace hearsay::checks {
namespace {

/// Whether `now` is significantly lower than `usual`, by a one-sided z-test of two proportions. The chance of
/// a false positive is about 1 in 4,000.
bool is_clearly_lower(const history::ArrivedShare& now, const history::ArrivedShare& usual) {
  constexpr double kStandardErrors = 3.5;
  const double pooled = (now.value * now.writes + usual.value * usual.writes) / (now.writes + usual.writes);
  return now.value < usual.value &&
         usual.value - now.value >=
             kStandardErrors * std::sqrt(pooled * (1 - pooled) * (1.0 / now.writes + 1.0 / usual.writes));
}

}  // namespace

bool demands_delivery(const scenario::Scenario& scenario) {
  const auto fails = [&scenario](std::string_view metric) {
    return status_of_count(1, *metric_named(metric), scenario) == FindingStatus::fails;
  };
  // A scenario without writes has no expectation on them, so it demands nothing.
  return scenario.publish.versions > 0 && fails(kMissing) && fails(kDiverged) && !scenario.programs.expires;
}

bool promises_delivery(const scenario::Scenario& scenario) {
  return demands_delivery(scenario) && std::ranges::none_of(scenario.search.known, [](const auto& entry) {
           return entry.first.starts_with(kLostVersion);
         });
}

/// Faults may swap the roles of nodes. So fractions are compared by rank, and not by node: the lowest one
/// with the lowest one without faults, and so on.
Shortfall shortfall_of(const scenario::Scenario& scenario, const history::Arrivals& arrivals,
                       const std::optional<history::FaultFreeWrites>& fault_free) {
  using history::ArrivedShares;
  const bool is_lossy = fault_free && fault_free->loses_any;
  const history::ArrivedShare lossless = {.value = 1,
                                          .writes = history::Arrivals::kSample * scenario.cluster.nodes};
  const ArrivedShares shares = arrivals.shares();
  Shortfall found;
  std::set<NodeId> silent_nodes;
  std::set<NodeId> deaf;
  for (const auto list : {&ArrivedShares::at_any_peer, &ArrivedShares::received, &ArrivedShares::spread})
    for (std::size_t rank = 0; rank < (shares.*list).size(); ++rank) {
      const history::ArrivedShare& now = (shares.*list)[rank];
      const history::ArrivedShare usual = !is_lossy ? lossless
                                          : rank < (fault_free->shares.*list).size()
                                              ? (fault_free->shares.*list)[rank]
                                              : now;
      const bool is_lower = is_clearly_lower(now, usual);
      const bool is_of_reader = list == &ArrivedShares::received;
      if (now.value == 0)
        (!is_lower ? found.cut_off : is_of_reader ? deaf : silent_nodes).insert(now.node);
      else if (is_lower && (!found.lower || now.value < found.lower->now.value) &&
               list != &ArrivedShares::at_any_peer)
        found.lower = {now, usual.value, is_of_reader};
    }
  const bool needs_all =
      !is_lossy && !scenario.faults.empty() && !arrivals.has_observation_gap() && promises_delivery(scenario);
  for (const auto& [writer, reader] : arrivals.misses())
    if (arrivals.has_share(writer) && (needs_all || silent_nodes.contains(writer) || deaf.contains(reader)))
      found.wrong.emplace(writer, reader);
  return found;
}

}  // namespace hearsay::checks
