#pragma once

// The program that `hearsay try` tests, and what the user has said about the test.

#include <optional>
#include <string>
#include <vector>

#include "scenario/scenario.hpp"
#include "scenario/tree.hpp"

namespace hearsay::search {

struct TestProfile;

struct ProgramUnderTest {
  std::string command;  ///< for the shell
  std::string workload;
  std::optional<NodeId> nodes = {};  ///< nothing: five in the fixed rows, and the search draws the number
  bool crash = false;     ///< --crash or a written durable = true demands that versions survive a kill
  std::string from = {};  ///< the command of the old release; empty: there is only one release

  scenario::Scenario file = {};  ///< its description. A Maelstrom program needs none
  scenario::Table keys = {};     ///< those of [nodes] that all runs have, without the command
  std::vector<scenario::Expectation> expectations =
      {};                                  ///< on findings; without those that all programs have
  std::vector<std::string> left_out = {};  ///< expectations that hold only for the file's own faults

  /// The node whose name the others look up most; nothing: a run has shown that they look up none.
  std::optional<NodeId> most_named = 0;

  std::vector<NodeId> seeds = {0};  ///< the nodes that the others name, as far as a run has shown

  bool has_fixed_size = false;  ///< The command line asks for `nodes` in each test.

  bool is_known_server = false;  ///< Hearsay ships its description, or one that it was copied from.

  const TestProfile& profile() const;
  const std::optional<scenario::Server>& server() const { return file.programs.server; }
  bool has_versions() const { return file.publish.versions > 0; }
  /// Whether tests kill nodes to see that writes survive. A Maelstrom program must ask for that.
  bool is_durable() const { return crash || (server() && file.programs.durable); }
  bool has_members() const { return scenario::has_members(file); }
  bool has_one_process() const { return scenario::has_one_process(file); }
  bool is_polled() const { return server() && server()->read && server()->read->every > 0; }
  bool has_agree() const { return server() && server()->agree; }
  bool has_invariants() const { return server() && !server()->invariants.empty(); }
  bool is_map() const { return workload == scenario::kWorkloadOfMaps; }

  /// The recovery period of a test. A description can only lengthen it.
  Duration recovery_period() const;

  /// False if the file says that a lost version only warns.
  bool promises_delivery() const;
};

/// The program of a scenario.
ProgramUnderTest program_of(const scenario::Scenario& scenario);

bool expects_only_a_warning(const ProgramUnderTest& program, std::string_view metric);

/// Returns what a run expects besides what all programs must hold. Without faults, no node may seem dead, and
/// a known server must deliver each version.
std::vector<scenario::Expectation> expectations_of(const ProgramUnderTest& program, bool has_faults,
                                                   bool has_versions);

/// Returns the metrics by which only `try` fails a run, unless the description has an expectation on them.
std::vector<const scenario::MetricSpec*> demands_of(const ProgramUnderTest& program, bool has_faults);

}  // namespace hearsay::search
