#pragma once

// Reads [search] and [[known]].

#include <vector>

#include "scenario/fields.hpp"
#include "scenario/reader.hpp"
#include "scenario/scenario.hpp"
#include "scenario/types.hpp"

namespace hearsay::scenario {

ValueType<std::vector<std::string>> list_of_kinds(const Registry& known);

SearchConfig read_search(Fields fields, Fields& top, const Registry& known,
                         std::vector<InputProblem>& problems);

}  // namespace hearsay::scenario
