#pragma once

// What a scenario file says, validated and with its defaults filled in. Plain data; "written" keeps the tree
// that it was read from.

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

/// The value of `format` in each scenario that Hearsay writes. Format 1 has no such key.
inline constexpr std::int64_t kFormatOfScenarios = 2;

enum class CommitRule {
  all,    ///< every node must hold the version, dead ones too
  alive,  ///< every node that is up at that instant must hold it
};

/// The groups of a cluster, by name. Each selects ids, or a count or a share of random nodes.
using Groups = std::map<std::string, Selector, std::less<>>;

struct ClusterConfig {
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

struct NetworkConfig {
  std::vector<LatencyGroup> groups;      ///< the first group that a message belongs to decides,
  std::optional<DurationModel> latency;  ///< then this; not written: the world's own default
  Location where;                        ///< of `latency`, or else of [network]
};

/// [gossip]: a protocol, with the parameters that it declares.
struct GossipConfig : Parameters {
  std::string protocol = "push";
};

/// As PublishConfig::versions: publish without end. A scenario file cannot set this value.
inline constexpr std::uint64_t kEndless = std::numeric_limits<std::uint64_t>::max();

struct PublishConfig {
  std::uint64_t versions = 10;
  Duration interval = kSecond;
  std::vector<Tick> extra = {};  ///< Versions also come at these times, which ascend.
  std::uint32_t fanout = 3;      ///< default: that of the protocol, if it has one
  Duration deadline = 30 * kSecond;
  bool retry = true;  ///< the initiator sends a version again if nobody answers
  bool has_default_versions = false;

  /// Hearsay has chosen `versions` for this file, as for a shrunk failure, whose faults need meet no write.
  bool has_planned_versions = false;

  // Where versions carry entries, nodes write them, and the initiator has nothing to do.
  std::uint32_t entries = 0;  ///< how many keys each version writes; 0: it carries nothing
  std::uint32_t keys = 10;    ///< how many keys there are
  Selector writers = {};      ///< nodes that write

  /// When the version with this number is published. The first has 1.
  Tick time_of(std::uint64_t number) const;
};

struct Scenario;

/// The phases of a run: first the cluster warms up, and last it settles. Faults without times of their own
/// are open in between.
struct RunConfig {
  Duration warmup = 0;
  Duration settle = 0;
  Duration length = 0;  ///< only for servers: faults act at least this long, even if publishing is over
  std::optional<std::uint32_t> repeat = {};      ///< `hearsay run` makes so many runs.
  std::optional<std::uint64_t> exact_seed = {};  ///< With this seed, each fault has the least of its times.
  std::optional<Duration> stretch = {};          ///< See stretch.hpp.
  std::shared_ptr<const Scenario> unstretched = {};  ///< It is null unless the seed has stretched the times.
  std::optional<std::uint32_t> first_runs = {};      ///< `hearsay check` begins with so many runs.
  std::optional<DurationModel> age =
      {};  ///< The formed cluster idles for a time in this range before the run begins.
  bool uses_measured_rate = false;  ///< A bound on a rate holds if the measured rate meets it.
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
struct RandomTimes {
  Window earliest = {};    ///< with the least of each time
  Duration at = 0;         ///< by how much it may open later
  Duration length = 0;     ///< by how much it may last longer
  bool keeps_end = false;  ///< if it opens later, it does not close later

  friend bool operator==(const RandomTimes&, const RandomTimes&) = default;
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
  separates,  ///< it drops all messages between its sides
  damages,
  resets,  ///< connections
  delays,
  reorders,
  copies,

  // On nodes.
  stops,
  pauses,
  slows,
  stalls,    ///< their threads
  skews,     ///< clocks
  steps,     ///< wall clocks
  misleads,  ///< their lookups of names
  joins,
  requests,  ///< as an operator
  settles,   ///< it ends a round
};

/// `when` of a fault: it opens after the first line from `at` on that fits a pattern.
struct LogTrigger {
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
  Table written = {};  ///< the table itself, as written, with the place of each of its keys
  std::optional<RandomTimes> spread = {};  ///< with this, `window` is the one that `set_seed` drew

