#pragma once

// The requests that a short run suggests for a description. None of them has been tried yet.

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "discovery/drafting/observed.hpp"

namespace hearsay::drafting {

struct SuggestedMembers {
  scenario::RequestSpec members;
  std::optional<scenario::RequestSpec> identity = {};
};

struct SuggestedVersions {
  scenario::RequestSpec write;
  scenario::RequestSpec read;
};

/// The most promising ones come first.
struct Suggestions {
  std::vector<SuggestedMembers> members = {};
  std::vector<SuggestedVersions> versions = {};
  std::map<std::string, std::string> headers = {};  ///< The server accepts requests only with these.
  bool needs_credentials = false;  ///< It asks for credentials that its command does not have.
  std::vector<std::string> after_kill =
      {};  ///< The survivors logged these lines. New kinds of line come first.
};

Suggestions suggestions_from(const ServerObservations& observed, const NodeNaming& plain);

}  // namespace hearsay::drafting
