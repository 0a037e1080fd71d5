#pragma once

// What a scenario file says, validated and with its defaults filled in. Plain data: no TOML here.

#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/check.hpp"
#include "base/errors.hpp"
#include "base/ids.hpp"
#include "base/random_duration.hpp"
#include "base/time.hpp"
#include "scenario/selector.hpp"
#include "scenario/server.hpp"
#include "scenario/tree.hpp"

namespace hearsay::scenario {

enum class CommitRule {
  all,    ///< every node must hold the version, dead ones too
  alive,  ///< every node that is up at that instant must hold it
};

/// The groups of a cluster, by name. Each selects ids, or a count or a share of random nodes.
using Groups = std::map<std::string, Selector, std::less<>>;

struct Cluster {
  NodeId nodes = 0;
  std::uint16_t start_port = 0;  ///< 0: free ports
  CommitRule commit = CommitRule::all;
  Groups groups = {};  ///< [cluster.groups]
};

/// A [[network.group]]: the latency of messages between a node of one side and a node of the other, both
/// ways. If the file has `nodes`, not `between`, both sides are these nodes. No side is random or has the
/// initiator.
struct LatencyGroup {
  Selector a;
  Selector b;
  DurationModel latency;
};

struct Network {
  std::vector<LatencyGroup> groups;      ///< the first group that a message belongs to decides,
  std::optional<DurationModel> latency;  ///< then this; not written: the world's own default
  Location where;                        ///< of `latency`, or else of [network]
};

/// The value of one parameter of a fault or protocol; which alternative it holds follows from its
/// ParameterType: share, number and factor → double, rate → double per second, duration and step → Duration,
/// duration_range → DurationModel, count → uint64, nodes → Selector, sides → vector of Sides, choice,
/// command, name and pattern → string.
using Value =
    std::variant<double, Duration, DurationModel, std::uint64_t, Selector, std::vector<Sides>, std::string>;

/// The parameters of a fault or a protocol, by name. Every declared parameter is there. Only one whose
/// default is "never" or "none" is absent, unless it was written.
struct Parameters {
  std::map<std::string, Value, std::less<>> parameters = {};

  bool has(std::string_view parameter) const { return parameters.find(parameter) != parameters.end(); }

  /// The value of a parameter. Throws Bug if there is none of this name and type.
  template <typename T>
  const T& get(std::string_view parameter) const {
    const auto found = parameters.find(parameter);
    HEARSAY_CHECK(found != parameters.end() && std::holds_alternative<T>(found->second),
                  "there is no such parameter: " + std::string(parameter));
    return std::get<T>(found->second);
  }

  /// Whether this word was chosen for a parameter.
  bool is(std::string_view parameter, std::string_view word) const {
    return get<std::string>(parameter) == word;
  }
};

/// [gossip]: a protocol, with the parameters that it declares.
struct Gossip : Parameters {
  std::string protocol = "push";
};

/// A [[nodes.group]]: nodes that run another command.
struct CommandGroup {
  Selector nodes;
  std::string command;
};

/// Where a run of programs stops for a debugger.
struct Stop {
  Tick at = 0;
  std::uint64_t message = 0;  ///< if not 0: when the message with this number ends, instead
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
struct Programs {
  std::string command = {};  ///< for a shell
  std::string folder = {};   ///< where it starts; may have placeholders; empty: where Hearsay was started
  std::vector<std::string> environment = {};  ///< NAME=value, besides what Hearsay was started with
  std::string workload = "broadcast";
  std::string topology = "grid";
  std::string time = {};  ///< "virtual" or "real"; empty: virtual where that is possible
  std::string logs = {};  ///< the folder for what nodes write to standard error; empty: it is not kept
  Duration start_within = 10 * kSecond;   ///< how long a node may take to answer "init"
  Duration stop_within = 0;               ///< how long it may run on after its input has ended
  std::vector<CommandGroup> groups = {};  ///< the first group that has a node gives it its command
  Values values = {};                     ///< for placeholders
  std::optional<Server> server = {};      ///< nothing: the program speaks Maelstrom's protocol
  bool durable = true;                    ///< what a node acknowledged must survive a kill or a stop
  Parameters checks = {};                 ///< the keys that checks declare
  Transport transport = Transport::lines;
  std::optional<std::int64_t> date = {};  ///< what clocks show at the start, in seconds since 1970

  Duration hangs_after = 20 * kSecond;   ///< of processor time in one instant
  std::optional<Duration> expires = {};  ///< no node needs a version that is older

  // Commands set these for one run. No file does, and they change no verdict.
  bool keeps_journal = false;
  std::optional<Stop> stop = {};
  bool verifies_causes = true;  ///< a finding names a fault only if a run without that fault lacks it
  bool meters_usage = false;

  /// Signatures that are known already. A run that shows only these does not wait out its quiet time.
  std::set<std::string> seen = {};

