#pragma once

// The metrics `gone` and `missing` can pass although an acknowledged write is absent from some nodes, because
// that is tolerated, or because Hearsay could not observe those nodes. This class counts such writes for the
// report (see gaps.hpp). It uses only what the nodes have shown, whether or not they were required to have a
// write.

#include "checks/check.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/gaps.hpp"

namespace hearsay::checks {

class DeliveryGaps {
 public:
  explicit DeliveryGaps(const Context& context) : history_(context.history) {}

  /// Classifies one acknowledged write. With `has_finding`, the write is already reported, so it is not
  /// counted as tolerated.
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
