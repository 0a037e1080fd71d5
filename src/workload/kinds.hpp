#pragma once

// The workloads that a scenario may name. Each has one file, and one row in the table of kinds.cpp.

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "base/ids.hpp"
#include "scenario/reader.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::workload {

/// The words of a workload in Maelstrom's protocol.
struct MaelstromNames {
  std::string_view write;   ///< the type of a write; its answer has this type and "_ok"
  std::string_view value;   ///< the key of the value in a write
  std::string_view result;  ///< the key of the result in the answer to a read
  bool topology = false;    ///< nodes are told who their neighbours are
};

/// The range of what clients add to a sum.
struct Deltas {
  std::int64_t min;
  std::int64_t max;
};

struct Kind {
  std::string_view name;
  MaelstromNames words = {};                  ///< empty: Maelstrom has no such workload
  Version usual_versions = 50;                ///< that a scenario of `try` publishes
  std::optional<Deltas> deltas = {};          ///< nothing: nodes hold the values themselves, not their sum
  std::int64_t first_value = 0;               ///< of a set: what clients write for version 1
  std::vector<std::string_view> checks = {};  ///< by name; besides those that apply to all programs

  bool is_sum() const { return deltas.has_value(); }
  bool only_grows() const { return !deltas || deltas->min >= 0; }
};

const std::vector<Kind>& kinds();

/// The names of those that Maelstrom has. Users choose among these.
std::vector<std::string> maelstrom_names();

/// The kind must exist.
const Kind& kind_named(std::string_view name);
const Kind& kind_of(const scenario::Scenario& scenario);

/// What the reader of scenarios must know of the kinds.
std::vector<scenario::KnownWorkload> known_workloads();

/// Whether the delta of version n is 2^(n - 1) or its negative. Then a sum shows which versions it counts.
bool has_distinct_deltas(const Kind& kind, const scenario::Scenario& scenario);

/// Whether a run has extra reads that measure latency. A sum of small deltas that rises and falls may be
/// right by chance, so reads cannot time it.
bool is_timed(const Kind& kind, const scenario::Scenario& scenario);

/// What a client writes for a version: a value of a set, or a delta.
std::int64_t value_of(const Kind& kind, const scenario::Scenario& scenario, Version version);

}  // namespace hearsay::workload
