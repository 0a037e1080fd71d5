#pragma once

// A test as Maelstrom runs it: the scenario for its options, and its verdict.

#include <cstdint>
#include <string>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "metrics/outcome.hpp"

namespace hearsay::search {

/// The defaults are those of Maelstrom.
struct MaelstromTest {
  std::string command = {};
  std::string workload = {};  ///< one of workload::kinds()
  NodeId nodes = 5;
  std::uint32_t clients = 5;
  double seconds = 60;
  double rate = 5;                        ///< of writes and reads together, in a second
  std::uint32_t latency = 0;              ///< the mean, in milliseconds
  std::string distribution = "constant";  ///< or "uniform", or "exponential"
  std::string topology = "grid";
  bool partitions = false;
  double nemesis_interval = 10;  ///< the mean length of a partition, and of a pause between two, in seconds
  double availability = 0;       ///< the share of operations that must succeed
  std::uint64_t seed = 1;
};

struct Partition {
  Tick at;
  Duration lasts;
  std::string shape;    ///< in words: "one node alone"
  std::string between;  ///< in TOML
};

/// Drawn from the seed. Throws InputError if a scenario cannot have so many.
std::vector<Partition> partitions_of(const MaelstromTest& test);

/// In TOML. Throws InputError.
std::string scenario_of(const MaelstromTest& test);

/// The share of operations that succeeded.
double ok_fraction(const metrics::MaelstromMetrics& metrics);

/// Why the result is not valid. Empty if it is valid.
std::vector<metrics::Finding> objections(const MaelstromTest& test, const metrics::ProgramResult& run_result);

}  // namespace hearsay::search
