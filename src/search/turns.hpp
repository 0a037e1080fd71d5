#pragma once

// The order of the work of `hearsay try`. The fault-free row and the early ones come first, since the search
// learns from them. Then the search takes turns with the other rows, and completes its least work. The dear
// rows follow, and then the rest of the search.

#include "search/tester.hpp"

namespace hearsay::search {

/// Makes all runs. If the program fails without faults, there are no others. A new failure ends them,
/// unless the search keeps going.
void take_turns(Tester& tester);

}  // namespace hearsay::search
