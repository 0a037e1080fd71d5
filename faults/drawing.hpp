#pragma once

// How a search draws faults.

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <cstdint>
#include <initializer_list>
#include <numeric>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.hpp"
#include "base/random.hpp"
#include "base/time.hpp"

namespace hearsay::faults {

/// Each draw has a name, so that adding a draw does not change the others.
class Draw {
 public:
  explicit Draw(const Key& key) : key_(key) {}

  Draw of(std::string_view name) const { return Draw(key_.with(name)); }

  std::uint64_t number(std::string_view name, std::uint64_t least, std::uint64_t most) const {
    return least + scaled(most - least + 1, key_.with(name).block(0, 0, 0, 0)[0]);
  }

  bool one_in(std::uint64_t all, std::string_view name) const { return number(name, 1, all) == 1; }

  template <typename T>
  T one_of(std::string_view name, std::initializer_list<T> all) const {
    return *(all.begin() + number(name, 0, all.size() - 1));
  }

  /// Whole milliseconds.
  Duration time(std::string_view name, Duration least, Duration most) const {
    const auto drawn = number(name, static_cast<std::uint64_t>(least / kMillisecond),
                              static_cast<std::uint64_t>(most / kMillisecond));
    return static_cast<Duration>(drawn) * kMillisecond;
  }

  /// From a millisecond to `most`. Each order of magnitude is equally likely.
  Duration any_time(std::string_view name, Duration most) const {
    const auto halvings =
        static_cast<std::uint64_t>(std::bit_width(static_cast<std::uint64_t>(most / kMillisecond)));
    const Duration top = most >> of(name).number("halvings", 0, halvings - 1);
    return time(name, std::max(top / 2, kMillisecond), top);
  }

  std::string probability(std::uint64_t least, std::uint64_t most) const {
    return fmt::format("probability = \"{}%\"", 5 * number("share", least / 5, most / 5));
  }

  /// All nodes, in a random order.
  std::vector<NodeId> shuffled(NodeId nodes) const {
    std::vector<NodeId> all(nodes);
    std::iota(all.begin(), all.end(), NodeId{0});
    std::ranges::sort(all, {}, [this](NodeId node) { return key_.with("order").block(node, 0, 0, 0); });
    return all;
  }

  /// One node, or two, but never all of several.
  std::string few_nodes(NodeId nodes) const {
    return fmt::format("nodes = {{ count = {} }}", nodes > 2 && one_in(3, "two") ? 2 : 1);
  }

 private:
  Key key_;
};

/// A way in which a search draws a fault of some kind.
struct Drawing {
  std::string_view name;  ///< that the fault gets; no two drawings of any kinds share one
  std::string_view noun;  ///< for sentences: "a one-way partition"

  /// Its keys as lines of TOML, without its name, its kind and its times.
  std::string (*keys)(const Draw& draw, NodeId nodes, Duration length);
  NodeId least_nodes = 2;  ///< smaller clusters go without it
  bool maelstrom_has_it = false;
  bool has_length = true;
};

}  // namespace hearsay::faults
