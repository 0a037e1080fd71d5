#pragma once

#include <memory>

#include "workload/kinds.hpp"

namespace hearsay::workload {

/// A workload whose nodes answer a read with a sum. The kind must have deltas.
std::unique_ptr<Workload> make_counter(const Context& context);

}  // namespace hearsay::workload
