#pragma once

// One run of `hearsay try`, in a form that is easy to vary. It becomes a scenario file that users can run.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "measure/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::questions {

inline constexpr NodeId kUsualNodes = 5;
inline constexpr Duration kUsualDeadline = 10 * kSecond;
inline constexpr Duration kUsualQuiet = 10 * kSecond;  ///< as in Maelstrom
inline constexpr const char* kFastLinks = "1ms..5ms";
inline constexpr const char* kRollback = "rollback";  ///< the name of an upgrade to the old release

/// The program to test, and what the user has said about the test.
struct Subject {
  std::string command;  ///< for the shell
  std::string workload;
  std::optional<NodeId> nodes = {};  ///< nothing: five on the ladder, and the search draws the number
  bool crash = false;                ///< also kill nodes
  std::string from = {};             ///< the command of the old release; empty: there is only one release

  // What a file says.
  struct Server {
    bool has_versions = true;
    bool has_members = false;
    bool one_process = false;
  };
  std::optional<Server> server = {};  ///< nothing: the program speaks Maelstrom's protocol
  scenario::Table keys = {};          ///< the other keys of [nodes]
  scenario::Table groups = {};        ///< [cluster.groups]
  bool is_best_effort = false;        ///< it does not promise that versions arrive
};

/// Whether a lost version is no failure in this run. Even best effort must deliver if nothing is wrong.
bool may_lose(const Subject& subject, const measure::Outcome& outcome);

/// Whether the run shows that the program breaks a promise.
bool fails(const Subject& subject, const measure::Outcome& outcome);

/// Whether the run had something to judge: versions, or beliefs.
bool is_judged(const measure::Outcome& outcome);

/// How many of the mistakes of a run more time might mend: missing versions, and wrong beliefs.
std::uint64_t lacking_in(const Subject& subject, const measure::Outcome& outcome);

struct PlannedFault {
  std::string name;
  std::string kind;
  std::string noun;  ///< for sentences: "a one-way partition"
  /// Its other keys, as lines of TOML, for a cluster of this size and for its length.
  std::function<std::string(NodeId nodes, Duration length)> keys;
  std::optional<Duration> at = {};
  std::optional<Duration> length =
      {};  ///< of a kill: until the restart; of an upgrade: for all nodes. Nothing: until the deadline
  NodeId least_nodes = 1;  ///< smaller clusters go without it
  bool maelstrom_has_it = false;
};

struct Attempt {
  std::string name;
  std::string about;  ///< a comment for the scenario file
  std::uint64_t seed = 1;
  NodeId nodes = kUsualNodes;
  std::string topology = {};  ///< empty: the default
  std::string latency = kFastLinks;
  std::uint64_t versions = 0;
  Duration interval = 20 * kMillisecond;
  Duration deadline = kUsualDeadline;  ///< the scenario gets a later one if its faults need that
  scenario::Clients clients = {};
  bool needs_virtual_time = false;
  std::vector<PlannedFault> faults = {};
  Duration length = 0;  ///< servers run at least so long, also without versions

  /// Which nodes begin with the old release. They are the first ones.
  enum class Old { none, one, half, all_but_one, all };
  Old old = Old::none;
};

/// About when the writes are over, and all faults have healed.
Duration busy_until(const Attempt& attempt);

/// The text of its scenario file.
std::string toml_of(const Attempt& attempt, const Subject& subject);

scenario::Scenario scenario_of(const Attempt& attempt, const Subject& subject);

}  // namespace hearsay::questions
