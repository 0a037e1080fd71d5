#pragma once

// The JSON objects that the interactive HTML page reads. They appear both in the data of a finished run (its
// "recording") and in the updates from a live cluster.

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
  Tick tick;                ///< The unit of a version's times in the JSON, in microseconds.
  std::uint64_t every = 1;  ///< The sampling interval for dropped messages: 1 shows all, n every n-th.
};

/// Returns the keys that every recording has, such as the scenario's name, seed and number of nodes.
Json about(const scenario::Scenario& scenario, const std::string& world, Tick now, Tick tick);

Json fault_objects(const std::vector<ShownFault>& faults, const std::vector<metrics::FaultHits>& hits,
                   std::uint64_t seed, NodeId nodes, Tick now);
Json node_event_row(const NodeEvent& event);

Json version_object(const metrics::VersionRecord& record, const VersionSpread& spread, const Scale& scale);

std::string text_of(const Json& json);

}  // namespace hearsay::page
