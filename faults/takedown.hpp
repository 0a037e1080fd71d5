#pragma once

// What `kill`, `stop` and `power-off` share.

#include <memory>
#include <string_view>
#include <vector>

#include "faults/fault.hpp"

namespace hearsay::faults {

/// What the parameters of a rule say. Those that its kind lacks keep their defaults.
Takedown takedown_of(const scenario::Fault& rule, Takedown::How how);

/// At each opening it takes its nodes down, and starts each again `restart_after` its end.
std::unique_ptr<NodeFault> taking_down(const Context& context, Takedown::How how);

/// The parameters that these kinds share. The first of `states` is the default.
std::vector<Parameter> parameters_of_takedown(std::vector<std::string_view> states, const Parameter& own);

inline const Parameter kMoment = Parameter::choice(
    "moment", {"exact", "busy"},
    "busy: a program in virtual time dies at one of its next writes, within 100ms; a server within 2s");
inline const Parameter kGrace =
    Parameter::duration("grace", "30s", {0}, "a node that has not left after so long is killed");

}  // namespace hearsay::faults
