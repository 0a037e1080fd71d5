#pragma once

// How a search draws faults.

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
#include "scenario/groups.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::faults {

/// Each draw has a name, so that adding a draw does not change the others.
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

  /// Whole milliseconds.
  Duration time(std::string_view name, Duration min, Duration max) const {
    const auto drawn = number(name, static_cast<std::uint64_t>(min / kMillisecond),
                              static_cast<std::uint64_t>(max / kMillisecond));
    return static_cast<Duration>(drawn) * kMillisecond;
  }

  /// From a millisecond to `max`. Each order of magnitude is equally likely.
  Duration any_time(std::string_view name, Duration max) const {
    const auto halvings =
        static_cast<std::uint64_t>(std::bit_width(static_cast<std::uint64_t>(max / kMillisecond)));
    const Duration top = max >> of(name).number("halvings", 0, halvings - 1);
    return time(name, std::max(top / 2, kMillisecond), top);
  }

  /// The same from `min` on.
  Duration any_time(std::string_view name, Duration min, Duration max) const {
    const auto halvings = static_cast<std::uint64_t>(std::bit_width(static_cast<std::uint64_t>(max / min)));
    const Duration top = max >> of(name).number("halvings", 0, std::max<std::uint64_t>(halvings, 2) - 2);
    return time(name, std::max(top / 2, kMillisecond), std::max(top, kMillisecond));
  }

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

/// What a search has decided before it asks a kind for the keys of a step.
struct GeneratorContext {
  const scenario::ProgramConfig& program;
  NodeId nodes;
  NodeId focus;  ///< the step is about this node
  Duration length;
  bool is_durable = false;          ///< the user says that versions survive a kill
  std::optional<NodeId> peer = {};  ///< the steps of a burst often have this as their second node
  std::uint64_t run = 0;            ///< the seed of the run
  bool wants_simple = false;        ///< The step must hit only the focus, in the plainest way.
  std::string_view action = {};     ///< The step must be this action, if it is not empty.

  /// All nodes in a random order, but the focus first, and side services last.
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

  /// Returns the first half of each cluster in that order.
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

  /// The key "nodes": the focus alone; or mostly that, but also two nodes, all, or one with a role.
  std::string one() const { return fmt::format("nodes = {}", focus); }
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

  /// The key "nodes" for one node with a role. Where a role can be that of the focus, it often is.
  std::string with_role(const RandomSource& random, const std::string& role) const {
    const bool can_belong = scenario::Pattern(program.server.value().roles.at(role).match).groups() > 0;
    return fmt::format("nodes = {{ role = \"{}\", count = 1{} }}", role,
                       can_belong && random.one_in(3, "of") ? fmt::format(", of = {}", focus) : "");
  }

  /// Whether a node that is new or empty has a way into the cluster.
  bool can_join() const {
    if (!program.server || (!program.server->setup && scenario::has_jobs(program))) return false;
    return program.server->join || !program.server->setup || !program.server->setup->on_first;
  }
};

inline bool has_servers(const GeneratorContext& context) { return context.program.server.has_value(); }

/// A way in which a search draws a fault of some kind.
struct FaultGenerator {
  /// Where in a run it may stand.
  enum class Position : std::uint8_t {
    anywhere,
    last_round,   ///< it gives an excuse, which would also cover later rounds
    destruction,  ///< the same, and its node dies for good or is emptied
    aftermath,    ///< only after a destruction, on the same node
    companion,    ///< only together with a destruction or a move, on the same node
    at_rest,      ///< only as the last step, when the cluster has had time to settle
    prelude,      ///< only just before a restart, on the same node; `GeneratorContext::length` outlasts that
  };

  std::string_view name;  ///< that the fault gets; no two generators of any kinds share one
  std::string_view noun;  ///< for sentences: "a one-way partition"

  /// Its keys as lines of TOML, without its name, its kind and its times.
  std::string (*keys)(const RandomSource& random, const GeneratorContext& context);

  /// Whether it makes sense for the program. The search also leaves out what the reader of scenarios refuses.
  bool (*fits)(const GeneratorContext& context) = [](const GeneratorContext&) { return true; };

  Position place = Position::anywhere;
  std::uint32_t weight = 1;  ///< how often it is drawn, against others
  NodeId min_nodes = 2;
  bool has_length = true;
  bool may_last = false;  ///< some runs have only this fault, for far longer than anybody has planned
  bool maelstrom_has_it = false;
  bool is_narrow = false;  ///< it always aims at one protocol or port

  /// Many programs crash at once under it, which would hide their other bugs. So the first runs leave it out.
  bool crashes_many_programs = false;
  bool is_simple = false;  ///< It is about one node, and the search covers all pairs of such ways.
};

}  // namespace hearsay::faults
