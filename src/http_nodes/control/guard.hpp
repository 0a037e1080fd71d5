#pragma once

// Access control for the control interface. Web pages of other origins may do nothing. Changes need the
// token.

#include <optional>
#include <string>

#include "http_nodes/control/request.hpp"

namespace hearsay::control {

/// Returns an error response, or nothing if the request is allowed. A request that changes something needs
/// `Authorization: Bearer TOKEN`. `token` must not be empty.
std::optional<Response> refusal_of(const Request& request, const std::string& token);

/// A token that nobody can guess: 128 random bits from the system, in hexadecimal.
std::string make_token();

}  // namespace hearsay::control
