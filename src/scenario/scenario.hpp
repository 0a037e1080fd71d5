#pragma once

// `Scenario` and its parts: the contents of a scenario file as plain data, validated and with defaults filled
// in.

#include <algorithm>
#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/errors.hpp"
#include "base/ids.hpp"
#include "base/random_duration.hpp"
#include "base/time.hpp"
#include "scenario/condition.hpp"
#include "scenario/fault_traits.hpp"
#include "scenario/parameters.hpp"
#include "scenario/programs.hpp"
#include "scenario/run_plan.hpp"
#include "scenario/selector.hpp"
#include "scenario/server.hpp"
#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// The value of `format` in each scenario that Hearsay writes. Releases with format 1 wrote no such key.
inline constexpr std::int64_t kFormatOfScenarios = 2;

/// When a version counts as committed.
enum class CommitRule {
  all,    ///< Every node must hold the version, including nodes that are down.
  alive,  ///< Every node that is up at that instant must hold the version.
};

/// The named sets of nodes from [cluster.groups]. Each lists node ids, or has a count or a share of random
/// nodes.
using Groups = std::map<std::string, Selector, std::less<>>;

struct ClusterConfig {
  NodeId nodes = 0;
  std::uint16_t start_port = 0;  ///< The port of node 0 in a live cluster. 0 picks free ports.
  CommitRule commit = CommitRule::all;
  Groups groups = {};  ///< The table [cluster.groups].
};

/// A [[network.group]]: the latency of messages between the sides `a` and `b`, in both directions. If the
/// file has `nodes` instead of `between`, both sides are those nodes. A side is never random, and never
/// includes the initiator.
struct LatencyGroup {
  Selector a;
  Selector b;
  DurationModel latency;
};

struct NetworkConfig {
  std::vector<LatencyGroup> groups;  ///< The first group that matches a message sets its latency.
  /// The latency of all other messages. If not set, the world's default applies.
  std::optional<DurationModel> latency;
  Location where;  ///< The location of `latency`, or else of [network].
};

/// The table [gossip]: a built-in protocol and its parameters.
struct GossipConfig : Parameters {
  std::string protocol = "push";
};

/// The value of `PublishConfig::versions` for publishing forever. A scenario file cannot set it.
inline constexpr std::uint64_t kEndless = std::numeric_limits<std::uint64_t>::max();

/// The table [publish]: how many versions are written, and when.
struct PublishConfig {
  std::uint64_t versions = 10;
  Duration interval = kSecond;
  std::vector<Tick> extra = {};  ///< Additional publishing times, in ascending order.
  /// The number of nodes to which the initiator sends each version. The default is the protocol's `fanout`,
  /// if it has one.
  std::uint32_t fanout = 3;
  Duration deadline = 30 * kSecond;
  bool retry = true;  ///< Whether the initiator resends a version if no node responds.
  bool has_default_versions = false;

  /// Whether Hearsay chose `versions` when it wrote this file, as for a shrunk failure. The check that the
  /// faults overlap a write is then skipped.
  bool has_planned_versions = false;

  // Key-value writes. If `entries` is above 0, each version updates keys of a map, and nodes write the
  // versions instead of the initiator.
  std::uint32_t entries = 0;  ///< The number of keys that each version writes. May be 0.
  std::uint32_t keys = 10;    ///< The number of distinct keys.
  Selector writers = {};      ///< The nodes that write.

  /// Returns the time at which version `number` is published. Versions count from 1.
  Tick time_of(std::uint64_t number) const;
};

struct Scenario;

/// The table [run]. A run starts with a warmup phase, and ends with a settle phase, in which the cluster can
/// recover. Faults without explicit times are active between the two.
struct RunConfig {
  Duration warmup = 0;
  Duration settle = 0;
  Duration length = 0;  ///< For servers, the minimum time for which faults act, even after the last write.
  std::optional<std::uint32_t> repeat = {};  ///< The number of runs that `hearsay run` makes.
  /// The seed that replays the faults as written: with it, each time range of a fault, such as "10s..40s",
  /// gives its minimum.
  std::optional<std::uint64_t> exact_seed = {};
  /// If set, most seeds other than `exact_seed` lengthen, or *stretch*, the faults. Some seeds make every
  /// fault last at least this long. See stretch.hpp.
  std::optional<Duration> stretch = {};
  /// The scenario before `apply_stretch` lengthened its faults. Null if this seed does not lengthen them.
  std::shared_ptr<const Scenario> unstretched = {};
  std::optional<std::uint32_t> first_runs = {};  ///< The number of runs with which `hearsay check` begins.
  /// The range of the time for which the formed cluster idles before time 0.
  std::optional<DurationModel> age = {};
  /// Whether a bound on a rate is compared with the measured rate, without statistical proof.
  bool uses_measured_rate = false;
};

