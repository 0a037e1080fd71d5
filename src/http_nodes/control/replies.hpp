#pragma once

// The responses of the control interface, which all have the same form.

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "base/errors.hpp"
#include "http_nodes/control/request.hpp"

namespace hearsay::control {

using Json = nlohmann::ordered_json;

Response ok(const Json& value, int status = 200);

/// Returns an error response with the body {"errors": [{"what": …, "where": …, "allowed": …}]}.
Response error(int status, std::string_view what, std::string_view where, std::string_view allowed);

/// Throws an `InputError` with one problem.
[[noreturn]] void refuse(std::string where, std::string what, std::string allowed);

/// Like `error`, for bad input: lists all of its problems.
Response bad_input(const std::vector<InputProblem>& problems);

}  // namespace hearsay::control