  /// The run takes the stack of this node if it crashes or hangs from this time on.
  struct Traced {
    NodeId node;
    Tick at;
  };
  std::optional<Traced> traced = {};
};

/// [clients]: what the clients of programs do, besides the writes of [publish].
struct Clients {
  std::optional<std::uint32_t> count = {};   ///< nothing: one for each node
  std::optional<std::uint64_t> reads = {};   ///< among the writes; nothing: one for each write, up to a limit
  std::optional<Duration> quiet = {};        ///< before the last read; nothing: longer if the program is slow
  bool timed = true;                         ///< another run, with more reads, measures latency
  std::optional<Duration> precision = {};    ///< the least time between two such reads of a node
  std::string deltas = {};                   ///< "small" or "distinct"; empty: distinct only in a timed run
  std::optional<std::uint64_t> budget = {};  ///< steps of work after which a run is cut short
};

/// As Publish::versions: publish without end. A scenario file cannot set this value.
inline constexpr std::uint64_t kEndless = std::numeric_limits<std::uint64_t>::max();

struct Publish {
  std::uint64_t versions = 10;
  Duration interval = kSecond;
  std::uint32_t fanout = 3;  ///< default: that of the protocol, if it has one
  Duration deadline = 30 * kSecond;
  bool retry = true;  ///< the initiator sends a version again if nobody answers

  // Where versions carry entries, nodes write them, and the initiator has nothing to do.
  std::uint32_t entries = 0;  ///< how many keys each version writes; 0: it carries nothing
  std::uint32_t keys = 10;    ///< how many keys there are
  Selector writers = {};      ///< nodes that write
};

/// The phases of a run: first the cluster warms up, and last it settles. Faults without times of their own
/// are open in between.
struct Run {
  Duration warmup = 0;
  Duration settle = 0;
  Duration length = 0;  ///< only for servers: faults act at least this long, even if publishing is over
};

/// When a fault is open: [at, at + length), again every `every`.
struct Window {
  Tick at = 0;
  Duration length = kNever;  ///< kNever: to the end
  Duration every = 0;        ///< 0: once

  friend bool operator==(const Window&, const Window&) = default;

  bool open(Tick now) const {
    if (now < at) return false;
    return (every == 0 ? now - at : (now - at) % every) < length;
  }
};

/// Times of a fault that the seed draws: at = "10s..40s", for = "1m..2m".
struct Spread {
  Window earliest = {};    ///< with the least of each time
  Duration at = 0;         ///< by how much it may open later
  Duration length = 0;     ///< by how much it may last longer
  bool keeps_end = false;  ///< if it opens later, it does not close later

  friend bool operator==(const Spread&, const Spread&) = default;
};

/// A share or duration that changes while a window is open. It is `from` when the window opens, goes in a
/// straight line to `to` during `over`, and then stays there.
struct Ramp {
  std::string parameter;  ///< the parameter that changes; Fault::parameters does not have it
  double from = 0;        ///< a share within 0..1, or microseconds
  double to = 0;
  Duration over = kSecond;  ///< above 0

  friend bool operator==(const Ramp&, const Ramp&) = default;
};

/// What a fault does. Code outside of the faults asks for this, and never for the name of a kind.
enum class Effect : std::uint8_t {
  drops,
  separates,  ///< it drops all messages between its sides, which the parameter "between" names
  damages,
  resets,  ///< connections
  delays,
  reorders,
  copies,

  // On nodes.
  stops,
  pauses,
  slows,
  skews,  ///< clocks
  steps,  ///< wall clocks
  joins,
  asks,     ///< as an operator
  settles,  ///< it ends a round
};

/// `when` of a fault: it opens after the first line from `at` on that fits a pattern.
struct When {
  std::string log;
  Selector on = {};
  Duration after = 0;
  Duration within = kNever;  ///< a later line does not count
};

/// One [[fault]], with the parameters that its kind declares. A parameter that is ramped is absent.
struct Fault : Parameters {
  std::string name;
  std::string kind;
  Selector from;  ///< the senders; "*" includes the initiator
  Selector to;
  Window window;
  std::optional<std::uint64_t> limit = {};  ///< how many messages or nodes it may hit; at least 1
  std::optional<Ramp> ramp = {};
  Location where;
  Table written = {};                 ///< the table itself, as written, with the place of each of its keys
  std::optional<Spread> spread = {};  ///< with this, `window` is the one that `set_seed` drew

  // Only for servers.
  std::string protocol = {};  ///< "udp", "tcp" or "http"; empty: all that the fault can hit
  std::uint16_t port = 0;     ///< at either end; 0: any
  Selector opened_by = {};    ///< unless this is all nodes, it hits only connections of TCP that these opened
  std::string role = {};      ///< of its action: it hits only nodes that have this role

  std::optional<When> when = {};

  // As its kind declares.
  Effect effect = Effect::drops;
  bool is_uniform = false;  ///< see FaultKind

  bool changes_cluster = false;  ///< it does more to nodes than a plain kill, a pause or a wrong clock does

  bool is_optional = false;  ///< it may hit nothing

  bool ramps(std::string_view parameter) const { return ramp && ramp->parameter == parameter; }

