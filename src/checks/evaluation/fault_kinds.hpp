#pragma once

// Many bugs have one symptom. So a search adds to such a signature the kinds of fault that its smallest run
// has: "lost-version: it never arrives, after a fault (with drop, kill)". A single run knows only the
// symptom.

#include <set>
#include <string>
#include <string_view>

#include "scenario/scenario.hpp"

namespace hearsay::checks {

using FaultKinds = std::set<std::string>;

/// Each action is a kind of its own. A restart at a new address or with an empty folder also has that kind.
/// An upgrade is a stop or a kill.
void add_kinds_of(const scenario::Fault& fault, FaultKinds& kinds);

FaultKinds kinds_in(const auto& faults) {
  FaultKinds kinds;
  for (const scenario::Fault& fault : faults) add_kinds_of(fault, kinds);
  return kinds;
}

std::string with_kinds(const std::string& symptom, const FaultKinds& kinds);

/// These two take a signature apart. It need not have kinds.
std::string_view without_kinds(std::string_view signature);
FaultKinds kinds_named_by(std::string_view signature);

/// Whether a signature that a user or a search has written is the `own` one of a finding, apart from its
/// kinds and its masked secrets.
bool is_signature(std::string_view written, std::string_view own);

}  // namespace hearsay::checks
