#pragma once

// Compares the sentences of "gone" and "missing" with what the nodes have shown, whoever owes a write.

#include "checks/check.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/gaps.hpp"

namespace hearsay::checks {

class DeliveryGaps {
 public:
  explicit DeliveryGaps(const Context& context) : history_(context.history) {}

  /// Looks at an acknowledged version. A version with a finding counts there.
  void add(VersionIndex index, bool has_finding);

  void report(metrics::ProgramResult& run_result) const;

 private:
  std::string why_unobserved(NodeId node) const;

  const history::History& history_;
  GapCount lost_{kGone, GapCount::Kind::tolerated};
  GapCount maybe_lost_{kGone, GapCount::Kind::unchecked};
  GapCount missing_{kMissing, GapCount::Kind::tolerated};
  GapCount maybe_missing_{kMissing, GapCount::Kind::unchecked};
};

}  // namespace hearsay::checks
