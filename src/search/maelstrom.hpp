#pragma once

// Emulates a test of Maelstrom (Jepsen's workbench): builds the scenario for its options, and gives its
// verdict.

#include <cstdint>
#include <string>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "metrics/outcome.hpp"

namespace hearsay::search {

/// The options of a test, with Maelstrom's defaults.
struct MaelstromTest {
  std::string command = {};
  std::string workload = {};  ///< A name from `workload::kinds()`.
  NodeId nodes = 5;
  std::uint32_t clients = 5;
  double seconds = 60;
  double rate = 5;                        ///< Writes and reads together, per second.
  std::uint32_t latency = 0;              ///< The mean latency, in milliseconds.
  std::string distribution = "constant";  ///< Or "uniform", or "exponential".
  std::string topology = "grid";
  bool partitions = false;
  /// The mean length of a partition, and of the pause between two, in seconds.
  double nemesis_interval = 10;
  double availability = 0;  ///< The share of operations that must succeed.
  std::uint64_t seed = 1;
};

struct Partition {
  Tick at;
  Duration lasts;
  std::string shape;    ///< A description, such as "one node alone".
  std::string between;  ///< The value of the key `between`, in TOML.
};

/// Returns the test's partitions, drawn from its seed. Throws `InputError` if there are too many for a
/// scenario.
std::vector<Partition> partitions_of(const MaelstromTest& test);

/// Returns the test's scenario as TOML. Throws `InputError` if the options are out of range.
std::string scenario_of(const MaelstromTest& test);

/// Returns the share of operations that succeeded.
double ok_fraction(const metrics::MaelstromMetrics& metrics);

/// Returns the findings that make the result invalid in Maelstrom's sense. Empty if it is valid.
std::vector<metrics::Finding> objections(const MaelstromTest& test, const metrics::ProgramResult& run_result);

}  // namespace hearsay::search