  // Only for servers.
  std::string protocol = {};  ///< "udp", "tcp", "ip" or "http"; empty: all that the fault can hit
  std::uint16_t port = 0;     ///< at either end; 0: any
  Selector opened_by = {};    ///< unless this is all nodes, it hits only connections of TCP that these opened
  std::string role = {};      ///< of its action: it hits only nodes that have this role

  std::optional<LogTrigger> when = {};

  // As its kind declares.
  Effect effect = Effect::drops;
  bool is_uniform = false;  ///< see FaultKind

  bool changes_cluster = false;  ///< it does more to nodes than a plain kill, a pause or a wrong clock does

  bool is_optional = false;  ///< it may hit nothing

  bool is_on_messages = false;

  FaultTraits (*traits_of)(const Fault& fault) = nullptr;  ///< Its kind gives this function.
  FaultTraits traits() const { return traits_of == nullptr ? FaultTraits() : traits_of(*this); }

  bool ramps(std::string_view parameter) const { return ramp && ramp->parameter == parameter; }

  bool spares_a_protocol() const { return !protocol.empty() && protocol != "ip" && protocol != "any"; }

  /// Whether the commit counter may count messages as dropped by it.
  bool may_drop() const {
    return effect == Effect::drops || effect == Effect::separates || effect == Effect::resets;
  }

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
inline bool has_trigger(const Fault& fault) { return fault.when || !roles_in(fault).empty(); }

/// The name of the request that a fault with the effect `requests` makes.
inline const std::string& action_of(const Fault& fault) { return fault.get<std::string>("do"); }

/// The most faults of a scenario.
inline constexpr std::size_t kMaxFaults = 250;

/// Whether two rules are equal, apart from their places in files.
bool same_rule(const Fault& a, const Fault& b);

enum class Severity {
  fail,  ///< a run that misses it fails
  warn,  ///< a run that misses it only gets a warning
};

/// One [[expect]]. `after_heal = "10s"` is `recovery <= 10s`.
struct Expectation {
  std::string that;                        ///< as written; it is only shown and saved
  Location where;                          ///< where the text of `that`, or the value of `after_heal`, begins
  std::string during = {};                 ///< the name of one of the phases; empty: all of the run
  std::optional<Location> during_at = {};  ///< where `during` is written, if it is
  Severity severity = Severity::fail;

  /// Programs get some expectations by default. An optional one counts only in runs that can judge it.
  enum class Source : std::uint8_t { written, by_default, optional } source = Source::written;
  Condition condition = {};
  bool others_warn = false;  ///< With `absent`: no other bug fails the run.

