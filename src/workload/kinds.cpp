#include "workload/kinds.hpp"

#include <algorithm>
#include <string>

#include "base/check.hpp"

// One row for each workload: the function that its file defines.
#define HEARSAY_WORKLOADS(ROW) \
  ROW(broadcast)               \
  ROW(g_set)                   \
  ROW(g_counter)

namespace hearsay::workload {

#define HEARSAY_DECLARE_WORKLOAD(name) Kind name();
HEARSAY_WORKLOADS(HEARSAY_DECLARE_WORKLOAD)

const std::vector<Kind>& kinds() {
#define HEARSAY_MAKE_WORKLOAD(name) name(),
  static const std::vector<Kind> all = {HEARSAY_WORKLOADS(HEARSAY_MAKE_WORKLOAD)};
  return all;
}

const Kind& kind_named(std::string_view name) {
  const auto found = std::ranges::find(kinds(), name, &Kind::name);
  HEARSAY_CHECK(found != kinds().end(), "no such workload: " + std::string(name));
  return *found;
}

}  // namespace hearsay::workload