/// When a fault is active, or *open*: during [at, at + length), repeated with the period `every`.
struct Window {
  Tick at = 0;
  Duration length = kNever;  ///< `kNever` if the window lasts to the end of the run.
  Duration every = 0;        ///< 0 if the window does not repeat.

  friend bool operator==(const Window&, const Window&) = default;

  bool open(Tick now) const {
    if (now < at) return false;
    return (every == 0 ? now - at : (now - at) % every) < length;
  }
};

/// The ranges from which the seed draws the window of a fault, as in at = "10s..40s" and for = "1m..2m".
struct RandomTimes {
  Window earliest = {};    ///< The window with the minimum of each range.
  Duration at = 0;         ///< The maximum by which the start may be later.
  Duration length = 0;     ///< The maximum by which the length may be greater.
  bool keeps_end = false;  ///< Whether a later start shortens the window instead of moving its end.

  friend bool operator==(const RandomTimes&, const RandomTimes&) = default;
};

/// A share or duration that changes while a window is open. It starts at `from`, moves linearly to `to`
/// during `over`, and then stays there.
struct Ramp {
  std::string parameter;  ///< The name of the ramped parameter, which `Fault::parameters` omits.
  double from = 0;        ///< A share from 0 to 1, or a duration in microseconds.
  double to = 0;
  Duration over = kSecond;  ///< Greater than 0.

  friend bool operator==(const Ramp&, const Ramp&) = default;
};

/// What a fault does. Code outside of faults/ tests the effect instead of the name of a fault kind. An
/// exception is fault_defaults.cpp, which edits the TOML tree, where a fault has only the name of its kind.
enum class Effect : std::uint8_t {
  drops,
  separates,  ///< Drops all messages between two sides.
  damages,
  resets,  ///< Breaks connections, or fails the requests on them.
  slices,  ///< Splits TCP data into pieces.
  delays,
  reorders,
  copies,

  // Effects on nodes.
  stops,
  pauses,
  slows,
  stalls,         ///< Delays the system calls of threads.
  skews,          ///< Skews clocks.
  steps,          ///< Makes wall clocks jump.
  misleads,       ///< Disrupts DNS lookups.
  hinders_disks,  ///< Delays or fails writes and syncs.
  connects,       ///< Opens connections from outside the cluster.
  joins,
  requests,  ///< Sends a request as an operator would.
  settles,   ///< Ends a round, so that the cluster is checked.
};

/// The key `when` of a fault. The fault starts `after` the first log line that matches `log`, on one of the
/// nodes `on`. Lines before the fault's `at` are ignored.
struct LogTrigger {
  std::string log;
  Selector on = {};
  Duration after = 0;
  Duration within = kNever;  ///< Lines that come more than this after `at` are ignored.
};

/// One [[fault]], with the parameters that its kind declares. The parameter that `ramp` changes is absent
/// from `parameters`.
struct Fault : Parameters {
  std::string name;
  std::string kind;
  Selector from;  ///< The senders. "*" includes the initiator.
  Selector to;
  Window window;
  std::optional<std::uint64_t> limit = {};  ///< The maximum number of messages or nodes to hit. At least 1.
  std::optional<Ramp> ramp = {};
  Location where;
  Table written = {};                      ///< The table as written, with the location of each key.
  std::optional<RandomTimes> spread = {};  ///< The time ranges, if any. `set_seed` draws `window` from them.

  // Only for servers.
  std::string protocol = {};  ///< "udp", "tcp", "ip", "http" or "any". Empty for the kind's default.
  std::uint16_t port = 0;     ///< The port at either end. 0 matches any port.
  /// Unless it is "*", restricts the fault to TCP connections that these nodes opened.
  Selector opened_by = {};
  /// If the fault runs an action, the role that the action requires of its nodes, such as "replica". May be
  /// empty.
  std::string role = {};

  std::optional<LogTrigger> when = {};

  // Copied or computed from the `FaultKind`.
  Effect effect = Effect::drops;
  /// Whether the fault treats each message alike, independently of earlier messages.
  bool is_uniform = false;

  /// Whether the fault changes the nodes more than a plain kill, a pause or a clock fault does, such as by a
  /// join or a new address.
  bool changes_cluster = false;

  bool is_optional = false;  ///< Whether a run may pass even if the fault hits nothing.

  bool is_on_messages = false;

  FaultTraits (*traits_of)(const Fault& fault) = nullptr;  ///< A copy of `FaultKind::traits`.
  FaultTraits traits() const { return traits_of == nullptr ? FaultTraits() : traits_of(*this); }

  bool ramps(std::string_view parameter) const { return ramp && ramp->parameter == parameter; }

  /// Whether `protocol` restricts the fault to a part of the traffic.
  bool spares_a_protocol() const { return !protocol.empty() && protocol != "ip" && protocol != "any"; }

