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

/// The maximum number of nodes in a scenario that runs programs.
inline constexpr NodeId kMaxProcesses = 200;

/// A [[nodes.group]], which overrides keys of [nodes] for some nodes. It also holds all values that it
/// inherits from [nodes].
struct Group {
  Selector nodes = {};
  std::string command = {};
  // The remaining fields are set only if `ProgramConfig::groups_differ` is true.
  std::string name = {};
  std::string directory = {};
  std::vector<std::string> environment = {};
  Values values = {};
  std::optional<Server> server = {};
};

/// How the messages of programs travel.
enum class Transport : std::uint8_t {
  lines,    ///< As JSON lines on standard input and output, in Maelstrom's protocol.
  packets,  ///< Through sockets. The programs are servers.
};

/// The values of `ProgramConfig::workload` for servers, which the reader infers. A server whose `write`
/// request has the placeholder {key} is a key-value map. Any other server holds a set of versions.
inline constexpr std::string_view kWorkloadOfServers = "versions";
inline constexpr std::string_view kWorkloadOfMaps = "map";

/// The table [nodes], which describes the program under test. If `command` is empty, the nodes are built in,
/// and run the protocol of [gossip].
struct ProgramConfig {
  std::string command = {};    ///< The shell command that starts a node.
  std::string directory = {};  ///< The working directory, with placeholders. Empty for Hearsay's own.
  std::vector<std::string> environment = {};  ///< NAME=value entries, in addition to the inherited variables.
  std::string workload = "broadcast";
  std::string topology = "grid";
  std::string time = {};  ///< "virtual" or "real". Empty means virtual where possible.
  std::string logs = {};  ///< The directory for the logs of nodes. Empty if they are not kept.
  /// The time for a node to reply to "init", or for servers to form a cluster.
  Duration start_within = 10 * kSecond;
  Duration stop_within = 0;  ///< How long a node may keep running after the end of its input or SIGTERM.
  std::vector<Group> groups = {};  ///< A node belongs to the first group that selects it.
  Values values = {};              ///< The user-defined placeholders.
  /// The server configuration, or nothing for a Maelstrom program. If `groups_differ` is true, this is the
  /// union of the requests of all nodes; use `server_of` for a single node.
  std::optional<Server> server = {};
  Parameters checks = {};             ///< The values of the keys that checks declare.
  bool durable = true;                ///< Whether acknowledged writes must survive a kill or a stop.
  bool is_durable_by_default = true;  ///< Whether the description omits the key `durable`.
  /// Whether the check for forbidden log lines (the key `forbid`) passes even if the nodes log nothing.
  bool has_silent_log = false;
  bool needs_restart_after_disk_error = false;
  /// Whether a version belongs to the node that acknowledged it, and must disappear everywhere when that node
  /// drops it.
  bool owned = false;
  Transport transport = Transport::lines;
  std::optional<std::int64_t> date = {};  ///< The initial wall-clock time, in seconds since 1970.

  Duration hangs_after = 20 * kSecond;   ///< The CPU time without blocking after which a node counts as hung.
  std::optional<Duration> expires = {};  ///< The age after which nodes may drop a version.
  std::vector<std::string> passed_variables = {};  ///< The names in `pass_env`.
  std::vector<std::string> absent = {};            ///< The paths of files that nodes cannot open.
  std::vector<std::string> shared = {};            ///< Host files and directories that nodes really modify.
  std::vector<std::string> outside = {};  ///< External addresses that nodes may try without a warning.

  std::string coverage = {};  ///< The directory for code coverage counters. Empty if they are not collected.

  // The deployment of servers.
  bool builds_images = true;
  bool pins_images = true;
  /// Whether groups override more than `command`. If so, no group selects its nodes at random.
  bool groups_differ = false;
  std::optional<Server> ungrouped = {};  ///< If `groups_differ` is true, the server of the nodes in no group.
  std::optional<Subnet> subnet = {};
  /// Extra DNS names, in lower case, and the nodes to which each resolves. These nodes are never random.
  std::map<std::string, Selector> names = {};

  /// The absolute path of another checkout, which replaces Hearsay's working directory for the nodes. Only
  /// `check` sets it, to run an older build.
  std::string checkout = {};

  /// Resolves a path from the description against `checkout`, if that is set.
  std::string in_checkout(const std::string& path) const {
    return checkout.empty() || path.starts_with('/') ? path : checkout + '/' + path;
  }
};

/// The table [clients]: what the clients of programs do, besides the writes of [publish].
struct ClientConfig {
  std::optional<std::uint32_t> count = {};  ///< The number of clients. The default is one per node.
  /// The number of reads among the writes. The default is one per write, up to a limit.
  std::optional<std::uint64_t> reads = {};
  /// The key `quiet`: the fault-free time before the last read. By default, it grows if the program is slow.
  std::optional<Duration> recovery_period = {};
  /// The polling interval while waiting for servers to converge. A round also ends once they have stayed
  /// converged for this long.
  std::optional<Duration> recheck = {};
  /// Whether clients make extra reads to measure how fast writes spread. For a Maelstrom program, they do so
  /// in a second run of the seed, the *timed run*.
  bool timed = true;
  std::optional<Duration> precision = {};  ///< The minimum interval between those extra reads of one node.
  /// The amounts that clients add to a counter: "small" numbers that repeat, or "distinct" powers of two.
  /// Empty means distinct in the timed run, and otherwise small.
  std::string deltas = {};
  /// The amount of work (wakeups and output lines of nodes) after which a run is cut short.
  std::optional<std::uint64_t> budget = {};
  /// The number of packets or messages after which a run is stopped as a traffic storm.
  std::optional<std::uint64_t> traffic_limit = {};
  bool last_writes = false;            ///< Whether clients write after the faults even if `versions` is 0.
  std::optional<Duration> watch = {};  ///< The minimum time for which servers keep running after the load.
};

}  // namespace hearsay::scenario
