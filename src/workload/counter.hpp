#pragma once

#include <memory>

#include "workload/kinds.hpp"

namespace hearsay::workload {

/// A workload whose nodes answer a read with a sum. The kind's delta of version n must be 2^(n - 1) or its
/// negative. Then each sum shows which versions it counts.
std::unique_ptr<Workload> make_counter(const Context& context);

}  // namespace hearsay::workload
