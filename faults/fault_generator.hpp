#pragma once

// Generators, with which the search of `hearsay try` draws random faults. A generator returns the TOML keys
// of one step of a test case.

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <cstdint>
#include <initializer_list>
#include <numeric>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.hpp"
#include "base/random.hpp"
#include "base/time.hpp"
#include "metrics/activity.hpp"
#include "scenario/groups.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::faults {

/// Random choices for generating a test case. Each draw has a name, from which its value is derived, so
/// adding a draw does not change the others.
class RandomSource {
 public:
  explicit RandomSource(const RandomKey& key) : key_(key) {}

  RandomSource of(std::string_view name) const { return RandomSource(key_.with(name)); }

  std::uint64_t number(std::string_view name, std::uint64_t min, std::uint64_t max) const {
    return min + scaled(max - min + 1, key_.with(name).block(0, 0, 0, 0)[0]);
  }

  bool one_in(std::uint64_t all, std::string_view name) const { return number(name, 1, all) == 1; }

  template <typename T>
  T one_of(std::string_view name, std::initializer_list<T> all) const {
    return *(all.begin() + number(name, 0, all.size() - 1));
  }

  /// Draws a duration from `min` to `max`, uniformly and in whole milliseconds.
  Duration time(std::string_view name, Duration min, Duration max) const {
    const auto drawn = number(name, static_cast<std::uint64_t>(min / kMillisecond),
                              static_cast<std::uint64_t>(max / kMillisecond));
    return static_cast<Duration>(drawn) * kMillisecond;
  }

  /// Draws a duration from one millisecond to `max`. Each order of magnitude is equally likely.
  Duration any_time(std::string_view name, Duration max) const {
    const auto halvings =
        static_cast<std::uint64_t>(std::bit_width(static_cast<std::uint64_t>(max / kMillisecond)));
    const Duration top = max >> of(name).number("halvings", 0, halvings - 1);
    return time(name, std::max(top / 2, kMillisecond), top);
  }

  /// Draws a duration from about `min` to `max`. Each order of magnitude is equally likely.
  Duration any_time(std::string_view name, Duration min, Duration max) const {
    const auto halvings = static_cast<std::uint64_t>(std::bit_width(static_cast<std::uint64_t>(max / min)));
    const Duration top = max >> of(name).number("halvings", 0, std::max<std::uint64_t>(halvings, 2) - 2);
    return time(name, std::max(top / 2, kMillisecond), std::max(top, kMillisecond));
  }

  /// Returns the TOML key `probability`, with a multiple of 5% from `min` to `max` percent.
  std::string probability(std::uint64_t min, std::uint64_t max) const {
    return fmt::format("probability = \"{}%\"", 5 * number("share", min / 5, max / 5));
  }

  /// All nodes, in a random order.
  std::vector<NodeId> shuffled(NodeId nodes) const {
    std::vector<NodeId> all(nodes);
    std::iota(all.begin(), all.end(), NodeId{0});
    std::ranges::sort(all, {}, [this](NodeId node) { return key_.with("order").block(node, 0, 0, 0); });
    return all;
  }

 private:
  RandomKey key_;
};

/// The input of a generator: what the search has already decided about the step.
struct GeneratorContext {
  const scenario::ProgramConfig& program;
  NodeId nodes;
  NodeId focus;  ///< The focus node: the main target of the step.
  Duration length;
  bool is_durable = false;  ///< Whether the user has declared that writes survive a kill.
  /// The preferred second node of a step that involves two. It makes steps that come in quick succession
  /// often hit the same pair of nodes.
  std::optional<NodeId> peer = {};
  std::uint64_t run = 0;         ///< The seed of the run.
  bool wants_simple = false;     ///< Whether the step must hit only the focus node, in the plainest way.
  std::string_view action = {};  ///< The operator action that the step must run. Empty if any action will do.

  /// Returns all nodes in a random order, but with the focus node first, and with auxiliary services that
  /// faults should not target, such as dashboards, last. `peer`, if set, usually comes second.
  std::vector<NodeId> order(const RandomSource& random) const {
    std::vector<NodeId> all = random.shuffled(nodes);
    std::iter_swap(all.begin(), std::ranges::find(all, focus));
    std::stable_partition(all.begin() + 1, all.end(),
                          [targets = scenario::targets_among(program, nodes)](NodeId node) {
                            return std::ranges::binary_search(targets, node);
                          });
    if (peer && peer != focus && !random.one_in(3, "stranger"))
      std::iter_swap(all.begin() + 1, std::ranges::find(all, *peer));
    return all;
  }

  /// Returns half of the nodes: those that come first in `order`. If the scenario's servers form several
  /// clusters, takes half of each.
  std::vector<NodeId> half(const RandomSource& random) const {
    std::map<std::string, std::size_t> wanted;
    for (const auto& [name, cluster] : scenario::clusters_among(program, nodes))
      wanted[name] = cluster.size() / 2;
    std::vector<NodeId> some;
    for (const NodeId node : order(random))
      if (std::size_t& left = wanted[program.server ? cluster_of(scenario::server_of(program, node)) : ""];
          left > 0) {
        --left;
        some.push_back(node);
      }
    return some;
  }

