#pragma once

// Reads the requests of a server, such as `write` or an action.

#include <optional>
#include <string_view>
#include <vector>

#include "scenario/fields.hpp"
#include "scenario/server.hpp"

namespace hearsay::scenario {

/// Reads the request at `key` in [nodes]. Returns nothing if it is missing or not a table.
std::optional<RequestSpec> read_request(std::string_view key, Fields& nodes,
                                        std::vector<InputProblem>& problems);

/// Reads a table of named requests, such as [nodes.actions]. Errors call an entry a `noun`, and show
/// `example` as a sample name.
RequestSpecs read_requests(std::string_view noun, std::string_view example, Fields& nodes,
                           std::string_view key, std::vector<InputProblem>& problems);

/// Reads the headers of a request, or those of [nodes].
std::map<std::string, std::string> read_headers(Fields& fields, const DeclaredKey& key);

}  // namespace hearsay::scenario
