#include "checks/writes_under_faults.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <vector>

#include "base/text.hpp"
#include "checks/check.hpp"

namespace hearsay::checks {
namespace {

/// Returns the name of the statistic for `fault`. It is 1 in a run in which the fault overlapped a write, and
/// 0 if the fault was active without one.
std::string name_of_meeting(const scenario::Fault& fault) { return "meets_a_write." + fault.name; }

class WritesUnderFaults final : public Check {
 public:
  using Check::Check;

  void observe(const history::HistoryEvent& record) override {
    const auto* open = std::get_if<history::OpenFaults>(&record);
    if (open == nullptr) return;
    for (auto& [fault, windows] : windows_)
      if (!open->faults.contains(fault)) windows.back().until = std::min(windows.back().until, open->at);
    for (const FaultId fault : open->faults)
      if (std::vector<Span>& windows = windows_[fault]; windows.empty() || windows.back().until != kNever)
        windows.push_back({open->at});
  }

  void conclude(metrics::ProgramResult& run_result) const override {
    for (const auto& [id, windows] : windows_)
      if (const scenario::Fault& fault = context_.scenario.faults.at(id - 1U); must_meet_a_write(fault))
        run_result.measure(name_of_meeting(fault))
            .add(std::ranges::any_of(windows, [this](Span each) { return has_write_in_flight(each); }) ? 1
                                                                                                       : 0);
  }

 private:
  struct Span {
    Tick from;
    Tick until = kNever;
  };

  bool has_write_in_flight(Span span) const {
    for (VersionIndex index = 0; index < observed_.versions() && observed_.write(index).asked < span.until;
         ++index)
      for (NodeId node = 0; node < history_.nodes(); ++node)
        if (const history::ObservedVersions::Trail& trail = observed_.trail(index, node);
            observed_.write(index).asked >= span.from ||
            (history_.serves_versions(node) &&
             (trail.seen == kNever ? history_.lifecycles().of(node).started <= observed_.write(index).asked &&
                                         history_.lifecycles().runs(node)
                                   : trail.absent_until >= span.from)))
          return true;
    return false;
  }

  std::map<FaultId, std::vector<Span>> windows_;
};

}  // namespace

std::optional<std::string> why_no_write_met(const metrics::ProgramResult& run_result,
                                            const scenario::Scenario& scenario) {
  for (const scenario::Fault& fault : scenario.faults) {
    metrics::MetricStats all;
    for (const metrics::StatsByMetric& run : run_result.stats)
      if (const auto met = run.find(name_of_meeting(fault)); met != run.end()) all.add(met->second.sum);
    if (all.count > 0 && all.sum == 0)
      return fmt::format(
          "no write was under way while fault {} acted, so it has tested nothing. {}", quote(fault.name),
          scenario::generates_own_writes(scenario)
              ? R"(Give it a longer "for" than the program pauses between two messages, and let "versions" in [publish] count messages until then)"
              : R"(Raise "versions" in [publish], so that clients write until then. If the fault need meet no write, give it optional = true)");
  }
  return std::nullopt;
}

Kind writes_under_faults() {
  return {.name = "writes under faults",
          .applies =
              [](const scenario::Scenario& scenario) {
                return scenario.programs.server && scenario.publish.versions > 0 &&
                       (!scenario.publish.has_planned_versions || scenario::generates_own_writes(scenario));
              },
          .make = make<WritesUnderFaults>};
}

}  // namespace hearsay::checks
