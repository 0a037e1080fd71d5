#pragma once

// Reads [search] and [[known]].

#include <vector>

#include "scenario/fields.hpp"
#include "scenario/reader.hpp"
#include "scenario/scenario.hpp"
#include "scenario/types.hpp"

namespace hearsay::scenario {

ValueType<std::vector<std::string>> list_of_kinds(const Known& known);

Search read_search(Fields fields, Fields& top, const Known& known, std::vector<Problem>& problems);

}  // namespace hearsay::scenario
