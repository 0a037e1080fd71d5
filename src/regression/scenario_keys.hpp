#pragma once

// What the keys of two scenarios tell about the metrics that can be compared.

#include <cstdint>
#include <map>
#include <string>

#include "scenario/scenario.hpp"

namespace hearsay::regression {

/// Keys of a scenario and their values, as scenario::keys_of gives them.
using Keys = std::map<std::string, std::string>;

/// The keys of faults and expectations.
Keys rules_of(const scenario::Scenario& scenario);

/// Whether the faults on nodes are the same as before, apart from their names.
bool same_node_faults(const Keys& before, const scenario::Scenario& now);

/// Returns the value of each key with the role `scale`, also if the scenario does not write it.
Keys scale_of(const scenario::Scenario& scenario);
Keys scale_of(const std::string& world, NodeId nodes, const std::string& commit, std::uint64_t versions);

/// Whether the faults and the requests of two scenarios are the same. The program itself may differ.
bool needs_same_metrics(const Keys& before, const Keys& now);

/// Whether the clients, the network and the length of the runs are the same, too.
bool has_same_load(const Keys& before, const Keys& now);

/// It compares faults by their meaning, without their names. It compares the network as it is written.
bool have_same_faults_and_network(const scenario::Scenario& one, const scenario::Scenario& other);

/// Whether two scenarios differ only in their programs, and have the same expectations.
bool have_same_conditions(const scenario::Scenario& one, const scenario::Scenario& other);

/// `text` is what `text_of` returns.
bool has_expectation(const Keys& keys, const std::string& text);

}  // namespace hearsay::regression
