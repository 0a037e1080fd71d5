#pragma once

// The workloads that a scenario may name. Each has one source file, and one row in the table in kinds.cpp.

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "base/ids.hpp"
#include "scenario/reader.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::workload {

/// The message types and JSON keys of a workload in Maelstrom's protocol.
struct MaelstromNames {
  std::string_view write;   ///< The message type of a write. The response has this type plus "_ok".
  std::string_view value;   ///< The key of the value in a write.
  std::string_view result;  ///< The key of the result in the response to a read.
  bool topology = false;    ///< Whether nodes get a "topology" message that lists their neighbours.
};

/// The range of the deltas that clients add to a counter.
struct Deltas {
  std::int64_t min;
  std::int64_t max;
};

/// The definition of one workload.
struct Kind {
  std::string_view name;
  MaelstromNames words = {};    ///< Empty if Maelstrom has no such workload.
  Version usual_versions = 50;  ///< The number of writes in a scenario that `try` generates.
  /// Set for a counter. Empty if nodes store the values themselves, and not their sum.
  std::optional<Deltas> deltas = {};
  /// The value that clients write for version 1, unless the workload is a counter.
  std::int64_t first_value = 0;
  /// The names of the checks that apply in addition to those for all programs.
  std::vector<std::string_view> checks = {};

  bool is_sum() const { return deltas.has_value(); }
  bool only_grows() const { return !deltas || deltas->min >= 0; }
};

const std::vector<Kind>& kinds();

/// Returns the names of the workloads that Maelstrom has. Users choose among these.
std::vector<std::string> maelstrom_names();

/// Returns the workload with this name, which must exist.
const Kind& kind_named(std::string_view name);
const Kind& kind_of(const scenario::Scenario& scenario);

/// Returns what the scenario reader needs to know about the Maelstrom workloads.
std::vector<scenario::KnownWorkload> known_workloads();

/// Whether the workload is a counter to which version n adds 2^(n - 1) or its negative. A sum then identifies
/// the versions that it includes.
bool has_distinct_deltas(const Kind& kind, const scenario::Scenario& scenario);

/// Whether the run has extra reads that measure latency. A counter with small positive and negative deltas
/// may have the correct sum by chance, so reads cannot time it.
bool is_timed(const Kind& kind, const scenario::Scenario& scenario);

/// Returns the value that a client writes for `version`: a set element, or a counter delta.
std::int64_t value_of(const Kind& kind, const scenario::Scenario& scenario, Version version);

}  // namespace hearsay::workload
