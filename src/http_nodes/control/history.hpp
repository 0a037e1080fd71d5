#pragma once

// Records what was done to a running cluster, and writes a scenario that repeats it.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "scenario/scenario.hpp"
#include "scenario/tree.hpp"

namespace hearsay::control {

class ControlHistory {
 public:
  /// `scenario` is what the cluster was started with.
  explicit ControlHistory(std::shared_ptr<const scenario::Table> scenario) : scenario_(std::move(scenario)) {}

  /// From `now` on, the faults are exactly `rules`. `faults` has the same ones, as they were read.
  void replace_faults(const scenario::Array& rules, const std::vector<scenario::Fault>& faults, Tick now);

  /// Somebody did `verb` to a node: "kill", "restart", "pause" or "resume". `wipes`: the kill wiped the node.
  void act_on_node(NodeId node, std::string_view verb, bool wipes, Tick now);

  /// The scenario as TOML. It publishes `versions` versions. Nothing if it would have too many faults.
  std::optional<std::string> to_toml(std::uint64_t versions) const;

 private:
  struct Done {
    scenario::Table rule;
    std::string written;  // the rule as it was given; for an action on a node, such as "kill 3"
    scenario::Window window;
    bool lasts;  // it acts as long as its window is open
    Tick from;
    Tick until = kNever;
    Duration longest_downtime = kNever;
    std::optional<scenario::Ramp> ramp = {};
  };

  void end(const std::string& written, Tick now);

  std::shared_ptr<const scenario::Table> scenario_;
  std::vector<Done> done_;
};

}  // namespace hearsay::control
