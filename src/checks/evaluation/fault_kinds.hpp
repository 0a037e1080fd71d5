#pragma once

// Many bugs share one symptom. To tell them apart, a search appends to the signature of a symptom the kinds
// of fault in its smallest failing run: "lost-version: it never arrives, after a fault (with drop, kill)". A
// single run knows only the symptom.

#include <set>
#include <string>
#include <string_view>

#include "scenario/scenario.hpp"

namespace hearsay::checks {

using FaultKinds = std::set<std::string>;

/// Adds the kinds of `fault` to `kinds`. Each operator action is a separate kind. A restart at a new address
/// or with an empty data directory adds a second kind that says so. An upgrade counts as a stop or a kill.
void add_kinds_of(const scenario::Fault& fault, FaultKinds& kinds);

FaultKinds kinds_in(const auto& faults) {
  FaultKinds kinds;
  for (const scenario::Fault& fault : faults) add_kinds_of(fault, kinds);
  return kinds;
}

std::string with_kinds(const std::string& symptom, const FaultKinds& kinds);

/// These two functions split a signature into its symptom and its kinds of fault. The signature may have no
/// kinds.
std::string_view without_kinds(std::string_view signature);
FaultKinds kinds_named_by(std::string_view signature);

/// Whether `written`, a signature from a user or a search, matches the signature `own` of a finding. A list
/// of fault kinds at the end of `written` is ignored, and so is the masking of secrets.
bool is_signature(std::string_view written, std::string_view own);

}  // namespace hearsay::checks
