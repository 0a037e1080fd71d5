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
  explicit ControlHistory(const scenario::Scenario& scenario)
      : scenario_(scenario.written),
        seed_(scenario.seed),
        nodes_(scenario.cluster.nodes),
        extra_(scenario.publish.extra) {}

  /// From `now` on, the faults are exactly `rules`. `faults` has the same ones, as they were read.
  void replace_faults(const scenario::Array& rules, const std::vector<scenario::Fault>& faults, Tick now);

  /// Somebody did `verb` to a node: "kill", "restart", "pause" or "resume". `wipes`: the kill wiped the node.
  void act_on_node(NodeId node, std::string_view verb, bool wipes, Tick now);

  /// Somebody had the initiator publish a version.
  void publish(Tick now) {
    extra_.push_back(now);
    ++published_;
  }

  /// The scenario as TOML. It publishes those, and `versions` more on schedule. Nothing if it would have too
  /// many faults.
  std::optional<std::string> to_toml(std::uint64_t versions) const;

 private:
  struct Done {
    scenario::Table rule;
    std::string written;  // the rule as it was given; empty for an action on a node
    scenario::Window window;
    bool lasts;  // it acts as long as its window is open
    Tick from;
    Tick until = kNever;
    std::optional<scenario::Fault> fault = {};  // An action on a node has none.
    std::optional<NodeId> node = {};            // It is set if this entry is about one node only.
  };

  void split(std::string_view kind, NodeId node, Tick now);
  void end(std::string_view kind, NodeId node, Tick now);

  std::shared_ptr<const scenario::Table> scenario_;
  std::uint64_t seed_;
  NodeId nodes_;
  std::vector<Tick> extra_;      // the times of the versions beside the interval
  std::uint64_t published_ = 0;  // by requests
  std::vector<Done> done_;
};

}  // namespace hearsay::control
