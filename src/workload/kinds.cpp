#include "workload/kinds.hpp"

#include <algorithm>
#include <string>

#include "base/check.hpp"

namespace hearsay::workload {

const std::vector<Kind>& kinds() {
// Declares the function of a workload, and calls it.
#define ROW(name)       \
  [] {                  \
    extern Kind name(); \
    return name();      \
  }()
  static const std::vector<Kind> table = {ROW(broadcast), ROW(g_set), ROW(g_counter)};
#undef ROW
  return table;
}

const Kind& kind_named(std::string_view name) {
  const auto found = std::ranges::find(kinds(), name, &Kind::name);
  HEARSAY_CHECK(found != kinds().end(), "no such workload: " + std::string(name));
  return *found;
}

}  // namespace hearsay::workload
