#pragma once

// The tables [nodes] and [clients] of a scenario: the programs that nodes run, and what their clients do.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.hpp"
#include "base/subnet.hpp"
#include "base/time.hpp"
#include "scenario/parameters.hpp"
#include "scenario/selector.hpp"
#include "scenario/server.hpp"

namespace hearsay::scenario {

/// The most nodes that run programs.
inline constexpr NodeId kMaxProcesses = 200;

/// A [[nodes.group]], with all that it inherits from [nodes].
struct Group {
  Selector nodes = {};
  std::string command = {};
  // Only if groups differ in more than their commands. See ProgramConfig.
  std::string name = {};
  std::string directory = {};
  std::vector<std::string> environment = {};
  Values values = {};
  std::optional<Server> server = {};
};

/// How the messages of programs travel.
enum class Transport : std::uint8_t {
  lines,    ///< as JSON on standard input and output: Maelstrom's protocol
  packets,  ///< through sockets: the programs are servers
};

/// The workloads of a server, which no scenario names. A `write` with {key} makes it a map.
inline constexpr std::string_view kWorkloadOfServers = "versions";
inline constexpr std::string_view kWorkloadOfMaps = "map";

/// [nodes]: the program that every node runs. No command: nodes run the protocol of [gossip].
struct ProgramConfig {
  std::string command = {};    ///< for a shell
  std::string directory = {};  ///< where it starts; may have placeholders; empty: where Hearsay was started
  std::vector<std::string> environment = {};  ///< NAME=value, besides what Hearsay was started with
  std::string workload = "broadcast";
  std::string topology = "grid";
  std::string time = {};  ///< "virtual" or "real"; empty: virtual where that is possible
  std::string logs = {};  ///< the folder for what nodes write to standard error; empty: it is not kept
  Duration start_within = 10 * kSecond;  ///< how long a node may take to answer "init"
  Duration stop_within = 0;              ///< how long it may run on after its input has ended
  std::vector<Group> groups = {};        ///< a node belongs to the first one that has it
  Values values = {};                    ///< for placeholders
  /// Nothing: the program speaks Maelstrom's protocol. If groups differ, it has each request that some node
  /// has; groups.hpp tells what holds for one node.
  std::optional<Server> server = {};
  Parameters checks = {};             ///< the keys that checks declare
  bool durable = true;                ///< what a node acknowledged must survive a kill or a stop
  bool is_durable_by_default = true;  ///< The description lacks the key `durable`.
  bool has_silent_log = false;        ///< A node may log nothing, and `forbid` then holds.
  bool owned = false;  ///< a version belongs to the node that acknowledged it, and ends when that drops it
  Transport transport = Transport::lines;
  std::optional<std::int64_t> date = {};  ///< what clocks show at the start, in seconds since 1970

  Duration hangs_after = 20 * kSecond;             ///< of processor time in one instant
  std::optional<Duration> expires = {};            ///< no node needs a version that is older
  std::vector<std::string> passed_variables = {};  ///< the names in `pass_env`
  std::vector<std::string> absent = {};            ///< the paths of files that no node can open
  std::vector<std::string> shared = {};            ///< Nodes change these real files and folders.
  std::vector<std::string> outside = {};  ///< Nodes may try to reach these addresses without a warning.

  std::string coverage = {};  ///< This folder collects the counters of coverage, unless it is empty.

  // Of servers as they are deployed.
  bool builds_images = true;
  bool pins_images = true;
  bool groups_differ = false;            ///< in more than their commands. Then their nodes are fixed
  std::optional<Server> ungrouped = {};  ///< if they do: the server of all other nodes
  std::optional<Subnet> subnet = {};
  std::map<std::string, Selector> names = {};  ///< each stands for fixed nodes; in small letters

  /// Only `check` sets this absolute path. It replaces the directory in which Hearsay was started.
  std::string checkout = {};

  /// Returns the path with which Hearsay finds a folder that the description names.
  std::string in_checkout(const std::string& path) const {
    return checkout.empty() || path.starts_with('/') ? path : checkout + '/' + path;
  }
};

/// [clients]: what the clients of programs do, besides the writes of [publish].
struct ClientConfig {
  std::optional<std::uint32_t> count = {};  ///< nothing: one for each node
  std::optional<std::uint64_t> reads = {};  ///< among the writes; nothing: one for each write, up to a limit
  std::optional<Duration> recovery_period =
      {};  ///< before the last read; nothing: longer if the program is slow
  std::optional<Duration> recheck =
      {};             ///< how soon a wait for servers asks them again; it ends rounds sooner
  bool timed = true;  ///< more reads measure latency; for a Maelstrom program, in another run
  std::optional<Duration> precision = {};    ///< the least time between two such reads of a node
  std::string deltas = {};                   ///< "small" or "distinct"; empty: distinct only in a timed run
  std::optional<std::uint64_t> budget = {};  ///< steps of work after which a run is cut short
  std::optional<std::uint64_t> traffic_limit = {};  ///< It is the same for packets or messages.
  bool last_writes = false;            ///< Clients write after the faults even in a run without versions.
  std::optional<Duration> watch = {};  ///< A run of servers lasts at least so long after its load.
};

}  // namespace hearsay::scenario
