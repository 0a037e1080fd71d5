// Measures how long a node takes to become ready. Convergence times include the startup, so a comparison
// needs this metric to tell a slower start from slower convergence.

#include <map>

#include "checks/check.hpp"
#include "checks/finding_kinds.hpp"

namespace hearsay::checks {
namespace {

class Startup final : public Check {
 public:
  using Check::Check;

  /// A time is recorded as at least one microsecond, since a comparison cannot form a ratio with 0.
  void observe(const history::HistoryEvent& record) override {
    using Type = history::NodeChange::Type;
    const auto* const change = std::get_if<history::NodeChange>(&record);
    if (change == nullptr || !history_.has_begun()) return;
    if (change->what == Type::starts) started_[change->node] = change->at;
    if (change->what != Type::ready) return;
    if (const auto start = started_.extract(change->node))
      times_.add(std::max(change->at - start.mapped(), kMicrosecond));
  }

  void conclude(metrics::ProgramResult& run_result) const override {
    if (times_.count > 0) run_result.measure(kStartup) = times_;
  }

 private:
  std::map<NodeId, Tick> started_;
  metrics::MetricStats times_;
};

}  // namespace

Kind startup() {
  return {.name = "startup",
          .metrics = {{.name = kStartup,
                       .meaning = "the longest time from a restart or a late start until that node is ready",
                       .plain = "start time",
                       .unit = MetricSpec::Unit::time,
                       .total = MetricSpec::Total::max,
                       .zero = MetricSpec::Zero::never,
                       .none = "no node restarted or joined late",
                       .is_optional = true}},
          .applies = [](const scenario::Scenario& scenario) { return scenario.programs.server.has_value(); },
          .make = make<Startup>};
}

}  // namespace hearsay::checks
