#pragma once

// Scenarios as a user would write them.

#include <string_view>

#include "faults/kinds.hpp"
#include "gossip/protocol/protocols.hpp"
#include "scenario/reader.hpp"

namespace hearsay::testing {

/// All fault kinds and protocols of this build.
inline scenario::Registry all_known() {
  scenario::Registry known;
  for (const faults::Kind& kind : faults::kinds()) known.faults.push_back(kind.known);
  for (const protocol::Kind& protocol : protocol::protocols())
    known.protocols.push_back(protocol.declaration);
  known.presets = protocol::presets();
  known.worlds = {"live", "sim"};
  return known;
}

/// Parses a scenario, which may name all fault kinds and protocols of this build.
inline scenario::Scenario written(std::string_view toml) {
  return scenario::read_text(toml, "test.toml", all_known());
}

}  // namespace hearsay::testing