  /// Whether it drops each message with its "probability", or delays each by its "delay", and does no more.
  bool drops_uniformly() const { return effect == Effect::drops && is_uniform; }
  bool delays_uniformly() const { return effect == Effect::delays && is_uniform; }
};

/// All selectors of a fault, in a fixed order.
std::vector<Selector*> selectors_in(Fault& fault);
std::vector<const Selector*> selectors_in(const Fault& fault);

/// The roles that must be known before a fault can open.
std::set<std::string> roles_in(const Fault& fault);

/// Whether only the run can tell when a fault opens, or whom it hits.
inline bool is_cued(const Fault& fault) { return fault.when || !roles_in(fault).empty(); }

/// How long a fault keeps a node down at most. Nothing: it restarts no node.
std::optional<Duration> longest_downtime(const Fault& fault);

/// The most faults of a scenario.
inline constexpr std::size_t kMostFaults = 250;

/// Whether two rules are equal, apart from their places in files.
bool same_rule(const Fault& a, const Fault& b);

enum class Severity {
  fail,  ///< a run that misses it fails
  warn,  ///< a run that misses it only gets a warning
};

/// One [[expect]]: `that` as written, which src/verdict parses; `after_heal = "10s"` is `recovery <= 10s`.
struct Expectation {
  std::string that;
  Location where;                          ///< where the text of `that`, or the value of `after_heal`, begins
  std::string during = {};                 ///< the name of one of the phases; empty: all of the run
  std::optional<Location> during_at = {};  ///< where `during` is written, if it is
  Severity severity = Severity::fail;

  /// Programs get some expectations by default. An optional one counts only in runs that can judge it.
  enum class Source : std::uint8_t { written, by_default, optional } source = Source::written;
};

/// [search] and [[known]]. Only `try` reads them.
struct Search {
  std::vector<std::string> without = {};  ///< kinds of fault that the program need not survive
  std::optional<NodeId> destroys = {};    ///< the most nodes of a run that die for good, or are emptied
  std::map<std::string, std::string> known = {};  ///< accepted failures: why, by signature
};

struct Scenario {
  std::string name;
  std::string file;                ///< as the user named it
  std::vector<std::string> files;  ///< all files it was read from, by canonical paths
  std::uint64_t seed = 1;
  std::string world = "live";
  Cluster cluster;
  Run run;
  Network network;
  Gossip gossip;
  Programs programs = {};
  Clients clients = {};
  Publish publish;
  std::vector<Fault> faults;
  std::vector<Expectation> expectations;
  std::shared_ptr<const Table> written = {};  ///< all files and settings, merged into one tree
  Search search = {};
};

/// Sets the seed, and draws the times of faults that vary with it.
void set_seed(Scenario& scenario, std::uint64_t seed);

/// The commands of [nodes], of its groups and of upgrades. A scenario of a model has none.
std::vector<std::string*> commands_in(Scenario& scenario);

// ---- What a description of programs allows. Other rooms ask these, and not which kind of program it is.

/// For headings: "world sim", "world live", "Maelstrom programs" or "servers".
std::string what_runs(const Scenario& scenario);

/// Whether nodes tell whom they believe alive, and how often they are asked. 0: they tell each change.
bool has_members(const Scenario& scenario);

/// Whether the nodes are servers, and some fault has `every`.
bool repeats_faults_on_servers(const Scenario& scenario);

/// Whether clients overwrite the keys of a server.
inline bool is_map(const Scenario& scenario) { return scenario.programs.workload == kWorkloadOfMaps; }
Duration period_of_members(const Scenario& scenario);

/// Whether one program holds all nodes, so that none can fail alone.
bool has_one_process(const Scenario& scenario);
bool has_one_host(const Scenario& scenario);
bool has_partial_views(const Scenario& scenario);

/// Whether nodes may talk all the time, and the run ends when all is well. Then the number of messages says
/// little.
bool never_rests(const Scenario& scenario);

/// Whether a text of [nodes] that starts a node or sets it up has this placeholder.
bool starts_with_placeholder(const Programs& programs, std::string_view word);

/// Whether a server has no `join`, and may know only those peers that it was started with.
bool knows_only_listed_peers(const Programs& programs);

/// Whether nodes join the first one, or only that takes writes.
bool has_one_contact(const Programs& programs);

/// The key of `read` in [nodes] that says how it asks, such as "log". Empty if there is none.
std::string_view form_of_read(const Scenario& scenario);

/// The names of all faults, in their order.
std::vector<std::string> names(const std::vector<Fault>& faults);

/// Whether an expectation is about recovery: its text begins with that word. Then recovery must be measured.
bool asks_recovery(const Scenario& scenario);

/// Whether an expectation is about what nodes serve.
bool asks_convergence(const Scenario& scenario);

/// The last instant at which a version of the initiator can commit. A run ends then at the latest. An endless
/// run has kNever.
Tick last_deadline(const Scenario& scenario);

/// When the settle phase begins. It lasts for `run.settle`, and ends one interval after the last version is
/// published. Not for an endless run.
Tick settles_from(const Scenario& scenario);

}  // namespace hearsay::scenario
