#pragma once

// Compares the keys of two scenarios, to decide which of their metrics are comparable.

#include <cstdint>
#include <map>
#include <string>

#include "scenario/scenario.hpp"

namespace hearsay::regression {

/// The keys of a scenario and their values, as `scenario::keys_of` returns them.
using Keys = std::map<std::string, std::string>;

/// Returns the keys of the scenario's faults and expectations.
Keys rules_of(const scenario::Scenario& scenario);

/// Whether the faults on nodes are the same as before, apart from their names.
bool same_node_faults(const Keys& before, const scenario::Scenario& now);

/// Returns the keys that must be equal for two results to be comparable at all (`KeyRole::scale`), such as
/// the number of nodes, with their values or defaults.
Keys scale_of(const scenario::Scenario& scenario);
Keys scale_of(const std::string& world, NodeId nodes, const std::string& commit, std::uint64_t versions);

/// Whether two scenarios have the same faults and requests, and so must yield the same metrics. The program
/// itself may differ.
bool needs_same_metrics(const Keys& before, const Keys& now);

/// Whether `needs_same_metrics` holds, and the clients, the network and the length of the runs are also the
/// same.
bool has_same_load(const Keys& before, const Keys& now);

/// Whether two scenarios have the same faults and network. Faults are compared by meaning, without their
/// names. The network is compared as written.
bool have_same_faults_and_network(const scenario::Scenario& one, const scenario::Scenario& other);

/// Whether two scenarios differ only in their programs, and have the same expectations.
bool have_same_conditions(const scenario::Scenario& one, const scenario::Scenario& other);

/// Whether `keys` contain the expectation `text`, which has the format of `text_of`.
bool has_expectation(const Keys& keys, const std::string& text);

}  // namespace hearsay::regression
