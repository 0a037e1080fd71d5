#pragma once

// Puts the rule of a fault into words. Timelines, bug reports and the results of a run share them.

#include <set>
#include <string>
#include <string_view>

#include "faults/fault.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::faults {

/// It tells each key of the rule once, so it serves for one sentence.
class FaultWording {
 public:
  /// With `is_one_run`, the words name the nodes and times that the seed of the scenario draws.
  FaultWording(scenario::Fault rule, const scenario::Scenario& scenario, bool is_one_run = true);
  FaultWording(const FaultWording&) = delete;
  FaultWording& operator=(const FaultWording&) = delete;

  /// Fills each {name} in `text` with that parameter, and appends the other keys.
  std::string in(std::string text);

  /// "Kill node 2 with SIGKILL. Start again after 3s, with an empty folder".
  std::string instruction();

  /// "nodes 1 and 2", "3 random nodes". `field` is the name under which the fault draws this selector.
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

/// Says how Hearsay has understood a fault: which nodes, which links, when, and how much.
std::string description_of(const scenario::Fault& rule, const scenario::Scenario& scenario, bool is_one_run);

/// Names the random nodes of each of the first turns of a fault on messages, until `end`. Empty if they are
/// unknown.
std::string choices_in_words(const scenario::Fault& rule, const scenario::Scenario& scenario, Tick end);

}  // namespace hearsay::faults
