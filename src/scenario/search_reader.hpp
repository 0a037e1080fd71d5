#pragma once

// Reads [search] and [[known]].

#include <vector>

#include "scenario/fields.hpp"
#include "scenario/reader.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::scenario {

Search read_search(Fields fields, Fields& top, const Known& known, std::vector<Problem>& problems);

}  // namespace hearsay::scenario
