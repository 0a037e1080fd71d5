#pragma once

// The program that `hearsay try` tests, and the user's options for the test.

#include <optional>
#include <string>
#include <vector>

#include "scenario/scenario.hpp"
#include "scenario/tree.hpp"

namespace hearsay::search {

struct TestProfile;

struct ProgramUnderTest {
  std::string command;  ///< The shell command that starts a node.
  std::string workload;
  /// A fixed cluster size. If empty, fixed tests have five nodes, and generated runs vary the size.
  std::optional<NodeId> nodes = {};
  /// Whether `--crash` or an explicit `durable = true` demands that writes survive a kill.
  bool crash = false;
  std::string from = {};  ///< The command of the old release. Empty if only one release is tested.

  /// The program's description. A program that speaks Maelstrom's protocol needs none.
  scenario::Scenario file = {};
  scenario::Table keys = {};  ///< The keys of `[nodes]` that all runs share, without the command.
  /// The expectations on findings, other than the defaults that apply to all programs.
  std::vector<scenario::Expectation> expectations = {};
  /// The expectations that `try` ignores, since they hold only for the description's own faults.
  std::vector<std::string> left_out = {};

  /// The node whose DNS name the others resolve most often. Empty if a run has shown that they resolve none.
  std::optional<NodeId> most_looked_up = 0;

  /// The seed nodes: those whose addresses appear in the commands or files of other nodes. The fault-free run
  /// reveals them.
  std::vector<NodeId> seeds = {0};

  bool has_fixed_size = false;  ///< Whether the command line demands `nodes` in every test.

  bool is_known_server = false;  ///< Whether Hearsay ships this description, or one that it was copied from.

  const TestProfile& profile() const;
  const std::optional<scenario::Server>& server() const { return file.programs.server; }
  bool has_versions() const { return file.publish.versions > 0; }
  /// Whether tests kill nodes to check that writes survive. A Maelstrom program must opt in with `--crash`.
  bool is_durable() const { return crash || (server() && file.programs.durable); }
  bool has_members() const { return scenario::has_members(file); }
  bool has_one_process() const { return scenario::has_one_process(file); }
  bool is_polled() const { return server() && server()->read && server()->read->every > 0; }
  bool has_agree() const { return server() && server()->agree; }
  bool has_invariants() const { return server() && !server()->invariants.empty(); }
  bool is_map() const { return workload == scenario::kWorkloadOfMaps; }

  /// Returns the recovery period of a test. A description can only lengthen it.
  Duration recovery_period() const;

  /// Whether a lost write is a failure. False if the description says that it only warns.
  bool promises_delivery() const;
};

/// Extracts the program under test from a scenario.
ProgramUnderTest program_of(const scenario::Scenario& scenario);

bool expects_only_a_warning(const ProgramUnderTest& program, std::string_view metric);

/// Returns the expectations of a run, beyond the defaults for all programs. Without faults, no node may be
/// reported dead, and a known server must deliver each write.
std::vector<scenario::Expectation> expectations_of(const ProgramUnderTest& program, bool has_faults,
                                                   bool has_versions);

/// Returns the metrics that `try`, unlike other commands, requires to be 0, unless the description has an
/// expectation on them.
std::vector<const scenario::MetricSpec*> demands_of(const ProgramUnderTest& program, bool has_faults);

}  // namespace hearsay::search
