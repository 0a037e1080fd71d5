#pragma once

#include <cstdint>

namespace hearsay::live {

/// Makes sure that this process may open enough file descriptors for `nodes` nodes. Raises the limit as far
/// as the system allows. If that is too low, throws CannotRun, which says how many are needed and how to
/// allow them.
void need_descriptors(std::uint32_t nodes);

}  // namespace hearsay::live
