#pragma once

// The program that `hearsay try` tests, and what the user has said about the test.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "scenario/scenario.hpp"

namespace hearsay::questions {

struct Profile;

/// The profile for programs that speak Maelstrom's protocol.
const Profile& usual_profile();

struct Subject {
  std::string command;  ///< for the shell
  std::string workload;
  std::optional<NodeId> nodes = {};  ///< nothing: five in the fixed rows, and the search draws the number
  bool crash = false;                ///< also kill nodes
  std::string from = {};             ///< the command of the old release; empty: there is only one release

  // What a file says.
  const Profile* profile = &usual_profile();
  bool has_versions = true;
  bool has_members = false;
  bool one_process = false;
  bool one_host = false;
  bool has_deletes = false;
  bool has_agree = false;
  std::optional<std::uint32_t> keys_of_map = {};
  bool has_one_contact = false;  ///< nodes join the first one, or only that takes writes
  bool forms_once = false;       ///< one `setup` forms the cluster
  bool has_join = false;
  bool lists_peers = false;  ///< it has no `join`, and may know only those peers that it was started with
  bool has_remove = false;
  bool sees_forgetting = true;  ///< a read shows all that a node has
  std::vector<std::string> actions = {};
  std::vector<std::string_view> zero_figures = {};  ///< that its runs expect to be 0
  scenario::Table keys = {};                        ///< the other keys of [nodes]
  scenario::Table groups = {};                      ///< [cluster.groups]
  std::vector<scenario::Expectation> expectations =
      {};                                  ///< on findings; without those that all programs have
  std::vector<std::string> left_out = {};  ///< expectations that hold only for the file's own faults

  bool is_map() const { return workload == scenario::kWorkloadOfMaps; }

  /// False if the file says that a lost version only warns.
  bool promises_delivery() const;

  /// Whether a new node has a way in.
  bool can_join() const { return has_join || !forms_once; }
};

/// The program of a scenario.
Subject subject_of(const scenario::Scenario& scenario);

/// What a run expects besides what all programs must hold. Without faults, even best effort must deliver, and
/// no node may seem dead.
std::vector<scenario::Expectation> expectations_of(const Subject& subject, bool has_faults,
                                                   bool has_versions);

}  // namespace hearsay::questions
