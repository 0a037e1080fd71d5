// Warns if a read lacks a version that an earlier read of the same node showed.

#include <fmt/format.h>

#include <optional>
#include <variant>

#include "base/formatting.hpp"
#include "checks/check.hpp"
#include "checks/finding_kinds.hpp"

namespace hearsay::checks {
namespace {

class Monotonic final : public Check {
 public:
  using Check::Check;

  void observe(const history::HistoryEvent& record) override {
    const auto* sample = std::get_if<history::Sample>(&record);
    const std::optional<VersionIndex> lost = observed_.change().lost;
    if (sample == nullptr || !sample->follows || !lost || first_) return;
    first_ = {
        .text = fmt::format("reads go backwards: node {} served the value {} at {}, but not at {}",
                            sample->node, observed_.write(*lost).value,
                            format_time(observed_.trail(*lost, sample->node).kept), format_time(sample->at)),
        .kind = kReadsGoBack,
        .version = Version{*lost} + 1,
        .node = sample->node,
        .at = sample->at};
  }

  void conclude(metrics::ProgramResult& found) const override {
    if (first_) found.add(kWarning, *first_);
  }

 private:
  std::optional<metrics::Finding> first_;
};

}  // namespace

Kind monotonic() { return {.name = "monotonic", .make = make<Monotonic>}; }

}  // namespace hearsay::checks