  /// Whether the fault can drop messages, so that the commit counter may name it as the cause of a dropped
  /// message.
  bool may_drop() const {
    return effect == Effect::drops || effect == Effect::separates || effect == Effect::resets;
  }

  /// Whether the fault only drops each message independently with its `probability`, or only delays each by
  /// its `delay`.
  bool drops_uniformly() const { return effect == Effect::drops && is_uniform; }
  bool delays_uniformly() const { return effect == Effect::delays && is_uniform; }
};

/// Returns all selectors of a fault, in a fixed order.
std::vector<Selector*> selectors_in(Fault& fault);
std::vector<const Selector*> selectors_in(const Fault& fault);

/// Returns the roles, such as "primary", by which the fault selects nodes or which its action requires.
/// Hearsay must find out which nodes have them before the fault can start.
std::set<std::string> roles_in(const Fault& fault);

/// Whether a selector of the fault is "initiator". Among servers, such a fault hits only the clients' writes.
bool names_initiator(const Fault& fault);

/// Whether the fault's start or its targets are determined only during the run, by a log line or a role.
inline bool has_trigger(const Fault& fault) { return fault.when || !roles_in(fault).empty(); }

/// Returns the name of the action that a fault with `Effect::requests` runs.
inline const std::string& action_of(const Fault& fault) { return fault.get<std::string>("do"); }

/// The maximum number of faults in a scenario.
inline constexpr std::size_t kMaxFaults = 250;

/// Whether two faults have the same name, kind, targets, window and parameters. Locations are ignored.
bool same_rule(const Fault& a, const Fault& b);

enum class Severity {
  fail,  ///< A violation fails the run.
  warn,  ///< A violation only causes a warning.
};

/// One [[expect]]. `after_heal = "10s"` is stored as `recovery <= 10s`.
struct Expectation {
  std::string that;         ///< The text of `condition`, only for display and for saving.
  Location where;           ///< The start of the text of `that`, or of the value of `after_heal`.
  std::string during = {};  ///< The name of a `Phase`. Empty for the whole run.
  std::optional<Location> during_at = {};  ///< The location of `during`, if it is set.
  Severity severity = Severity::fail;

  /// Whether the user wrote the expectation, or the reader added it as a default for a program. An `optional`
  /// one is a default that is skipped in runs that cannot evaluate it.
  enum class Source : std::uint8_t { written, by_default, optional } source = Source::written;
  Condition condition = {};
  /// For an expectation that a signature is `absent`: whether failures with any other signature only warn.
  bool others_warn = false;

  /// Whether `severity` was lowered to `warn` because another expectation has `others_warn`. The run still
  /// analyzes its findings as failures, since only failures get complete signatures.
  bool is_weakened = false;
};

/// Whether the user has asked for the expectation, directly or by a key of the description. A command then
/// cannot pass unless some run evaluates it.
inline bool is_requested(const Expectation& expectation) {
  return expectation.source == Expectation::Source::written ||
         (expectation.condition.spec != nullptr && expectation.condition.spec->is_requested);
}

/// Returns the expectation with the text `that`. Throws as `parse_condition` does.
Expectation expectation_that(std::string that, const Location& where = {},
                             const std::vector<std::string>& faults = {},
                             std::span<const MetricSpec* const> metrics = {});

/// Returns the expectation that `metric` is 0.
Expectation expectation_of_none(const MetricSpec& metric);

/// Returns the expectation that no finding has `signature`.
Expectation expectation_of_absence(const std::string& signature);

/// The tables [search] and [[known]]. Only `try` and regression tests use them.
struct SearchConfig {
  std::vector<std::string> without = {};  ///< The fault kinds that the search leaves out.
  /// The maximum number of nodes that are permanently killed or wiped in one run.
  std::optional<NodeId> destroys = {};
  std::map<std::string, std::string> known = {};  ///< The reason for each accepted failure, by signature.
};

struct Scenario {
  std::string name;
  std::string file;                ///< The path as the user gave it.
  std::vector<std::string> files;  ///< The canonical paths of all files that were read.
  std::uint64_t seed = 1;
  std::string world = "live";
  ClusterConfig cluster;
  RunConfig run;
  NetworkConfig network;
  GossipConfig gossip;
  ProgramConfig programs = {};
  ClientConfig clients = {};
  PublishConfig publish;
  std::vector<Fault> faults;
  std::vector<Expectation> expectations;
  std::shared_ptr<const Table> written = {};  ///< All files and settings, merged into one tree.
  /// Notes to show beside the verdict, such as that an image may be outdated.
  std::vector<std::string> caveats = {};
  /// The errors for referenced secrets that have no value. Results can be read without the secrets, but no
  /// node can start.
  std::vector<InputProblem> missing_secrets = {};
  SearchConfig search = {};
  RunPlan plan = {};  ///< Set by commands, never by a file.
};

