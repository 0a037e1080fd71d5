#pragma once

// Decides who may do what. Pages of other origins may do nothing. Changes need the token.

#include <optional>
#include <string>

#include "models/control/request.hpp"

namespace hearsay::control {

class Guard {
 public:
  /// A request that changes something needs `Authorization: Bearer TOKEN`. `token` must not be empty.
  explicit Guard(std::string token) : token_(std::move(token)) {}

  /// Returns the refusal, or nothing if the request is allowed.
  std::optional<Response> refusal(const Request& request) const;

 private:
  bool knows_token(const std::string& authorization) const;

  std::string token_;
};

/// A token that nobody can guess: 128 random bits from the system, in hexadecimal.
std::string make_token();

}  // namespace hearsay::control