  /// It would fail, but only warns because another one has `others_warn`. The run still examines its findings
  /// as failures, since only that gives them their signatures.
  bool is_weakened = false;
};

/// Whether the user has asked for the expectation, so that a command cannot pass unless a run evaluates it.
inline bool is_requested(const Expectation& expectation) {
  return expectation.source == Expectation::Source::written ||
         (expectation.condition.spec != nullptr && expectation.condition.spec->is_requested);
}

/// The expectation with this text. Throws as `parse_condition` does.
Expectation expectation_that(std::string that, const Location& where = {},
                             const std::vector<std::string>& faults = {},
                             std::span<const MetricSpec* const> metrics = {});

/// The expectation that a metric is 0.
Expectation expectation_of_none(const MetricSpec& metric);

/// The expectation that no finding has this signature.
Expectation expectation_of_absence(const std::string& signature);

/// [search] and [[known]]. Only `try` and regression tests read them.
struct SearchConfig {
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
  ClusterConfig cluster;
  RunConfig run;
  NetworkConfig network;
  GossipConfig gossip;
  ProgramConfig programs = {};
  ClientConfig clients = {};
  PublishConfig publish;
  std::vector<Fault> faults;
  std::vector<Expectation> expectations;
  std::shared_ptr<const Table> written = {};  ///< all files and settings, merged into one tree
  std::vector<std::string> caveats =
      {};  ///< These sentences belong beside the verdict, such as that an image may be old.
  std::vector<InputProblem> missing_secrets =
      {};  ///< Results can be read without them, but no node can start.
  SearchConfig search = {};
  RunPlan plan = {};  ///< Set by commands, never by a file.
};

/// Sets the seed, and draws the times of faults that vary with it.
void set_seed(Scenario& scenario, std::uint64_t seed);

/// The commands of [nodes], of its groups and of upgrades. A scenario of built-in nodes has none.
std::vector<std::string*> commands_in(Scenario& scenario);

// ---- What a description of programs allows. Other modules ask these, and not which kind of program it is.

/// For headings: "world sim", "world live", "Maelstrom programs" or "servers".
std::string what_runs(const Scenario& scenario);

/// Whether nodes report whom they believe alive.
bool has_members(const Scenario& scenario);

/// Returns how often nodes are asked for that. It is 0 if they report each change.
Duration period_of_members(const Scenario& scenario);

/// Whether the nodes are servers, and some fault has `every`.
bool repeats_faults_on_servers(const Scenario& scenario);

/// Whether the program makes its writes itself.
inline bool makes_messages(const Scenario& scenario) {
  return scenario.programs.server && makes_messages(*scenario.programs.server);
}

/// Returns the mean time between the messages of such a program, which has made `count` of them by `last`.
inline Duration time_between_messages(std::uint64_t count, Tick last) {
  return std::max(last / static_cast<Duration>(count), kMillisecond);
}

/// Whether clients write after the last read.
inline bool has_last_writes(const Scenario& scenario) {
  return !makes_messages(scenario) && (scenario.publish.versions > 0 || scenario.clients.last_writes);
}

/// Returns the actions that some step requests, of each group that has them.
std::vector<const RequestSpecs::value_type*> requested_actions(const Scenario& scenario);

/// Returns the usual quiet time of servers, or a longer one if the bound of an invariant or of one of those
/// actions needs that.
Duration recovery_period_for_bounds(const Scenario& scenario, Duration usual);

/// Whether clients overwrite the keys of a server.
inline bool is_map(const Scenario& scenario) { return scenario.programs.workload == kWorkloadOfMaps; }

/// Whether the writes are a set of numbers, and "read" takes any number for one of them.
inline bool reads_any_number(const Scenario& scenario) {
  const std::optional<Server>& server = scenario.programs.server;
  return server && server->read && server->read->takes_any_number && !makes_messages(scenario) &&
         !is_map(scenario);
}

/// Whether one program holds all nodes, so that none can fail alone.
bool has_one_process(const Scenario& scenario);
bool has_one_host(const Scenario& scenario);
bool has_partial_views(const Scenario& scenario);

/// Whether nodes may talk all the time, and the run ends when all is well. Then the number of messages says
/// little.
bool never_rests(const Scenario& scenario);

/// Whether a text of [nodes] that starts a node or sets it up has this placeholder.
bool starts_with_placeholder(const ProgramConfig& programs, std::string_view word);

/// Whether a server has no `join`, and may know only those peers that it was started with.
bool knows_only_listed_peers(const ProgramConfig& programs);

/// Whether nodes join the first one, or only that takes writes.
bool has_one_contact(const ProgramConfig& programs);

/// Whether some server is started again when it exits.
bool has_restart_policy(const ProgramConfig& programs);

/// The key of `read` in [nodes] that says how it asks, such as "log". Empty if there is none.
std::string_view form_of_read(const Scenario& scenario);

/// The names of all faults, in their order.
std::vector<std::string> names(const std::vector<Fault>& faults);

/// The first expectation on a metric; null: there is none.
const Expectation* expectation_on(std::string_view metric, const Scenario& scenario);

/// Whether an expectation demands that a signature is absent.
bool is_regression_test(const Scenario& scenario);

/// Whether an expectation is about recovery. Then recovery must be measured.
bool expects_recovery(const Scenario& scenario);

/// Whether an expectation is about what nodes serve.
bool expects_convergence(const Scenario& scenario);

/// The last instant at which a version of the initiator can commit. A run ends then at the latest. An endless
/// run has kNever.
Tick last_deadline(const Scenario& scenario);

/// When the settle phase begins. It lasts for `run.settle`, and ends one interval after the last version is
/// published. Not for an endless run.
Tick settles_from(const Scenario& scenario);

}  // namespace hearsay::scenario
