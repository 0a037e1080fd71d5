#pragma once

#include <memory>

#include "workload/kinds.hpp"

namespace hearsay::workload {

/// A workload whose nodes answer a read with the list of all versions that they hold.
std::unique_ptr<Workload> make_set(const Context& context);

}  // namespace hearsay::workload