  /// Returns the TOML key `nodes` that selects only the focus node.
  std::string one() const { return fmt::format("nodes = {}", focus); }
  /// Returns a TOML key `nodes` that usually selects the focus node, but sometimes two nodes, all nodes, or a
  /// node with a role.
  std::string some(const RandomSource& random) const {
    if (wants_simple) return one();
    const std::uint64_t which = random.number("some", 1, 8);
    if (which > 6 && program.server && !program.server->roles.empty()) {
      const scenario::RequestSpecs& roles = program.server->roles;
      return with_role(
          random,
          std::next(roles.begin(), static_cast<std::ptrdiff_t>(random.number("role", 0, roles.size() - 1)))
              ->first);
    }
    if (which > 2 || nodes < 3) return one();
    return which == 1 ? "nodes = \"*\"" : fmt::format("nodes = [{}, {}]", focus, order(random)[1]);
  }

  /// Returns the TOML key `nodes` that selects one node with `role`. If the role is relative to another node,
  /// such as the replica of a primary, it is sometimes taken relative to the focus node.
  std::string with_role(const RandomSource& random, const std::string& role) const {
    const bool can_belong = scenario::Pattern(program.server.value().roles.at(role).match).groups() > 0;
    return fmt::format("nodes = {{ role = \"{}\", count = 1{} }}", role,
                       can_belong && random.one_in(3, "of") ? fmt::format(", of = {}", focus) : "");
  }

  /// Whether a new node, or one with an empty data directory, is able to join the cluster.
  bool can_join() const {
    if (!program.server || (!program.server->setup && scenario::has_jobs(program))) return false;
    return program.server->join || !program.server->setup || !program.server->setup->on_first;
  }
};

inline bool has_servers(const GeneratorContext& context) { return context.program.server.has_value(); }

inline bool has_writing_clients(const GeneratorContext& context) {
  const std::optional<scenario::Server>& server = context.program.server;
  return server && server->write && server->write->form != scenario::RequestSpec::Form::input &&
         !scenario::generates_own_writes(*server);
}

/// The idle time after which a generated firewall forgets a connection. That is the shortest default of
/// common load balancers, so the usual keepalive settings protect a connection, as they do in production.
inline constexpr Duration kIdleTime = 60 * kSecond;

/// One way to draw a random fault of some kind. A kind may have several generators.
struct FaultGenerator {
  /// Where in a test case the step may be placed.
  enum class Position : std::uint8_t {
    anywhere,
    /// Only in the last round: findings are tolerated after this fault, which would hide bugs in later
    /// rounds.
    last_round,
    destruction,  ///< Like `last_round`, and the node dies permanently or loses its data.
    aftermath,    ///< Only after a `destruction` step, on the same node.
    companion,    ///< Only together with a `destruction` step or a change of address, on the same node.
    at_rest,      ///< Only as the last step, when the cluster has had time to converge.
    /// Only just before a restart of the same node. The fault's duration, `GeneratorContext::length`, is
    /// chosen so that the fault lasts until after the restart.
    prelude,
    /// Only as the one step of a run whose few writes are further apart than `kIdleTime`.
    between_rare_writes,
  };

  /// The name of the generated fault. It is unique among the generators of all kinds.
  std::string_view name;
  std::string_view noun;  ///< A noun phrase for reports, such as "a one-way partition".

  /// Returns the fault's keys as lines of TOML, without its name, its kind and its times.
  std::string (*keys)(const RandomSource& random, const GeneratorContext& context);

  /// Whether the generator makes sense for the program under test. The search also skips generators whose
  /// output the scenario reader rejects.
  bool (*fits)(const GeneratorContext& context) = [](const GeneratorContext&) { return true; };

  Position place = Position::anywhere;
  std::uint32_t weight = 1;  ///< How often the generator is drawn, relative to the others.
  NodeId min_nodes = 2;
  bool has_length = true;
  /// Whether the search may also use this fault as the only one of a run, with a very long duration.
  bool suits_long_runs = false;
  /// Whether Maelstrom, Jepsen's test tool for distributed systems, can inject such a fault, too.
  bool maelstrom_has_it = false;
  bool is_narrow = false;  ///< Whether the fault is always restricted to one protocol or port.

  /// Whether many programs crash immediately under this fault, which would hide their other bugs. The first
  /// runs of a search leave such faults out.
  bool crashes_many_programs = false;
  /// Whether the fault can be aimed at a single node. Besides its random runs, the search systematically
  /// tries such faults in combinations of two.
  bool is_simple = false;

  /// What the program must have done in the fault-free run, since the fault could hit nothing otherwise.
  std::optional<metrics::Activity> needs = {};
};

}  // namespace hearsay::faults
