#pragma once

// Records what was done to a running cluster, and writes a scenario that repeats it.
//
// A fault that nobody has interfered with repeats by itself, and is written as it was given. Of any other
// fault, the scenario has what it did: its openings, with the nodes that they drew. Which node a kill hits
// depends on all other kills. So after one interference, the log of outages replaces all kills, or all
// pauses.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "http_nodes/control/outage_log.hpp"
#include "metrics/outcome.hpp"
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
        publish_(scenario.publish) {}

  /// From `now` on, the faults are exactly `rules`. `faults` has the same ones, as they were read.
  void replace_faults(const scenario::Array& rules, const std::vector<scenario::Fault>& faults, Tick now);

  /// Somebody began or ended this effect on a node.
  void interfere(scenario::Effect effect) { disturbed_.insert(effect); }

  /// Whether the openings of some fault in force share a `limit`. Then `count_hits` must follow each step.
  /// It must also precede each change of the faults.
  bool needs_hits() const { return needs_hits_; }
  void count_hits(const std::vector<metrics::FaultHits>& hits, Tick now);

  /// Somebody had the initiator publish a version.
  void publish(Tick now) { requested_.push_back(now); }

  /// Returns what has happened until `now`, as TOML. `scheduled` versions came without a request. Returns
  /// nothing if the scenario would have too many faults.
  std::optional<std::string> to_toml(Tick now, std::uint64_t scheduled, const OutageLogs& logs) const;

 private:
  /// A rule, and the time in which it was in force.
  struct Done {
    scenario::Table rule;
    std::string written;  // the rule as TOML
    scenario::Fault fault;
    Tick from;
    Tick until = kNever;
    std::map<std::uint64_t, std::uint64_t> hits = {};  // of each opening, if those share a limit

    bool is_intact() const { return from <= fault.window.at && until == kNever; }
  };
  class RuleList;

  void add_openings(const Done& done, Tick now, RuleList& rules) const;
  void set_versions(scenario::Table& publish, std::uint64_t scheduled, Tick last_change, Tick now) const;

  std::shared_ptr<const scenario::Table> scenario_;
  std::uint64_t seed_;
  NodeId nodes_;
  scenario::PublishConfig publish_;
  std::vector<Tick> requested_;  // when versions were published by requests
  std::vector<Done> done_;
  bool needs_hits_ = false;
  std::map<std::string, std::uint64_t> hits_;  // by name, as last counted
  std::set<scenario::Effect>
      disturbed_;  // The rules with these effects do not explain what happened to nodes.
};

}  // namespace hearsay::control
