// Checks every read of a set, and not only the final one: a node that stays up must keep the writes that it
// has served. Maelstrom allows stale reads, so its programs only get a warning.

#include <fmt/format.h>

#include <optional>
#include <set>
#include <variant>

#include "base/formatting.hpp"
#include "checks/check.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/gaps.hpp"
#include "checks/returning_values.hpp"

namespace hearsay::checks {
namespace {

class Monotonic final : public Check {
 public:
  using Check::Check;

  void observe(const history::HistoryEvent& record) override {
    const auto* sample = std::get_if<history::Sample>(&record);
    if (sample == nullptr) return;
    if (const std::optional<VersionIndex> lost = observed_.change().lost; sample->follows && lost && !first_)
      first_ = finding_of(
          *lost, *sample,
          fmt::format("served the value {} at {}, but not at {}", observed_.write(*lost).value,
                      format_time(observed_.trail(*lost, sample->node).kept), format_time(sample->at)));
    if (!scenario_.programs.server || history_.phase().phase >= history::Phase::end) return;
    for (const auto& [index, missing_at] : observed_.change().regained)
      take_lapse(index, missing_at, *sample);
  }

  void conclude(metrics::ProgramResult& run_result) const override {
    if (!history_.ambiguity().empty()) return;
    if (lapse_) return run_result.add(kMissing, *lapse_);
    if (first_) run_result.add(kWarning, *first_);
    tolerated_.report(run_result);
  }

 private:
  /// Handles a write that a node was missing temporarily. After a fault this is tolerated, since a correct
  /// node may reload its data. The check is skipped with `owned = true`, where a node drops a write while the
  /// node that accepted it seems dead. A write that never comes back is left to delivery.cpp.
  void take_lapse(VersionIndex index, Tick missing_at, const history::Sample& sample) {
    if (missing_at < history_.lifecycles().of(sample.node).started || !observed_.is_acknowledged(index) ||
        !history_.required_writes().is_counted(index) || history_.lifecycles().are_owners())
      return;
    const auto words = [&] {
      return fmt::format("had served write {}, but lacked it from {} to {}", index + 1,
                         format_time(missing_at), format_time(sample.at));
    };
    if (history_.disturbances().has_any()) {
      if (lapsed_.insert(index).second)
        tolerated_.add([&] { return fmt::format("node {} {}", sample.node, words()); });
    } else if (!lapse_) {
      lapse_ = finding_of(index, sample,
                          fmt::format("{}, without any fault{}", words(), advice_on_lapses(scenario_)));
      lapse_->mark = kMarkOfLapses;
    }
  }

  static metrics::Finding finding_of(VersionIndex index, const history::Sample& sample,
                                     const std::string& words) {
    return {.text = fmt::format("reads go backwards: node {} {}", sample.node, words),
            .kind = kReadsGoBack,
            .version = Version{index} + 1,
            .node = sample.node,
            .at = sample.at};
  }

  std::optional<metrics::Finding> first_;
  std::optional<metrics::Finding> lapse_;
  std::set<VersionIndex> lapsed_;
  GapCount tolerated_{kMissing, GapCount::Kind::tolerated};
};

}  // namespace

Kind monotonic() { return {.name = "monotonic", .make = make<Monotonic>}; }

}  // namespace hearsay::checks
