#pragma once

// From the tables [nodes] and [clients] to the program that every node runs, and what its clients do.

#include <vector>

#include "scenario/fields.hpp"
#include "scenario/reader.hpp"
#include "scenario/scenario.hpp"
#include "scenario/types.hpp"

namespace hearsay::scenario {

ValueType<std::string> absolute_path(std::string_view example);

/// Its value is in seconds since 1970.
ValueType<std::int64_t> date_of_start();

/// Reads [nodes]. `top`: the whole file. Reports keys in it that cannot be used with [nodes].
ProgramConfig read_programs(Fields fields, Fields& top, const Registry& known, ClusterNames& members,
                            std::vector<InputProblem>& problems);

/// Reads [clients]. `scenario` has its programs and its versions.
ClientConfig read_clients(Fields fields, const Scenario& scenario, Fields& top, const Registry& known);

/// Reports each part of the scenario that does not work with programs.
void check_programs(const Scenario& scenario, Fields& top, std::vector<InputProblem>& problems);

/// Expects that a program keeps what it acknowledges, and does not crash, unless the file says otherwise.
void expect_of_programs(Scenario& scenario, const Registry& known, const Location& where);

}  // namespace hearsay::scenario
