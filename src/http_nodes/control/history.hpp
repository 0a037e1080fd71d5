#pragma once

// Records what was done to a running cluster, and writes a scenario that reproduces it (GET /scenario).
//
// A fault that was never changed is deterministic, so it is written as it was given. Any other fault is
// replaced by what it actually did: one fault for each opening, with the nodes that it drew.
//
// Which node a kill hits depends on all other kills. So once a user has interfered with any kill, all kills
// are replaced by the entries of the `OutageLog`. The same holds for pauses.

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

  /// Records that the faults are exactly `rules` from `now` on. `faults` has the same rules in parsed form.
  void replace_faults(const scenario::Array& rules, const std::vector<scenario::Fault>& faults, Tick now);

  /// Records that a user has begun or ended `effect` on some node, for example by killing or restarting it.
  /// The rules alone then no longer reproduce which nodes had that effect.
  void interfere(scenario::Effect effect) { disturbed_.insert(effect); }

  /// Whether some current fault repeats and has a `limit`, so that the hits of each opening reduce the limit
  /// of the next. If so, call `count_hits` each time the cluster has processed events, to attribute the hits
  /// to their openings. In any case, call it before each change of the faults.
  bool needs_hits() const { return needs_hits_; }
  void count_hits(const std::vector<metrics::FaultHits>& hits, Tick now);

  /// Records that a user has made the initiator publish a version.
  void publish(Tick now) { requested_.push_back(now); }

  /// Returns a scenario in TOML that reproduces the run until `now`. `scheduled` is the number of versions
  /// that were published on schedule. Returns nothing if the scenario would have too many faults.
  std::optional<std::string> to_toml(Tick now, std::uint64_t scheduled, const OutageLogs& logs) const;

 private:
  /// A rule, and the interval in which it was installed in the cluster.
  struct InstalledRule {
    scenario::Table rule;
    std::string written;  // The rule as TOML.
    scenario::Fault fault;
    Tick from;
    Tick until = kNever;
    // The hits in each opening, if the openings share a `limit`.
    std::map<std::uint64_t, std::uint64_t> hits = {};

    /// Whether the rule was installed before it first opened, and has not been changed or removed since.
    bool is_intact() const { return from <= fault.window.at && until == kNever; }
  };
  class RuleList;

  void add_openings(const InstalledRule& done, Tick now, RuleList& rules) const;
  void set_versions(scenario::Table& publish, std::uint64_t scheduled, Tick last_change, Tick now) const;

  std::shared_ptr<const scenario::Table> scenario_;
  std::uint64_t seed_;
  NodeId nodes_;
  scenario::PublishConfig publish_;
  std::vector<Tick> requested_;  // The times of the versions that users published with POST /publish.
  std::vector<InstalledRule> installed_;
  bool needs_hits_ = false;
  std::map<std::string, std::uint64_t> hits_;  // By fault name: its hits at the last `count_hits`.
  // The effects, such as stopping or pausing nodes, that were passed to `interfere`.
  std::set<scenario::Effect> disturbed_;
};

}  // namespace hearsay::control
