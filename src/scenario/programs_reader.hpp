#pragma once

// Reads the tables [nodes] and [clients].

#include <vector>

#include "scenario/fields.hpp"
#include "scenario/reader.hpp"
#include "scenario/scenario.hpp"
#include "scenario/types.hpp"

namespace hearsay::scenario {

ValueType<std::string> absolute_path(std::string_view example);

/// The type of `date`. Its value is in seconds since 1970.
ValueType<std::int64_t> date_of_start();

/// Reads [nodes] from `fields`. `top` is the top level of the file, whose keys are reported if they conflict
/// with [nodes].
ProgramConfig read_programs(Fields fields, Fields& top, const Registry& known, ClusterNames& members,
                            std::vector<InputProblem>& problems);

/// Reads [clients]. `scenario.programs` and `scenario.publish` must have been read.
ClientConfig read_clients(Fields fields, const Scenario& scenario, Fields& top, const Registry& known);

/// Reports each part of the scenario that does not work with programs.
void check_programs(const Scenario& scenario, Fields& top, std::vector<InputProblem>& problems);

/// Adds a default expectation for each metric in `Registry::zero_metrics`, such as lost writes or crashes,
/// unless the file has its own expectation on that metric.
void expect_of_programs(Scenario& scenario, const Registry& known, const Location& where);

}  // namespace hearsay::scenario
