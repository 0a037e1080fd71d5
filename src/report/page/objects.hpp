#pragma once

// The JSON that the recording of a run and the feed of a running cluster share.

#include <nlohmann/json.hpp>

#include <cstdint>
#include <string>
#include <vector>

#include "metrics/outcome.hpp"
#include "report/page/recorder.hpp"
#include "report/page/shown_fault.hpp"

namespace hearsay::page {

using Json = nlohmann::ordered_json;

/// How much detail is left out to keep the recording small.
struct Scale {
  Tick tick;                ///< times are written as multiples of this
  std::uint64_t every = 1;  ///< only each `every`-th message that a fault dropped is shown
};

/// What all recordings begin with.
Json about(const scenario::Scenario& scenario, const std::string& world, Tick now, Tick tick);

Json fault_objects(const std::vector<ShownFault>& faults, const std::vector<metrics::FaultHits>& hits,
                   std::uint64_t seed, NodeId nodes, Tick now);
Json node_event_row(const NodeEvent& event);

Json version_object(const metrics::VersionRecord& record, const VersionSpread& spread, const Scale& scale);

std::string text_of(const Json& json);

}  // namespace hearsay::page