/// Sets the seed, and draws the fault times that depend on it.
void set_seed(Scenario& scenario, std::uint64_t seed);

/// Returns the commands of [nodes], of its groups and of upgrade faults. Empty for built-in nodes.
std::vector<std::string*> commands_in(Scenario& scenario);

// ---- Properties of the program under test. Other modules use these instead of testing the kind of program.

/// Returns a phrase for headings: "world sim", "world live", "Maelstrom programs" or "servers".
std::string what_runs(const Scenario& scenario);

/// Whether nodes report their membership views, through the request `members`.
bool has_members(const Scenario& scenario);

/// Returns the longest polling interval of `members`, or 0 if nodes report each change themselves.
Duration period_of_members(const Scenario& scenario);

/// Whether the nodes are servers, and some fault has `every`.
bool repeats_faults_on_servers(const Scenario& scenario);

/// Whether the program generates its writes itself, so that no client writes.
inline bool generates_own_writes(const Scenario& scenario) {
  return scenario.programs.server && generates_own_writes(*scenario.programs.server);
}

/// For a program that generates its writes itself, returns the mean interval between those writes, given that
/// it has made `count` by the time `last`.
inline Duration time_between_messages(std::uint64_t count, Tick last) {
  return std::max(last / static_cast<Duration>(count), kMillisecond);
}

/// Whether clients write after the last read.
inline bool has_last_writes(const Scenario& scenario) {
  return !generates_own_writes(scenario) && (scenario.publish.versions > 0 || scenario.clients.last_writes);
}

/// Returns the actions that some fault runs. An action appears once for [nodes] and once for each
/// [[nodes.group]] that has it.
std::vector<const RequestSpecs::value_type*> requested_actions(const Scenario& scenario);

/// Returns the recovery period of servers: `usual`, or more if needed to cover the time limit (`within`) of
/// an invariant, or of an action that a fault runs.
Duration recovery_period_for_bounds(const Scenario& scenario, Duration usual);

/// Whether the server is a key-value map, whose keys clients overwrite.
inline bool is_map(const Scenario& scenario) { return scenario.programs.workload == kWorkloadOfMaps; }

/// Whether `read` takes every number in a response for a version, even an unrelated one. Always false for a
/// key-value map, and for a program that generates its writes itself.
inline bool reads_any_number(const Scenario& scenario) {
  const std::optional<Server>& server = scenario.programs.server;
  return server && server->read && server->read->takes_any_number && !generates_own_writes(scenario) &&
         !is_map(scenario);
}

/// Whether one process holds all nodes, so that no node can fail alone.
bool has_one_process(const Scenario& scenario);
bool has_one_host(const Scenario& scenario);
bool has_partial_views(const Scenario& scenario);

/// Whether nodes may exchange messages continuously, as servers do. The run then ends when the cluster is
/// correct, not when it is idle, so the total number of messages says little.
bool has_background_traffic(const Scenario& scenario);

/// Whether the placeholder {`word`} occurs in a command, variable, file or setup request with which a server
/// starts.
bool starts_with_placeholder(const ProgramConfig& programs, std::string_view word);

/// Whether a server has no `join`, and may know only the peers that were listed when it started.
bool knows_only_listed_peers(const ProgramConfig& programs);

/// Whether the cluster depends on node 0: the others join through it, or only it accepts writes.
bool depends_on_first_node(const ProgramConfig& programs);

/// Whether some server is restarted automatically when it exits.
bool has_restart_policy(const ProgramConfig& programs);

/// Returns the key that gives `read` its form, such as "log" or "http". Empty if there is no `read`.
std::string_view form_of_read(const Scenario& scenario);

/// Returns the names of `faults`, in order.
std::vector<std::string> names(const std::vector<Fault>& faults);

/// Returns the first expectation on a check's metric, or null if there is none.
const Expectation* expectation_on(std::string_view metric, const Scenario& scenario);

/// Whether an expectation demands that a signature is absent.
bool is_regression_test(const Scenario& scenario);

/// Whether an expectation is about recovery. Then recovery must be measured.
bool expects_recovery(const Scenario& scenario);

/// Whether an expectation is about the values that nodes serve: `converged` or `staleness`.
bool expects_convergence(const Scenario& scenario);

/// Returns the last instant at which a version can commit, which is the latest end of the run. For servers,
/// it also covers the faults. Returns `kNever` for an endless run.
Tick last_deadline(const Scenario& scenario);

/// Returns the start of the settle phase. The phase lasts for `run.settle`, and ends one interval after the
/// last version is published, or at `run.length` if that is later. Not valid for an endless run.
Tick settles_from(const Scenario& scenario);

}  // namespace hearsay::scenario
