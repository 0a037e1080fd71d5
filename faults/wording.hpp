#pragma once

// Describes the rule of a fault in English, for timelines, bug reports and the results of a run.

#include <set>
#include <string>
#include <string_view>

#include "faults/fault.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::faults {

/// Builds one sentence about a rule. The object tracks which keys it has described, so that it mentions each
/// only once. Use a new object for each sentence.
class FaultWording {
 public:
  /// With `is_one_run`, the text names the concrete nodes and times that the scenario's seed draws. Otherwise
  /// it describes the random choices.
  FaultWording(scenario::Fault rule, const scenario::Scenario& scenario, bool is_one_run = true);
  FaultWording(const FaultWording&) = delete;
  FaultWording& operator=(const FaultWording&) = delete;

  /// Replaces each placeholder {name} in `text` by the value of the rule's parameter of that name. Then
  /// appends a description of the keys that `text` has not mentioned.
  std::string in(std::string text);

  /// Returns the rule as an instruction, such as "Kill node 2 with SIGKILL. Start again after 3s, with an
  /// empty data directory".
  std::string instruction();

  /// Describes a selector, such as "nodes 1 and 2" or "3 random nodes". `field` must be the name that the
  /// fault passes to `NodeSelection` for this selector, such as "from", because the random choice of nodes
  /// depends on it.
  std::string words_for(const scenario::Selector& selector, std::string_view field) const;

 private:
  bool is_of_type(std::string_view key, ParameterType type) const;
  bool says(std::string_view key, std::string_view word);
  bool can_name(const scenario::Selector& selector) const;
  std::string take(std::string_view key);
  std::string length() const;
  std::string restart();
  std::string ramp();
  std::string sides() const;

  scenario::Fault rule_;
  const Kind& kind_;
  Context context_;
  bool has_programs_;
  bool has_servers_;
  bool has_initiator_;
  bool is_one_run_;
  std::set<std::string, std::less<>> described_keys_ = {"name",  "kind",  "at",       "for",
                                                        "until", "every", "optional", "when"};
};

/// Whether a partition cuts links between nodes, but each node can still reach each other one through others.
bool cuts_without_splitting(const scenario::Fault& rule, const scenario::Scenario& scenario);

/// Describes how Hearsay has interpreted a fault: which nodes, which links, when, and how much.
std::string description_of(const scenario::Fault& rule, const scenario::Scenario& scenario, bool is_one_run);

/// Lists the nodes that a message fault draws in each of its first few openings before `end`. Empty if the
/// fault waits for something to happen in the run, such as a log line, or if the cluster is very large.
std::string choices_in_words(const scenario::Fault& rule, const scenario::Scenario& scenario, Tick end);

}  // namespace hearsay::faults
