#pragma once

// Infers candidate requests for a description from the observations of a short run. The caller still has to
// test them.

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

/// The candidate requests. In each list, the most promising ones come first.
struct Suggestions {
  std::vector<SuggestedMembers> members = {};
  std::vector<SuggestedVersions> versions = {};
  /// The HTTP headers without which the server rejects requests.
  std::map<std::string, std::string> headers = {};
  /// Whether the server demands credentials that its command does not contain.
  bool needs_credentials = false;
  /// Sample lines that the other nodes logged after one node was killed. Kinds of line that did not occur
  /// before the kill come first.
  std::vector<std::string> after_kill = {};
};

Suggestions suggestions_from(const ServerObservations& observed, const NodeNaming& plain);

}  // namespace hearsay::drafting
